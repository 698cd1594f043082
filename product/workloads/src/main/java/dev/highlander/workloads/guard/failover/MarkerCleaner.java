package dev.highlander.workloads.guard.failover;

import dev.highlander.reconcile.Outcome;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.lease.Timings;
import dev.highlander.workloads.guard.placement.NodeView;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the {@link NodeMarkers}, {@link Holds} and {@link Placeholders} that have served their purpose. A marker outlives the failover, and may outlive its workload. */
public record MarkerCleaner(ApiReader reader, ApiWriter writer, Holds holds, InstantSource clock) {
    private static final Logger log = LoggerFactory.getLogger(MarkerCleaner.class);
    private static final Duration POLL = Duration.ofSeconds(2);

    Outcome reconcile(ObjectName name) {
        Pod pod = reader.get(Pod.class, name.namespace(), name.name()).orElse(null);
        if (pod == null) {
            return Outcome.done();
        }
        if (Hold.isMarker(pod)) {
            return holds.reconcile(pod);
        }
        Optional<String> silentNode = Placeholders.silentNode(pod);
        if (silentNode.isPresent()) {
            return placeholder(pod, silentNode.get());
        }
        PodFacts facts = new PodFacts(pod);
        if (facts.ended()) {
            return remove(pod); // It binds the scheduler no longer.
        }
        return facts.label(NodeMarkers.STALE_MOUNT).isEmpty() ? lostNode(pod) : staleMount(pod);
    }

    private Outcome placeholder(Pod placeholder, String silentNode) {
        if (placeholder.getSpec().getNodeName() == null && NodeView.isLost(reader.node(silentNode))) {
            return Outcome.again(Timings.SLOW_POLL);
        }
        writer.forceDeleteGuarded(placeholder);
        log.info("removed a placeholder pod=\"{}\"", ObjectName.of(placeholder));
        return Outcome.done();
    }

    private Outcome lostNode(Pod marker) {
        Duration left = Duration.between(clock.instant(),
                Timestamps.orEpoch(marker.getMetadata().getCreationTimestamp()).plus(Timings.AVOIDANCE));
        return left.isPositive() ? Outcome.again(left) : remove(marker);
    }

    private Outcome staleMount(Pod marker) {
        if (NodeMarkers.seenAt(marker).isEmpty()) {
            return Outcome.done();
        }
        ClusterReads reads = ClusterReads.of(reader);
        String node = marker.getSpec().getNodeName();
        return NodeMarkers.isSpent(marker, reads.heartbeat(node), reads.nodeView(node), clock.instant())
                ? remove(marker)
                : Outcome.again(POLL);
    }

    private Outcome remove(Pod marker) {
        writer.forceDeleteGuarded(marker);
        log.info("removed a marker pod=\"{}\" node={}", ObjectName.of(marker), marker.getSpec().getNodeName());
        // A lost node's marker of version 0.4.0 has no affinity.
        if (marker.getSpec().getAffinity() != null) {
            reader.client().pods().inNamespace(marker.getMetadata().getNamespace())
                    .withLabels(NodeMarkers.selectorOf(marker)).list().getItems().stream()
                    .filter(NodeMarkers::wasKeptWaiting).forEach(writer::replaceUnschedulable);
        }
        return Outcome.done();
    }
}
