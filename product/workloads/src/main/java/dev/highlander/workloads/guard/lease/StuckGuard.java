package dev.highlander.workloads.guard.lease;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.GuardRules;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImagePins;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a pod that the guard itself keeps from starting, and names the way out. Pure. */
public final class StuckGuard {
    /** Far longer than an agent needs to take a free lease. */
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final String WAY_OUT = ". Correct that or take the guard off, then delete the pod";

    private StuckGuard() {}

    /** Why a pod's agent or gate does not start. */
    public static Optional<String> of(Pod pod) {
        if (pod.isMarkedForDeletion() || pod.getStatus() == null || new PodFacts(pod).ended()
                || new PodFacts(pod).ready()) {
            return Optional.empty();
        }
        return ImagePins.unpullable(pod).stream()
                .filter(container -> PodContainers.OWN_CONTAINERS.contains(container.getName())).findFirst()
                .map(container -> "its node cannot pull " + container.getImage() + ", which may need imagePullSecrets")
                .or(() -> GuardRules.of(pod.getSpec()).stream().findFirst()
                        .map(obstacle -> "admission has set " + obstacle.field() + ", and the gate must be PID 1"))
                .or(() -> Stream
                        .concat(pod.getStatus().getInitContainerStatuses().stream(),
                                pod.getStatus().getContainerStatuses().stream())
                        .filter(StuckGuard::keepsFailing)
                        .flatMap(status -> ImagePins.named(pod.getSpec(), status.getName())
                                .flatMap(StuckGuard::causeOfFailure).stream())
                        .findFirst())
                .map(cause -> "pod " + pod.getMetadata().getName() + " cannot start: " + cause + WAY_OUT);
    }

    /** For a pod whose agent has long been running without taking its free lease. */
    public static Optional<String> atFreeLease(ObservedLease lease, Instant now) {
        Instant limit = now.minus(WAIT).minus(lease.duration());
        if (lease.view().state() != LeaseView.State.FREE
                || lease.view().record().time(LeaseRecord.Field.RENEWED).isAfter(limit)) {
            return Optional.empty();
        }
        return lease.pods().stream()
                .filter(pod -> GuardedPod.isAtGate(pod) && pod.getStatus().getInitContainerStatuses().stream()
                        .anyMatch(status -> GuardedPod.AGENT.equals(status.getName())
                                && Timestamps.parse(status.getState().getRunning().getStartedAt())
                                        .filter(limit::isAfter).isPresent()))
                .findFirst()
                .map(pod -> "pod " + pod.getMetadata().getName()
                        + " does not take its free lease; the object's events and the log of container "
                        + GuardedPod.AGENT + " say why" + WAY_OUT);
    }

    private static boolean keepsFailing(ContainerStatus status) {
        ContainerState state = status.getState();
        return state != null
                && ((state.getWaiting() != null && "CrashLoopBackOff".equals(state.getWaiting().getReason()))
                        || (state.getTerminated() != null && !Objects.equals(state.getTerminated().getExitCode(), 0)
                                && requireNonNullElse(status.getRestartCount(), 0) > 1));
    }

    /** Empty if the failure is the program's own. */
    private static Optional<String> causeOfFailure(Container container) {
        String fails = "container " + container.getName() + " keeps failing";
        if (PodContainers.OWN_CONTAINERS.contains(container.getName())) {
            return Optional.of(fails + ", and its log says why");
        }
        return container.getCommand().stream().findFirst()
                .filter(first -> PodContainers.isGated(container) && !first.startsWith(PodLayout.TOOLS.folder() + "/"))
                .map(wrapper -> fails + "; its log says whether " + wrapper + " keeps the gate from being PID 1");
    }
}
