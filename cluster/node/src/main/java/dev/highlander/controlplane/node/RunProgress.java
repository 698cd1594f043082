package dev.highlander.controlplane.node;

import dev.highlander.host.HostProgram;
import dev.highlander.host.RunWrites;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;

/**
 * Delays the status of a host program's run while it would only tell that the run is starting or running. A short run has
 * ended by then, and saves those writes. Its claim, its exit, a failure to start and the answer to a deletion are never delayed.
 */
final class RunProgress {
    private RunProgress() {}

    /** How much longer the write of this status should wait; zero or less if it is due. */
    static Duration delay(Pod pod, PodStatus next, PodState work, Instant now) {
        if (!HostProgram.isRun(pod.getSpec()) || pod.isMarkedForDeletion()
                || next.equals(pod.getStatus()) || !isOnlyProgress(next)) {
            return Duration.ZERO;
        }
        // A clock that was set back must not extend the delay.
        if (work.unreportedSince == null || now.isBefore(work.unreportedSince)) {
            work.unreportedSince = now;
        }
        return Duration.between(now, work.unreportedSince.plus(RunWrites.PROGRESS_DELAY));
    }

    private static boolean isOnlyProgress(PodStatus status) {
        if (!"Running".equals(status.getPhase())) {
            return false;
        }
        for (ContainerStatus container : status.getContainerStatuses()) {
            if (container.getState() == null || container.getState().getRunning() == null
                    || (container.getRestartCount() != null && container.getRestartCount() > 0)) {
                return false;
            }
        }
        return true;
    }
}
