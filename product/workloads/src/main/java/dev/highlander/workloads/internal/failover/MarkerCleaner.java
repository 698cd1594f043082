package dev.highlander.workloads.internal.failover;

import dev.highlander.reconcile.Outcome;
import dev.highlander.workloads.internal.apply.ApiReader;
import dev.highlander.workloads.internal.apply.ApiWriter;
import dev.highlander.workloads.internal.cache.ObjectName;
import dev.highlander.workloads.internal.failover.lease.Timings;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the {@link NodeMarkers} that have served their purpose. A marker outlives the failover, and may outlive its workload. */
public record MarkerCleaner(ApiReader reader, ApiWriter writer, InstantSource clock) {
    private static final Logger log = LoggerFactory.getLogger(MarkerCleaner.class);
    private static final Duration POLL = Duration.ofSeconds(2);

    Outcome reconcile(ObjectName name) {
        Pod marker = reader.get(Pod.class, name.namespace(), name.name()).orElse(null);
        if (marker == null) {
            return Outcome.done();
        }
        // A marker that has ended binds the scheduler no longer.
        PodFacts facts = new PodFacts(marker);
        if (!facts.ended() && facts.label(NodeMarkers.STALE_MOUNT).isEmpty()) {
            Duration left = Duration.between(clock.instant(),
                    Timestamps.orEpoch(marker.getMetadata().getCreationTimestamp()).plus(Timings.AVOIDANCE));
            if (left.isPositive()) {
                return Outcome.again(left);
            }
        } else if (!facts.ended()) {
            if (NodeMarkers.seenAt(marker).isEmpty()) {
                return Outcome.done();
            }
            ClusterReads reads = ClusterReads.of(reader);
            String node = marker.getSpec().getNodeName();
            if (!NodeMarkers.isSpent(marker, reads.heartbeat(node), reads.nodeView(node), clock.instant())) {
                return Outcome.again(POLL);
            }
        }
        writer.forceDeleteGuarded(marker);
        log.info("removed a marker marker=\"{}\" node={}", name, marker.getSpec().getNodeName());
        if (marker.getSpec().getAffinity() != null) {
            reader.client().pods().inNamespace(name.namespace()).withLabels(NodeMarkers.selectorOf(marker)).list()
                    .getItems().stream().filter(NodeMarkers::wasKeptWaiting).forEach(writer::replaceUnschedulable);
        }
        return Outcome.done();
    }

}
