package dev.highlander.console.model;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * The guard of a workload.
 *
 * @param holder the pod that holds the lease, or for a persistent set a comma-separated list; empty if none does
 * @param epoch of the present or last holder
 */
public record GuardView(String holder, long epoch, int standbys, Protection protection, Failover lastFailover) {
    /** Whether the program would outlast an outage of the API server. */
    public enum Protection {
        /** Witnesses would keep it running. */
        Protected,
        /** It has no witness. */
        Unprotected,
        /** It runs on its witnesses now. */
        OnWitnesses,
        /** A failover waits, because no witness clears it. */
        AwaitingWitnesses,
        /** It uses no witnesses, or nothing is known of them. */
        Off;

        /** Parses the name in a workload's status. */
        public static Protection of(String name) {
            return Arrays.stream(values()).filter(state -> state.name().equals(name)).findFirst().orElse(Off);
        }
    }

    /**
     * The last change of holder.
     *
     * @param at absent if there was none
     * @param planned whether the holder released its lease of its own accord or on request, or lost it in a drill
     * @param gap for how long the lease had no live holder
     */
    public record Failover(Optional<Instant> at, boolean planned, Duration gap) {
        /** From the fields of a workload's status. */
        public static Failover of(String time, String cause, long gapMillis) {
            return new Failover(parse(time),
                    cause.equals("released") || cause.equals("switchover") || cause.equals("drill"),
                    Duration.ofMillis(gapMillis));
        }

        private static Optional<Instant> parse(String time) {
            try {
                return time.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(time));
            } catch (DateTimeParseException _) {
                return Optional.empty(); // somebody has edited the status
            }
        }
    }

    /** For the released constructor of {@link WorkloadStatusView}, whose callers describe a guard in the details. */
    static Optional<GuardView> ofDetails(Map<String, Object> details) {
        if (!Boolean.TRUE.equals(details.get("guarded")) && !details.containsKey("holder")) {
            return Optional.empty();
        }
        return Optional.of(new GuardView(text(details, "holder"), number(details, "epoch"),
                (int) number(details, "standbys"), Protection.of(text(details, "protection")),
                Failover.of(text(details, "lastFailoverTime"), text(details, "lastFailoverCause"),
                        number(details, "lastFailoverGapMillis"))));
    }

    private static String text(Map<String, Object> details, String name) {
        return details.get(name) instanceof String text ? text : "";
    }

    private static long number(Map<String, Object> details, String name) {
        return details.get(name) instanceof Number number ? number.longValue() : 0;
    }
}
