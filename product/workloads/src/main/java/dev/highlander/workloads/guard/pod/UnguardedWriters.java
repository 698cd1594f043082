package dev.highlander.workloads.guard.pod;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The rules for a guarded pod in which a container that is neither gated nor passive can write a volume. An expired lease does not show that this container
 * has stopped, so the pod is treated as Kubernetes treats an unguarded one. Pure.
 */
public final class UnguardedWriters {
    /** The reason of a workload that waits for such a pod's node. */
    public static final String REASON = "UnguardedWriter";
    /** Beyond the grace period, for a node that is slow to report that a pod has ended. */
    public static final Duration SLOW_NODE = Duration.ofSeconds(10);

    private UnguardedWriters() {}

    /** Whether a pod must neither be force-deleted nor have its volumes detached. */
    public static boolean areIn(Pod pod) {
        return !of(pod).isEmpty();
    }

    /** The names of those containers; none if the pod is not guarded. An init container that has completed writes no more. */
    public static List<String> of(Pod pod) {
        if (!GuardedPod.isGuarded(pod.getSpec())) {
            return List.of();
        }
        return PodContainers.of(pod.getMetadata(), pod.getSpec()).unguardedWriters().stream()
                .filter(name -> !(runsOnce(pod, name) && hasCompleted(pod, name))).toList();
    }

    /** Whether a pod will still have such a container after its init containers have completed. */
    public static boolean outlastInitialization(Pod pod) {
        return of(pod).stream().anyMatch(name -> !runsOnce(pod, name));
    }

    /** What such containers mean for a workload, and the remedy. */
    public static String warning(List<String> writers) {
        return subject(writers) + " a volume without the lease, so a pod on a lost node is not force-deleted and its"
                + " volume is not detached; have each guarded, which takes a command and a current guard,"
                + " mount the volume read-only in it, or declare it passive";
    }

    /** Why a pod on a lost node is still there, and the remedy. */
    public static String notRemoved(Pod pod) {
        String name = pod.getMetadata().getName();
        return "pod " + name + " is not force-deleted, because " + subject(of(pod)) + " a volume without the lease."
                + " If node " + pod.getSpec().getNodeName()
                + " is lost, make sure that it is off, then run `kubectl -n "
                + pod.getMetadata().getNamespace() + " delete pod " + name + " --force`";
    }

    /** The fault of a workload whose Lease has expired in such a pod, and has no new holder. */
    public static Optional<Fault> fault(List<Pod> pods, LeaseRecord lease) {
        return pods.stream()
                .filter(pod -> lease.isFree() && pod.getMetadata().getUid().equals(lease.get(Field.LOST_POD_UID))
                        && areIn(pod))
                .findFirst().map(pod -> new Fault(REASON, notRemoved(pod)));
    }

    /** Whether a new pod has to wait for a terminating one of its Lease, which can still write. The wait ends a margin after that pod's grace period. */
    public static boolean delay(Pod next, List<Pod> pods, Duration margin, Instant now) {
        return pods.stream().anyMatch(pod -> Timestamps.parse(pod.getMetadata().getDeletionTimestamp())
                .filter(end -> now.isBefore(end.plus(margin))).isPresent() && !new PodFacts(pod).ended()
                && GuardedPod.lease(pod).equals(GuardedPod.lease(next)) && areIn(pod));
    }

    private static boolean runsOnce(Pod pod, String container) {
        return pod.getSpec().getInitContainers().stream()
                .anyMatch(init -> container.equals(init.getName()) && !PodContainers.isSidecar(init));
    }

    private static boolean hasCompleted(Pod pod, String initContainer) {
        return pod.getStatus() != null && pod.getStatus().getInitContainerStatuses().stream()
                .anyMatch(status -> initContainer.equals(status.getName()) && status.getState() != null
                        && status.getState().getTerminated() != null
                        && Integer.valueOf(0).equals(status.getState().getTerminated().getExitCode()));
    }

    private static String subject(List<String> writers) {
        return (writers.size() == 1 ? "container " : "containers ") + String.join(", ", writers) + " can write";
    }
}
