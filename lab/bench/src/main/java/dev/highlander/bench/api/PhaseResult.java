package dev.highlander.bench.api;

import java.util.function.ToDoubleFunction;

/**
 * A phase on both servers.
 *
 * @param phase which
 * @param subject the figures of the server that is measured
 * @param peer those of the server beside it
 */
public record PhaseResult(Phase phase, Figures subject, Figures peer) {
    /** One of the subject's figures as a multiple of the peer's; 0 if there is nothing to compare. */
    public double ratio(ToDoubleFunction<Figures> figure) {
        double theirs = figure.applyAsDouble(peer);
        return theirs == 0 ? 0 : figure.applyAsDouble(subject) / theirs;
    }
}
