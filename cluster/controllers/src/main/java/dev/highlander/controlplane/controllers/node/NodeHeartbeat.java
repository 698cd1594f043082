package dev.highlander.controlplane.controllers.node;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.ownership.internal.Observation;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's last observed heartbeat.
 *
 * @param sign the timestamps in its Lease and status, compared only for equality and never interpreted as times
 */
record NodeHeartbeat(Observation<String> sign) {
    /** The node monitor grace period: a node without a heartbeat for this long is unreachable. */
    static final Duration GRACE = Duration.ofSeconds(40);
    /** The grace period for a node that has never posted its status. */
    static final Duration STARTUP_GRACE = Duration.ofSeconds(60);

    /** Updates the observation from the current Node and Lease. */
    static NodeHeartbeat observe(@Nullable NodeHeartbeat before, Node node, @Nullable Lease lease, long now) {
        String renewed = lease == null || lease.getSpec() == null || lease.getSpec().getRenewTime() == null
                ? ""
                : lease.getSpec().getRenewTime().toString();
        String heartbeat = ready(node).map(NodeCondition::getLastHeartbeatTime).orElse("");
        // Include the UID, so that a recreated node starts afresh.
        String sign = node.getMetadata().getUid() + " " + renewed + " " + heartbeat;
        return new NodeHeartbeat(Observation.of(sign, before == null ? null : before.sign, now));
    }

    /** Returns the remaining grace period; zero once it has expired. */
    Duration left(Node node, long now) {
        Duration grace = ready(node).isPresent() ? GRACE : STARTUP_GRACE;
        return sign.remaining(grace, now);
    }

    /** A node's condition {@code Ready}, if it has one. */
    static Optional<NodeCondition> ready(Node node) {
        return conditions(node).stream().filter(one -> "Ready".equals(one.getType())).findFirst();
    }

    static List<NodeCondition> conditions(Node node) {
        return node.getStatus() == null
                ? List.of()
                : requireNonNullElse(node.getStatus().getConditions(), List.<NodeCondition>of());
    }

    static boolean isReady(Node node) {
        return ready(node).map(NodeCondition::getStatus).filter("True"::equals).isPresent();
    }
}
