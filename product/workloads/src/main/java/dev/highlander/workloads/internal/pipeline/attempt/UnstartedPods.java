package dev.highlander.workloads.internal.pipeline.attempt;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.internal.StartClaim;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The pods that the leader has deleted after a change of the spec, and whose program provably never started. Such a pod
 * is no attempt of its run, although Kubernetes counts it as failed. Pure.
 *
 * <p>A pod's status may be stale. So the proof is either that the pod was deleted before it had a node, or the last
 * status that its node writes after the deletion.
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
        if (!isDeletedAsOutdated(pod) || StartClaim.isWithdrawn(pod)) {
            return false;
        }
        PodFields fields = new PodFields(pod);
        return pod.getSpec().getNodeName() == null || (isEndedByItsNode(fields) && !showsProgram(fields));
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

    /**
     * The pod garbage collector also fails pods, those of a lost node, but it changes neither their containers nor their
     * readiness. A node gives a reason if it has refused a pod, as one that may have started before a reboot.
     */
    private static boolean isEndedByItsNode(PodFields pod) {
        PodStatus status = pod.status();
        if (!pod.phase().equals("Failed") || !requireNonNullElse(status.getReason(), "").isEmpty()) {
            return false;
        }
        for (PodCondition condition : status.getConditions()) {
            if ("ContainersReady".equals(condition.getType()) && "PodFailed".equals(condition.getReason())) {
                return true;
            }
        }
        return status.getInitContainerStatuses().stream().anyMatch(UnstartedPods::isPlaceholder)
                || status.getContainerStatuses().stream().anyMatch(UnstartedPods::isPlaceholder);
    }

    /** An init container that has succeeded is not the program. Neither is a sidecar. */
    private static boolean showsProgram(PodFields pod) {
        for (ContainerStatus init : pod.initStatuses()) {
            boolean succeeded = Attempts.exit(init.getState()).filter(end -> Attempts.code(end) == 0).isPresent();
            if (!succeeded && hasStarted(init)) {
                return true;
            }
        }
        Optional<ContainerStatus> main = pod.mainStatus();
        return main.isPresent() && hasStarted(main.get());
    }

    private static boolean hasStarted(ContainerStatus container) {
        ContainerState state = container.getState();
        boolean waited = state == null || state.getWaiting() != null || isPlaceholder(container);
        return !waited || hasId(container) || Attempts.hasRunBefore(container);
    }

    /** In a pod's last status, a kubelet gives this exit to a container that it has never created. */
    private static boolean isPlaceholder(ContainerStatus container) {
        return !hasId(container) && Attempts.exit(container.getState())
                .filter(end -> "ContainerStatusUnknown".equals(end.getReason())).isPresent();
    }

    private static boolean hasId(ContainerStatus container) {
        return !requireNonNullElse(container.getContainerID(), "").isEmpty();
    }
}
