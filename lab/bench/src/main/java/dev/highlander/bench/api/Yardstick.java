package dev.highlander.bench.api;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The baseline with which a server is compared. Each has its own performance targets, expressed as ratios to the
 * baseline's results.
 */
public enum Yardstick {
    /** A minimal server, which shows the limit set by the hardware and the libraries. */
    BARE,
    /** kube-apiserver with its etcd. */
    KUBERNETES;

    /** The targets for a phase, if any. */
    List<Aim> aims(PhaseResult result) {
        return switch (this) {
            case BARE -> switch (result.phase()) {
                case CREATE_16, PODS_16, GET_16 -> List.of(rate(result, 0.7), p99(result, 2));
                case CREATE_1, CREATE_64, UPDATE_16, LIST_8, WATCH_1000 -> List.of();
            };
            case KUBERNETES -> switch (result.phase()) {
                case CREATE_1 -> List.of(rate(result, 1.8));
                case CREATE_16, CREATE_64, PODS_16 -> List.of(rate(result, 4), p99(result, 1.0 / 4));
                case UPDATE_16 -> List.of(rate(result, 3), p99(result, 1.0 / 3));
                case GET_16 -> List.of(rate(result, 5));
                case LIST_8 -> List.of(rate(result, 2.5));
                case WATCH_1000 -> List.of(notAbove("p50", result, Figures::p50),
                        notAbove("p99-p50", result, figures -> figures.p99() - figures.p50()));
            };
        };
    }

    private static Aim rate(PhaseResult result, double least) {
        return new Aim("rate", result.ratio(Figures::rate), least, true, "");
    }

    private static Aim p99(PhaseResult result, double most) {
        return new Aim("p99", result.ratio(Figures::p99), most, false, "");
    }

    private static Aim notAbove(String what, PhaseResult result, ToDoubleFunction<Figures> figure) {
        return new Aim(what, result.ratio(figure), 1, false, "");
    }
}
