package dev.highlander.workloads.base.runs;

import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.workloads.base.objects.MarkedObject;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pods that the leader has deleted after a change of the spec, or that were evicted, and whose program provably never started. Such a pod
 * is no attempt of its run, although Kubernetes counts it as failed. Pure.
 *
 * <p>A pod's status may be stale. So the proof is either that the pod was deleted before it had a node, or its node's
 * {@link PodNotice#NEVER_STARTED}. A kubelet gives no such proof: its {@code ContainerStatusUnknown} only says that it
 * cannot find the container.
 */
public final class UnstartedPods {
    /** Annotation of a pod, written just before the leader deletes it for its outdated spec. */
    public static final String OUTDATED = "highlander.plexobject.io/outdated";
    /** Annotation of a Job: the uids of its unstarted pods, with commas between. */
    public static final String ANNOTATION = "highlander.plexobject.io/unstarted-pods";

    private UnstartedPods() {}

    /** Whether the leader has deleted a pod for its outdated spec. It may have started all the same. */
    public static boolean isDeletedAsOutdated(Pod pod) {
        return pod.isMarkedForDeletion() && !new MarkedObject(pod).annotation(OUTDATED).isEmpty();
    }

    /** False for a pod that is withdrawn without a claim, because no Job counts that one. */
    public static boolean includes(Pod pod) {
        if (!(isDeletedAsOutdated(pod) || Interruptions.isDisrupted(pod)) || StartClaim.isWithdrawn(pod)) {
            return false;
        }
        return (isDeletedAsOutdated(pod) && pod.getSpec().getNodeName() == null)
                || (!PodNotice.NEVER_STARTED.messageOf(pod).isEmpty() && !hasFailedInitContainer(new PodFields(pod)));
    }

    public static Set<String> of(Job job) {
        String uids = new MarkedObject(job).annotation(ANNOTATION);
        return uids.isEmpty() ? Set.of() : new TreeSet<>(List.of(uids.split(",", -1)));
    }

    /** The Job, or a copy whose annotation also has these uids. */
    public static Job with(Job job, Set<String> observed) {
        Set<String> all = new TreeSet<>(of(job));
        if (!all.addAll(observed)) {
            return job;
        }
        ObjectMeta metadata = new ObjectMetaBuilder(job.getMetadata())
                .addToAnnotations(ANNOTATION, String.join(",", all)).build();
        return new Job(job.getApiVersion(), job.getKind(), metadata, job.getSpec(), job.getStatus());
    }

    /** An init container that has failed or was stopped is an attempt. One that has succeeded is not, nor is a sidecar. */
    private static boolean hasFailedInitContainer(PodFields pod) {
        for (ContainerStatus init : pod.initStatuses()) {
            Optional<ContainerStateTerminated> exit = ContainerStates.exit(init.getState());
            if (exit.isPresent() ? ContainerStates.code(exit.get()) != 0 : ContainerStates.hasRunBefore(init)) {
                return true;
            }
        }
        return false;
    }
}
