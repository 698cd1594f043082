package dev.highlander.bench.api;

import java.util.function.ToDoubleFunction;

/**
 * The results of one phase on both servers.
 *
 * @param phase the phase
 * @param subject the results of the server under test
 * @param peer the results of the baseline
 */
public record PhaseResult(Phase phase, Figures subject, Figures peer) {
    /** The ratio of the tested server's value to the baseline's; 0 if the baseline's value is 0. */
    public double ratio(ToDoubleFunction<Figures> figure) {
        double theirs = figure.applyAsDouble(peer);
        return theirs == 0 ? 0 : figure.applyAsDouble(subject) / theirs;
    }
}
