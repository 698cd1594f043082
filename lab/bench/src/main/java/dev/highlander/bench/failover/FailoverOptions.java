package dev.highlander.bench.failover;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The settings of the failover benchmark.
 *
 * @param workloads the number of guarded workloads per program in each round
 * @param lease the guarded workloads' lease duration
 * @param rounds how often each fault is injected
 * @param steady how long the workloads run without faults under full CPU load
 * @param outage the length of {@link Fault#OUTAGE}
 */
public record FailoverOptions(List<Fault> faults, List<Extra> extras, List<Program> programs, int workloads, int rounds,
        Duration lease, Duration steady, Duration outage) {
    /** The default lease duration, which the lock trials always use. */
    public static final Duration LEASE = Duration.ofSeconds(15);
    /** The default length of an outage. */
    public static final Duration OUTAGE = Duration.ofMinutes(1);

    /** What is measured besides guarded workloads. */
    public enum Extra {
        /** A Deployment and a StatefulSet without a guard. */
        PLAIN,
        /** {@code highlander lock}, and {@code etcdctl lock} where there is an etcd. */
        LOCK,
        /** Redis behind a Service, guarded by {@code highlander inject}. */
        REDIS,
        /** Planned hand-overs to a standby, beside a StatefulSet's pod replacements. */
        HANDOVER,
        /** The gate's memory and idle CPU, beside those of the Bash gate of release 0.2.0. */
        GATE;

        /** Its name in options. */
        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The number of nodes needed. The unguarded workloads need an extra node to lose. */
    public int nodes() {
        return extras.contains(Extra.PLAIN) ? 3 : 2;
    }
}
