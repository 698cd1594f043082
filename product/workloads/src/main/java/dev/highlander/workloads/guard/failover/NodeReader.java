package dev.highlander.workloads.guard.failover;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.placement.Nodes;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the nodes that a decision needs, and times their silence. One for each term; thread-safe. */
final class NodeReader {
    private static final Logger log = LoggerFactory.getLogger(NodeReader.class);
    private static final Duration FORGET_AFTER = Duration.ofHours(1);

    private final ClusterCache cache;
    private final TimeSource time;
    /** When the leader first saw each silence, by the node's name and the last transition of its readiness. */
    private final Map<String, Long> silentSince = new ConcurrentHashMap<>();
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile Optional<Long> mostlySilentAt = Optional.empty();

    NodeReader(ClusterCache cache, TimeSource time) {
        this.cache = cache;
        this.time = time;
    }

    /** The nodes of unready pods, and of a holder that does not renew. If one of them is silent or has shut down, also those of standbys, and a census. */
    Nodes read(List<ObservedLease> leases) {
        Map<String, NodeView> nodes = new TreeMap<>();
        for (ObservedLease lease : leases) {
            LeaseView view = lease.view();
            if (view.state() == LeaseView.State.AWAITING_WITNESSES) {
                view.holder().ifPresent(holder -> add(nodes, holder.node(), ClusterCache.FRESH));
            }
            // However long the lease is, a lost node must be noticed before Kubernetes evicts its pods.
            Duration maxAge = Collections.min(List.of(Timings.trust(lease.duration()), ClusterCache.STALE));
            // The standbys of a process are never ready, so each of them asks at every turn.
            lease.pods().stream().filter(pod -> !new PodFacts(pod).ready()).forEach(pod -> add(nodes,
                    pod.getSpec().getNodeName(),
                    view.isHeldBy(pod) || LostPods.isStoppedByShutdown(pod)
                            ? Duration.ZERO
                            : maxAge));
        }
        boolean shutDown = leases.stream().flatMap(lease -> lease.pods().stream())
                .anyMatch(LostPods::isStoppedByShutdown);
        if (!shutDown && nodes.values().stream().noneMatch(NodeView::isSilent)) {
            return new Nodes(nodes, Optional.empty());
        }
        leases.stream().flatMap(lease -> lease.standbys().stream())
                .forEach(standby -> add(nodes, standby.getSpec().getNodeName(), ClusterCache.FRESH));
        return new Nodes(nodes, warnIfForbidden(cache.nodes()).map(this::count));
    }

    private void add(Map<String, NodeView> nodes, @Nullable String name, Duration maxAge) {
        if (name != null && !name.isEmpty() && !nodes.containsKey(name)) {
            warnIfForbidden(ApiErrors.ifAllowed(() -> cache.node(name, maxAge)))
                    .ifPresent(node -> nodes.put(name, node.isSilent() ? timed(node) : node));
        }
    }

    private NodeView timed(NodeView silent) {
        String silence = silent.name() + " " + silent.readiness().map(NodeCondition::getLastTransitionTime).orElse("");
        if (!silentSince.containsKey(silence)) {
            silentSince.values().removeIf(since -> time.since(since).compareTo(FORGET_AFTER) > 0);
        }
        return new NodeView(silent.name(), silent.node(),
                time.since(silentSince.computeIfAbsent(silence, _ -> time.nanos())));
    }

    private Nodes.Census count(List<Node> all) {
        List<NodeView> views = all.stream().map(NodeView::of).toList();
        if (Nodes.Census.of(views, false).isMostlySilent()) {
            mostlySilentAt = Optional.of(time.nanos());
        }
        return Nodes.Census.of(views,
                mostlySilentAt.filter(at -> time.since(at).compareTo(Timings.RECOVERY) < 0).isPresent());
    }

    /** Without these rights, pods are still replaced after an expiry and standbys still take over. */
    private <T> Optional<T> warnIfForbidden(Optional<T> response) {
        if (response.isEmpty() && !warned.getAndSet(true)) {
            log.warn("the controller may not get and list nodes, so it cannot tell a lost node from an outage of most");
        }
        return response;
    }
}
