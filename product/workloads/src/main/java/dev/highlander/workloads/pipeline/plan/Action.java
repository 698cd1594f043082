package dev.highlander.workloads.pipeline.plan;

import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;

/** One write. The actions of a plan are independent: if one fails, the next reconciliation plans it again. */
public sealed interface Action {
    /** Creates an object. If the cache was stale and it exists, the API server rejects this. */
    record Create(Rendered desired) implements Action {}

    /**
     * Updates an object by server-side apply.
     *
     * @param drifted whether the spec is unchanged and somebody else has edited the object
     */
    record Update(HasMetadata object, HasMetadata configuration, String fingerprint,
            boolean drifted) implements Action {}

    /** Writes our epoch, id and owner on an object that matches the spec. Its pods do not notice. */
    record Adopt(HasMetadata object, String fingerprint) implements Action {}

    /** Writes only our epoch and id, so that the writes of an earlier leader conflict. */
    record Fence(HasMetadata object) implements Action {}

    /** Deletes an object whose immutable fields must change, and leaves its pods for its successor. */
    record Recreate(HasMetadata object) implements Action {}

    /**
     * Deletes an object gracefully, together with its pods.
     *
     * @param next for a process, the counters of its next pod
     */
    record Stop(HasMetadata object, StopReason reason, Counters next) implements Action {}

    /** Suspends the CronJob of a job that has left the config file, and marks it as removed. Its Jobs do not notice. */
    record Retire(HasMetadata cron) implements Action {}

    /** Marks an object whose workload was deleted with {@code --cascade=orphan}. */
    record Orphan(HasMetadata object) implements Action {}

    /**
     * Writes the digest of its ConfigMaps on an object.
     *
     * @param restart whether it is written on the pod template too, which replaces the pods
     */
    record RecordConfig(HasMetadata object, String digest, boolean restart) implements Action {}

    /** Writes {@link Turn#mark} on the pod of a copy. */
    record RecordCopies(Pod pod, String mark) implements Action {}

    /** Removes the Go controller's finalizer from a pod that has ended. */
    record RemoveLegacyFinalizer(Pod pod) implements Action {}

    /** Force-deletes a pod if the cluster reports its node as lost. */
    record ForceDelete(Pod pod) implements Action {}

    /** Why an object is stopped. */
    enum StopReason {
        CHANGED("its spec has changed"),
        CONFIG_CHANGED("a ConfigMap that it uses has changed"),
        FAILED("it failed and is tried again"),
        INTERRUPTED("it was evicted, preempted or shut down, or has lost its lease"),
        COMPLETED("its main container has completed and a sidecar runs on"),
        CANNOT_START("its program cannot run there, so another server is tried"),
        REBOOTED("its server has rebooted, so it starts again"),
        SHUT_DOWN("its server shut down, so it starts again"),
        SUSPENDED("it is suspended"),
        UNWANTED("it is no longer desired");

        private final String message;

        StopReason(String message) {
            this.message = message;
        }

        public String message() {
            return message;
        }
    }
}
