package dev.highlander.controlplane.node;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;

/**
 * The time limits of a graceful node shutdown. Ordinary pods terminate first, while the critical pods that they depend
 * on still run.
 *
 * @param total the kubelet's {@code shutdownGracePeriod}
 * @param critical its {@code shutdownGracePeriodCriticalPods}: the part reserved for pods with priority
 *     {@code system-cluster-critical} or higher
 */
public record ShutdownGrace(Duration total, Duration critical) {
    /** Effectively unlimited, so that only each pod's own grace period applies. */
    public static final ShutdownGrace UNLIMITED = within(Duration.ofDays(365));

    private static final int CRITICAL = 2_000_000_000;

    public ShutdownGrace {
        if (critical.isNegative() || critical.compareTo(total) > 0) {
            throw new IllegalArgumentException(
                    "critical pods get " + critical.toSeconds() + " s of " + total.toSeconds()
                            + " s: expected a part of it");
        }
    }

    /** Reserves a fifth of the total for critical pods. */
    public static ShutdownGrace within(Duration total) {
        return new ShutdownGrace(total, total.dividedBy(5));
    }

    /** The time for non-critical pods. */
    Duration ordinary() {
        return total.minus(critical);
    }

    static boolean isCritical(Pod pod) {
        Integer priority = pod.getSpec().getPriority();
        return priority != null && priority >= CRITICAL;
    }
}
