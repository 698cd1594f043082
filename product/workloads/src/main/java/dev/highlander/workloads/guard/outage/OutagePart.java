package dev.highlander.workloads.guard.outage;

import dev.highlander.workloads.base.reasons.Durations;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;

/**
 * One cause of delay after a node's loss.
 *
 * @param large whether it deserves a warning
 * @param remedy empty if there is nothing to gain
 */
public record OutagePart(Kind kind, Delay delay, boolean large, String cause, String remedy) {
    /** Kinds follow each other in this order. Parts of one kind pass at the same time. */
    public enum Kind {
        LEASE, REPLACEMENT, VOLUME, IMAGE, START, PROBE;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What a delay has beyond its figures. */
    public enum Rest {
        NONE, UNKNOWN,
        /** It lasts until the node is back, or somebody acts. */
        INDEFINITE
    }

    /** What is known of a duration. */
    public record Delay(Duration least, Duration most, Rest rest) {
        static final Comparator<Delay> BY_LENGTH = Comparator.comparing(Delay::rest).thenComparing(Delay::most);
        static final Delay NONE = of(Duration.ZERO);
        static final Delay UNKNOWN = new Delay(Duration.ZERO, Duration.ZERO, Rest.UNKNOWN);
        static final Delay INDEFINITE = new Delay(Duration.ZERO, Duration.ZERO, Rest.INDEFINITE);

        static Delay of(Duration duration) {
            return new Delay(duration, duration, Rest.NONE);
        }

        /** For people. */
        public String text() {
            return switch (rest) {
                case NONE -> most.isZero() ? "none" : figures();
                case UNKNOWN ->
                    most.isZero() ? "unknown" : figures() + (least.equals(most) ? " or more" : ", plus unknown");
                case INDEFINITE -> "indefinite";
            };
        }

        String figures() {
            return Durations.readable(least) + (least.equals(most) ? "" : " to " + Durations.readable(most));
        }
    }

    /** Cause and remedy. */
    public String explanation() {
        return cause + (remedy.isEmpty() ? "" : "; " + remedy);
    }
}
