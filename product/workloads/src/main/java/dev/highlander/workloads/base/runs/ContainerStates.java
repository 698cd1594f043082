package dev.highlander.workloads.base.runs;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.host.ContainerWait;
import dev.highlander.host.HostProgram;
import dev.highlander.host.ProgramLock;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and describes the state of one container. Pure. */
final class ContainerStates {
    private static final int SIGNAL_BASE = 128;
    private static final Map<Integer, String> SIGNALS = Map.of(1, "SIGHUP", 2, "SIGINT", 3, "SIGQUIT", 4, "SIGILL", 6,
            "SIGABRT", 7, "SIGBUS", 9, "SIGKILL", 11, "SIGSEGV", 13, "SIGPIPE", 15, "SIGTERM");

    private ContainerStates() {}

    /** What is wrong with a container in this state: a failure, or why it cannot start. */
    static Optional<String> problem(@Nullable ContainerState state) {
        if (state == null) {
            return Optional.empty();
        }
        ContainerStateTerminated end = state.getTerminated();
        if (end != null && code(end) != 0) {
            return Optional.of(describe(end));
        }
        if (!ContainerWait.of(state).isProblem()) {
            return Optional.empty();
        }
        return Optional.of("waits: " + state.getWaiting().getReason() + detail(state.getWaiting().getMessage()));
    }

    /** Whether the guard's gate has ended a container, rather than its program. */
    static boolean isEndedByGate(Pod pod, ContainerStatus container) {
        Optional<ContainerStateTerminated> end = exit(container.getState());
        return end.isPresent() && isByGate(pod, container.getName(), end.get());
    }

    /** Quotes the exit's message only if the runtime has written it. A program's own message is output. */
    static String describe(ContainerStateTerminated end) {
        return describeCode(end) + (hasNotStarted(end) ? detail(end.getMessage()) : "");
    }

    /** Such as {@code exited with code 137 (OOMKilled)}. */
    static String describeCode(ContainerStateTerminated end) {
        String label = Set.of("", "Error", "Completed").contains(text(end.getReason()))
                ? SIGNALS.getOrDefault(code(end) - SIGNAL_BASE, "")
                : end.getReason();
        String ending = signal(end) != 0 ? "was ended by signal " + signal(end) : "exited with code " + code(end);
        return label.isEmpty() ? ending : ending + " (" + label + ")";
    }

    static boolean isBySignal(ContainerStateTerminated end) {
        return signal(end) != 0 || SIGNALS.containsKey(code(end) - SIGNAL_BASE);
    }

    static boolean hasNotStarted(ContainerStateTerminated end) {
        return Set.of("StartError", "ContainerCannotRun").contains(text(end.getReason()));
    }

    static boolean isByGate(Pod pod, String container, ContainerStateTerminated end) {
        boolean hasGateCode = code(end) == Gate.LEASE_LOST || code(end) == GuardedContainer.POD_OUTDATED;
        if (!hasGateCode || pod.getSpec() == null) {
            return false;
        }
        if (ProgramLock.isNeededBy(pod.getSpec())) {
            return code(end) == Gate.LEASE_LOST;
        }
        return PodContainers.all(pod.getSpec())
                .anyMatch(each -> each.getName().equals(container) && PodContainers.isGated(each));
    }

    static boolean hasLeftDaemon(ContainerStateTerminated end) {
        return HostProgram.WENT_TO_BACKGROUND.equals(end.getMessage());
    }

    static boolean hasRunBefore(ContainerStatus container) {
        return restartCount(container) > 0 || exit(container.getLastState()).isPresent();
    }

    static int restartCount(ContainerStatus container) {
        return requireNonNullElse(container.getRestartCount(), 0);
    }

    static Optional<ContainerStateTerminated> exit(@Nullable ContainerState state) {
        return Optional.ofNullable(state).map(ContainerState::getTerminated);
    }

    static int code(ContainerStateTerminated end) {
        return requireNonNullElse(end.getExitCode(), 0);
    }

    private static int signal(ContainerStateTerminated end) {
        return requireNonNullElse(end.getSignal(), 0);
    }

    static String detail(@Nullable String text) {
        return text(text).isEmpty() ? "" : ": " + text(text);
    }

    static String text(@Nullable String text) {
        return text == null ? "" : text.strip();
    }
}
