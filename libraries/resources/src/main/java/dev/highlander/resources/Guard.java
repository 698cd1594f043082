package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a workload's guard. A guarded pod runs its program only while it holds a lease, and stops the program
 * before that lease can expire. So another pod can take over safely, even if the first pod's node is unreachable.
 */
public record Guard(
        @Field(doc = "The lease duration, which determines how soon another pod takes over from a lost node.", byDefault = "15s", format = Format.DURATION) Duration leaseDuration,
        @Field(doc = "The number of standby pods that wait to take over a process or service.", byDefault = "0", min = 0, max = Guard.MOST_STANDBYS) int standbys,
        @Field(doc = "For how long witnesses on other nodes keep the program running without the API server; 15m unless set, and `0s` for no witnesses.", format = Format.DURATION) Optional<Duration> outageTolerance,
        @Field(doc = "CPU and memory of the agent. By default it has a CPU limit only if another container has, and keeps a pod Guaranteed.") Optional<ResourceAmounts> resources,
        @Field(doc = "Set to false to leave the workload unguarded, also where the controller's `guard.default` is on.") Optional<Boolean> enabled,
        @Field(doc = "Names of sidecars and init containers that run without the lease, also in a standby. List only those that write nothing shared, such as a metrics exporter.", format = Format.NAME, max = 100) List<String> passive,
        @Field(doc = "Set to true to keep the pod's images pulled on every node that could take it, by a DaemonSet. Changing this restarts no pod.") Optional<Boolean> prePull) {
    /** The maximum number of standbys. */
    public static final int MOST_STANDBYS = 8;
    /** The shortest allowed lease duration. The guard reserves a twentieth of the lease for killing the program. */
    public static final Duration SHORTEST_LEASE = Duration.ofSeconds(3);
    /** The longest lease. */
    public static final Duration LONGEST_LEASE = Duration.ofHours(1);
    /** The longest allowed outage tolerance. Version 0.2.0 treats any longer Lease as lasting this long. */
    public static final Duration LONGEST_OUTAGE_TOLERANCE = Duration.ofHours(24);
    private static final Duration USUAL_OUTAGE_TOLERANCE = Duration.ofMinutes(15);

    /** The default settings, which {@code guard: {}} selects. */
    public static final Guard DEFAULT = new Guard(Duration.ofSeconds(15), 0, Optional.empty(), Optional.empty(),
            Optional.empty(), List.of(), Optional.empty());

    /** Returns whether the workload opts out of the guard. */
    public boolean optsOut() {
        return !enabled.orElse(true);
    }

    /** Returns the outage tolerance that is set, or else the default. */
    public Duration effectiveOutageTolerance() {
        return outageTolerance.orElseGet(() -> defaultOutageTolerance(leaseDuration));
    }

    /** Returns the default outage tolerance: fifteen minutes, or twice the lease duration if that is longer. */
    public static Duration defaultOutageTolerance(Duration lease) {
        return isValidOutageTolerance(USUAL_OUTAGE_TOLERANCE, lease) ? USUAL_OUTAGE_TOLERANCE : lease.multipliedBy(2);
    }

    /** Returns whether a tolerance is zero, or between two leases and a day. */
    public static boolean isValidOutageTolerance(Duration tolerance, Duration lease) {
        return tolerance.isZero() || (tolerance.compareTo(lease.multipliedBy(2)) >= 0
                && tolerance.compareTo(LONGEST_OUTAGE_TOLERANCE) <= 0);
    }

    /** Returns whether a lease duration is within the allowed range. */
    public static boolean isValidLease(Duration duration) {
        return duration.compareTo(SHORTEST_LEASE) >= 0 && duration.compareTo(LONGEST_LEASE) <= 0;
    }
}
