package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** Reads the {@link Evidence} that an agent can get without a controller. Thread-safe. */
final class EvidenceReader {
    private final AgentWitnessing.Pods pods;
    private final Takeover takeover;
    /** The first version that this agent has seen. While that stays, the holder has not written since this agent's kubelet started it. */
    private final AtomicReference<Optional<Long>> firstVersion = new AtomicReference<>(Optional.empty());
    /** The uids of the pods that were not being deleted when this agent started. Its kubelet may have failed before their deletion. */
    private final Set<String> deletedLater = ConcurrentHashMap.newKeySet();

    EvidenceReader(AgentWitnessing.Pods pods, Takeover takeover) {
        this.pods = pods;
        this.takeover = takeover;
    }

    /** Takes each record that the agent reads or writes. */
    void observe(WitnessedLease lease) {
        firstVersion.updateAndGet(first -> first.or(() -> Optional.of(lease.version())));
    }

    /** Tells the takeover what is found about another pod's Lease. It makes no request about a holder that is seen to renew. */
    void read(WitnessedLease lease, AgentWitnessing.Location here) throws IOException {
        boolean neverRenewed = firstVersion.get().equals(Optional.of(lease.version()));
        LeaseRecord record = lease.record();
        if (lease.witnesses().isEmpty() || record.get(Field.HOLDER).isEmpty()) {
            return;
        }
        if (takeover.obstacle() == Takeover.Obstacle.NO_RESPONSE
                && (Evidence.hasRebooted(record, here.node(), here.bootId())
                        || Evidence.hasTerminated(record, pods.read(record.get(Field.HOLDER))))) {
            takeover.holderGone(record, Duration.ZERO);
        } else if (neverRenewed) {
            for (Evidence.Neighbor neighbor : Evidence.neighbors(lease, here.node(), here.gracePeriod())) {
                if (deletedLater.contains(neighbor.uid())) {
                    continue;
                }
                Map<String, String> pod = pods.read(neighbor.name());
                if (!neighbor.uid().equals(pod.get("/metadata/uid"))) {
                    takeover.holderGone(record, neighbor.outlasts());
                } else if (!pod.containsKey("/metadata/deletionTimestamp")) {
                    deletedLater.add(neighbor.uid());
                }
            }
        }
    }
}
