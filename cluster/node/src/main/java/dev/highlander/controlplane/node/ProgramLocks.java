package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.GateOptions;
import dev.highlander.controlplane.node.runtime.PodUid;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The locks of a node's host programs with {@code failover}, and the leases of its server under which they are taken. The node
 * takes a pod's lock before each start, and releases it when no process of the pod is left and none will restart.
 *
 * <p>Thread-safe, but one pod's calls must not overlap.
 */
public interface ProgramLocks {
    /** Those of a node that has no leases. */
    ProgramLocks NONE = new ProgramLocks() {
        @Override
        public Result take(Pod pod, int attempt) {
            return new Result.Waiting("this node cannot hold a lease", Duration.ofSeconds(10));
        }

        @Override
        public void release(PodUid pod, Ending ending) {}

        @Override
        public Set<PodUid> pods() {
            return Set.of();
        }

        @Override
        public void onLoss(Consumer<PodUid> kill) {}
    };

    /** What came of an attempt to take a lock. */
    sealed interface Result {
        /**
         * The program may start once, under this epoch of the server's lease.
         *
         * @param number the lock's, which the program gets as its fencing token
         */
        record Taken(long number, GateOptions.ServerEpoch epoch) implements Result {}

        /** It may not start yet. */
        record Waiting(String cause, Duration retry) implements Result {}

        /** It must not start, because this pod has done its work. */
        record Completed(String byPod) implements Result {}
    }

    /** How a pod's program has ended. */
    enum Ending {
        /** It has exited with 0 of its own accord. */
        COMPLETED,
        /** It was stopped, or has never started. */
        STOPPED,
        /** It has exited with an error. */
        FAILED,
        /** Its gate has stopped it for the lease or the lock. */
        LEASE_LOST
    }

    /**
     * Takes the lock of a pod that has no process, or writes it again if the pod has it.
     *
     * @param attempt the number of the start that is to follow, from 0
     * @throws IOException if this machine cannot keep a lease
     */
    Result take(Pod pod, int attempt) throws IOException;

    /**
     * Frees the lock if the pod has it, or may yet get it by a write without a response. Does no I/O for any other pod.
     *
     * @throws IOException if that is not known to have happened
     */
    void release(PodUid pod, Ending ending) throws IOException;

    /** The pods that may have a lock, also from before a restart. */
    Set<PodUid> pods();

    /** {@code kill} must kill the program of a pod that its lock no longer names, or throw. */
    void onLoss(Consumer<PodUid> kill);
}
