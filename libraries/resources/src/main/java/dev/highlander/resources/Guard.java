package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.time.Duration;

/** Makes a workload hold a lease itself, and stop before that can expire elsewhere. */
public record Guard(
        @Field(doc = "How soon another pod takes over from a lost node, and how long the API server may be unreachable.", byDefault = "15s", format = Format.DURATION) Duration leaseDuration,
        @Field(doc = "Pods of a process or service that wait to take over.", byDefault = "0", min = 0, max = Guard.MOST_STANDBYS) int standbys) {
    /** The most standbys. */
    public static final int MOST_STANDBYS = 8;
    /** The shortest lease: a twentieth of it is the gate's time to kill the program. */
    public static final Duration SHORTEST_LEASE = Duration.ofSeconds(3);
    /** The longest lease. */
    public static final Duration LONGEST_LEASE = Duration.ofHours(1);

    /** Whether a lease may last so long. */
    public static boolean isValidLease(Duration duration) {
        return duration.compareTo(SHORTEST_LEASE) >= 0 && duration.compareTo(LONGEST_LEASE) <= 0;
    }
}
