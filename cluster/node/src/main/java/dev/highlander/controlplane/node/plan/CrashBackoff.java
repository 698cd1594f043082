package dev.highlander.controlplane.node.plan;

import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.host.HostProgram;
import dev.highlander.host.RestartDelay;
import dev.highlander.ownership.internal.ExponentialBackoff;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The CrashLoopBackOff delay: none for the first restart, then 10 s, doubling to 5 min. A run of 10 min resets it. It
 * depends only on the streak that the runtime stores, so it survives an agent restart.
 */
final class CrashBackoff {
    private static final Duration FIRST = Duration.ofSeconds(10);
    private static final Duration LONGEST = Duration.ofMinutes(5);
    private static final Duration FORGOTTEN_AFTER = LONGEST.multipliedBy(2);

    private CrashBackoff() {}

    /** Returns the streak of the attempt after the given one. */
    static int nextStreak(ContainerState.Exited ended) {
        Duration ran = Duration.between(ended.startedAt(), ended.finishedAt());
        return ran.compareTo(FORGOTTEN_AFTER) > 0 ? 1 : Math.min(ended.streak(), Integer.MAX_VALUE - 1) + 1;
    }

    /** Returns the restart delay for a streak. */
    static Duration delay(int streak) {
        return streak <= 1 ? Duration.ZERO : ExponentialBackoff.doubling(FIRST, LONGEST).delay(streak - 1);
    }

    /** The same for a host program, whose delay may be fixed, and otherwise stays shorter. */
    static Duration delay(Pod pod, int streak) {
        Duration growing = delay(streak);
        if (!HostProgram.isIn(pod.getSpec())) {
            return growing;
        }
        return RestartDelay.of(pod).orElse(Collections.min(List.of(growing, RestartDelay.LONGEST)));
    }

    /** Formats a duration as Go does: {@code 10s}, {@code 1m20s}, {@code 5m0s}. */
    static String print(Duration delay) {
        return delay.toMinutes() == 0 ? delay.toSeconds() + "s" : delay.toMinutes() + "m" + delay.toSecondsPart() + "s";
    }
}
