package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.StartClaim;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one pod that an earlier process has claimed, and whose files a power cut has erased. Each may have run,
 * so it counts as ended with an unknown exit. A pod that restarts in place goes on with the next number.
 */
final class LostAttempts {
    static final Refusal REFUSAL = new Refusal(StartClaim.MAY_HAVE_STARTED,
            "its server went down while it was starting this attempt");
    private static final String UNKNOWN = "ContainerStatusUnknown";
    private static final int KILLED = 137;

    private final Map<String, ContainerState.Exited> byContainer = new HashMap<>();

    /** Notes each of the claimed attempts that the runtime does not know. */
    void find(Pod pod, Map<String, Integer> claimed, Map<String, ContainerHistory> known, Instant now) {
        claimed.forEach((container, number) -> {
            if (!hasTrace(known.get(container), number)) {
                Attempt attempt = new Attempt(new PodUid(pod.getMetadata().getUid()), container, number);
                Instant started = reportedStart(pod, attempt).orElse(now);
                byContainer.putIfAbsent(container,
                        new ContainerState.Exited(attempt, 0, "", started, now, KILLED, UNKNOWN, REFUSAL.message()));
            }
        });
    }

    /** Fails a pod that does not restart in place, with a reason that tells the leader not to start a process again. */
    Optional<Refusal> refusal(Pod pod) {
        return !byContainer.isEmpty() && "Never".equals(pod.getSpec().getRestartPolicy())
                ? Optional.of(REFUSAL)
                : Optional.empty();
    }

    /** The runtime's containers, with the lost attempts in their place. */
    Map<String, ContainerHistory> addTo(Map<String, ContainerHistory> known) {
        Map<String, ContainerHistory> all = new HashMap<>(known);
        byContainer.forEach((container, lost) -> {
            ContainerHistory history = known.get(container);
            int number = lost.attempt().number();
            if (history == null || history.current().attempt().number() <= number) {
                all.put(container, new ContainerHistory(lost, Optional.empty()));
            } else if (history.current().attempt().number() == number + 1) {
                all.put(container, new ContainerHistory(history.current(), Optional.of(lost)));
            }
        });
        return all;
    }

    /** Adds the lost attempts to those that ran before a reboot, so that a retry comes after the init containers again. */
    Set<Attempt> addToEarlierBoot(Set<Attempt> beforeReboot) {
        if (byContainer.isEmpty()) {
            return beforeReboot;
        }
        Set<Attempt> all = new HashSet<>(beforeReboot);
        byContainer.values().forEach(lost -> all.add(lost.attempt()));
        return all;
    }

    /** A workload's timeline knows an attempt by its start, and would take another time for a second copy. */
    private static Optional<Instant> reportedStart(Pod pod, Attempt attempt) {
        for (ContainerStatus status : pod.getStatus().getContainerStatuses()) {
            if (status.getName().equals(attempt.container()) && status.getRestartCount() == attempt.number()
                    && status.getState().getRunning() != null) {
                return Optional.of(Instant.parse(status.getState().getRunning().getStartedAt()));
            }
        }
        return Optional.empty();
    }

    /** A directory can outlast a power cut without the contents of its files. The attempt then has no id. */
    private static boolean hasTrace(@Nullable ContainerHistory history, int number) {
        if (history == null || history.current().attempt().number() < number) {
            return false;
        }
        return !(history.current() instanceof ContainerState.Exited exited && exited.attempt().number() == number
                && exited.id().isEmpty() && exited.reason().equals(UNKNOWN));
    }
}
