package dev.highlander.controlplane.node;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;

/**
 * How long a node that is shut down gives its pods. Ordinary ones end first, so that they still have those that the cluster needs: a kubelet's
 * {@code shutdownGracePeriod} and {@code shutdownGracePeriodCriticalPods}.
 *
 * @param total for all
 * @param critical the part of it that is kept for critical pods, those whose priority is that of {@code system-cluster-critical} or higher
 */
public record ShutdownGrace(Duration total, Duration critical) {
    /** So long that only each pod's own grace period counts. */
    public static final ShutdownGrace UNLIMITED = within(Duration.ofDays(365));

    private static final int CRITICAL = 2_000_000_000;

    /** Checks the parts. */
    public ShutdownGrace {
        if (critical.isNegative() || critical.compareTo(total) > 0) {
            throw new IllegalArgumentException(
                    "critical pods get " + critical.toSeconds() + " s of " + total.toSeconds()
                            + " s: expected a part of it");
        }
    }

    /** All within that time, a fifth of it for critical pods. */
    public static ShutdownGrace within(Duration total) {
        return new ShutdownGrace(total, total.dividedBy(5));
    }

    /** For pods that are not critical. */
    Duration ordinary() {
        return total.minus(critical);
    }

    static boolean isCritical(Pod pod) {
        Integer priority = pod.getSpec().getPriority();
        return priority != null && priority >= CRITICAL;
    }
}
