package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Obstacle;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.ProgramLock;
import dev.highlander.host.StartClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Takes and releases the {@link ProgramLocks} at the right points of a pod's life. */
record PodLocks(ProgramLocks locks, ContainerRuntime runtime, InstantSource clock) {
    /** The exit code of a program that its gate has stopped for the lease. */
    private static final int LEASE_LOST = 213;

    /** Takes the lock of a pod that is about to be claimed. Returns what keeps it from starting. */
    Optional<Obstacle> takeBeforeClaim(Pod pod, PodState work) throws IOException {
        if (!StartClaim.isMissing(pod) || pod.isMarkedForDeletion() || !ProgramLock.isNeededBy(pod.getSpec())) {
            return Optional.empty();
        }
        ProgramLocks.Result result = locks.take(pod, 0);
        if (result instanceof ProgramLocks.Result.Waiting waiting) {
            return Optional.of(obstacle(waiting));
        }
        work.unusedLock = result;
        return Optional.empty();
    }

    /** Empty for a pod that needs no lock. Each start needs a write of its own, which may be the one before the claim. */
    Optional<ProgramLocks.Result> takeForStart(Pod pod, Attempt attempt, PodState work) throws IOException {
        ProgramLocks.Result unused = work.unusedLock;
        work.unusedLock = null;
        if (unused != null || !ProgramLock.isNeededBy(pod.getSpec())) {
            return Optional.ofNullable(unused);
        }
        return Optional.of(locks.take(pod, attempt.number()));
    }

    Obstacle obstacle(ProgramLocks.Result.Waiting waiting) {
        return new Obstacle("WaitingForLease", waiting.cause(), clock.instant().plus(waiting.retry()));
    }

    /** Releases the lock of a pod in which nothing will start, unless a process is left. */
    void release(PodUid pod, Map<String, ContainerHistory> containers) throws IOException {
        ProgramLocks.Ending ending = ProgramLocks.Ending.STOPPED;
        for (ContainerHistory history : containers.values()) {
            if (!(history.current() instanceof ContainerState.Exited exited)) {
                return;
            }
            ending = endingOf(exited);
        }
        locks.release(pod, ending);
    }

    /** The pods that may have a lock. */
    Set<PodUid> pods() {
        return locks.pods();
    }

    /** From now on, has each program killed that loses its lock. */
    void killOnLoss() {
        locks.onLoss(pod -> {
            try {
                for (ContainerHistory history : runtime.observe(pod).map(ObservedPod::containers).orElse(Map.of())
                        .values()) {
                    runtime.killForLostLock(history.current().attempt());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private ProgramLocks.Ending endingOf(ContainerState.Exited exited) throws IOException {
        if (exited.exitCode() == LEASE_LOST) {
            return ProgramLocks.Ending.LEASE_LOST;
        }
        if (runtime.wasStopped(exited.attempt())) {
            return ProgramLocks.Ending.STOPPED;
        }
        return exited.exitCode() == 0 ? ProgramLocks.Ending.COMPLETED : ProgramLocks.Ending.FAILED;
    }
}
