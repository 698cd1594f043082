package dev.highlander.workloads.internal.guard.plan;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.internal.witness.Evidence;
import dev.highlander.guard.internal.witness.Takeover;
import dev.highlander.workloads.guard.internal.PodContainers;
import dev.highlander.workloads.internal.guard.model.GuardSnapshot;
import dev.highlander.workloads.internal.guard.model.LeaseView;
import dev.highlander.workloads.internal.guard.model.NodeView;
import dev.highlander.workloads.internal.guard.model.ObservedLease;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What shows that a holder is gone when none of its witnesses responds. A pod or a node that is missing from the API server shows nothing: it may be
 * running behind a partition. A witness that still vouches overrules all evidence, as the Lease is then not {@link LeaseView.State#AWAITING_WITNESSES}.
 */
final class HolderEvidence {
    private HolderEvidence() {}

    /** The evidence, in words. */
    static Optional<String> of(GuardSnapshot snapshot, ObservedLease lease) {
        LeaseView view = lease.view();
        // A restored Lease names the holder at the time of its backup.
        LeaseView.Holder holder = view.holder().filter(_ -> view.obstacle() == Takeover.Obstacle.NO_RESPONSE)
                .orElse(null);
        if (holder == null) {
            return Optional.empty();
        }
        if (snapshot.target().pods().stream().anyMatch(pod -> view.isHeldBy(pod) && hasTerminated(pod))) {
            return Optional.of("the kubelet reports that all containers of pod " + holder.pod() + " have terminated");
        }
        if (snapshot.nodes().named(holder.node()).filter(node -> hasRebooted(node, lease, holder)).isPresent()) {
            return Optional.of("node " + holder.node() + " has rebooted");
        }
        // An administrator's word, like a forced failover: a holder that is alive after all gets a lease to stop.
        return lease.outOfServiceFor().compareTo(lease.duration()) >= 0
                ? Optional.of("node " + holder.node() + " was marked out of service")
                : Optional.empty();
    }

    /** Kubernetes' own controllers can fail a pod too, but only its kubelet reports containers. */
    private static boolean hasTerminated(Pod pod) {
        if (!new PodFacts(pod).ended()) {
            return false;
        }
        List<ContainerStatus> reported = Stream.concat(pod.getStatus().getInitContainerStatuses().stream(),
                pod.getStatus().getContainerStatuses().stream()).toList();
        return reported.size() == PodContainers.all(pod.getSpec()).count() && reported.stream()
                .allMatch(container -> container.getState() != null && container.getState().getTerminated() != null
                        && !"ContainerStatusUnknown".equals(container.getState().getTerminated().getReason()));
    }

    /** The same Node has reported another boot id since the last renewal. */
    private static boolean hasRebooted(NodeView view, ObservedLease lease, LeaseView.Holder holder) {
        Node node = view.node().filter(_ -> view.isReady()).orElse(null);
        if (node == null || node.getStatus().getNodeInfo() == null) {
            return false;
        }
        return Evidence.hasRebooted(lease.view().record(), view.name(),
                requireNonNullElse(node.getStatus().getNodeInfo().getBootID(), ""))
                && Timestamps.orEpoch(node.getMetadata().getCreationTimestamp()).isBefore(holder.acquired())
                && Timestamps.orEpoch(view.readiness().orElseThrow().getLastHeartbeatTime()).isAfter(holder.renewed());
    }
}
