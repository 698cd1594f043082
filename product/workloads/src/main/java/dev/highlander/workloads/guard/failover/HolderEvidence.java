package dev.highlander.workloads.guard.failover;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.guard.internal.witness.Evidence;
import dev.highlander.guard.internal.witness.Takeover;
import dev.highlander.guard.lease.Json;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.placement.NodeView;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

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
        LeaseView.Holder holder = view.holder().orElse(null);
        // Two machines can share a name, so only the end of its epoch shows that the holder of a lock is gone.
        if (holder == null || view.server().isPresent() || view.obstacle() != Takeover.Obstacle.NO_RESPONSE) {
            return Optional.empty();
        }
        if (snapshot.target().pods().stream()
                .anyMatch(pod -> view.isHeldBy(pod) && new PodFacts(pod).ended() && hasTerminated(view, pod))) {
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

    /** By the agent's rule, which reads a pod as paths and values. */
    private static boolean hasTerminated(LeaseView view, Pod pod) {
        try {
            return Evidence.hasTerminated(view.record(), Json.flatten(new JsonMapper().writeValueAsString(pod)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
