package dev.highlander.workloads.guard.outage;

import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.guard.failover.StorageReader;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.Volumes;
import dev.highlander.workloads.guard.outage.OutageFacts.Controller;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A controller's {@link Verdict}s. Lists and metrics read them from memory, and one background thread calls {@link #refresh}. That thread sends one request
 * at a time, and shares no lock with a failover. Pods and Leases come from the watches, so only volumes cost requests per workload; they are read rarely.
 */
public final class Verdicts {
    /** Nodes are not watched, so a change of theirs takes this long to show. */
    private static final Duration VALIDITY = Duration.ofMinutes(1);
    private static final Duration STORAGE_VALIDITY = Duration.ofMinutes(10);

    private final KubernetesClient client;
    private final Function<String, Optional<LeaseRecord>> leases;
    private final TimeSource time;
    private final InstantSource clock;
    private final Map<String, Reading> storageByPodUid = new ConcurrentHashMap<>();
    private volatile Survey last;

    private record Reading(PodStorage storage, long at) {}

    private record Survey(Set<List<Object>> placement, Map<WorkloadKey, Map<String, Object>> verdicts, long at) {}

    /** {@code leases} gives a Lease by {@code namespace/name}, from memory. */
    public Verdicts(KubernetesClient client, Function<String, Optional<LeaseRecord>> leases, TimeSource time,
            InstantSource clock) {
        this.client = client;
        this.leases = leases;
        this.time = time;
        this.clock = clock;
        this.last = new Survey(Set.of(), Map.of(), time.nanos());
    }

    /** A workload's verdict as a JSON tree; empty for a cron job, and without a guarded pod on a node. */
    public Map<String, Object> of(WorkloadKey key) {
        return last.verdicts.getOrDefault(key, Map.of());
    }

    /**
     * Judges all workloads again if the verdicts are old, or if a pod, a holder or a pause has changed.
     *
     * @param failingOver whether a failover may be in progress, during which changes cause no requests
     */
    public void refresh(List<GuardTarget> guarded, Controller controller, boolean failingOver) {
        List<GuardTarget> targets = guarded.stream().filter(target -> target.key().kind() != WorkloadKind.CRON_JOB)
                .toList();
        Set<List<Object>> placement = placement(targets);
        if (time.since(last.at).compareTo(VALIDITY) < 0 && (failingOver || placement.equals(last.placement))) {
            return;
        }
        Map<WorkloadKey, Map<String, Object>> verdicts = new HashMap<>();
        try {
            if (!targets.isEmpty()) {
                OutageReader reader = reader();
                targets.forEach(target -> verdicts.put(target.key(), worst(reader.holders(target, controller))));
            }
        } catch (KubernetesClientException e) {
            Verdict unknown = Verdict.unknown("the cluster cannot be read: " + ApiErrors.message(e));
            targets.forEach(target -> verdicts.putIfAbsent(target.key(), unknown.document(List.of())));
        }
        last = new Survey(placement, verdicts, time.nanos());
    }

    /** A reader that takes Leases and volumes from the same caches as the verdicts. */
    public OutageReader reader() {
        // An operator who has accepted late writes should soon see the effect.
        storageByPodUid.values().removeIf(reading -> time.since(reading.at)
                .compareTo(reading.storage.isUnfenced() ? VALIDITY : STORAGE_VALIDITY) >= 0);
        return new OutageReader(client, clock.instant(), (namespace, name) -> leases.apply(namespace + "/" + name),
                this::storage);
    }

    /** The attachments of a pod that is still starting may change, so they are not kept. */
    private PodStorage storage(Pod pod, VolumeClassifier classifier) {
        Reading known = storageByPodUid.get(pod.getMetadata().getUid());
        if (known != null) {
            return known.storage;
        }
        PodStorage storage = new StorageReader(client, classifier).read(pod);
        if (Volumes.areMountedBy(pod)) {
            storageByPodUid.put(pod.getMetadata().getUid(), new Reading(storage, time.nanos()));
        }
        return storage;
    }

    private Set<List<Object>> placement(List<GuardTarget> targets) {
        Set<List<Object>> placement = new HashSet<>();
        for (GuardTarget target : targets) {
            target.podsByLease().forEach((name, pods) -> {
                Optional<List<Object>> lease = leases.apply(target.qualified(name))
                        .map(record -> List.of(record.get(LeaseRecord.Field.POD_UID),
                                record.get(LeaseRecord.Field.PAUSED),
                                new WitnessedLease(record).witnesses()));
                pods.forEach(pod -> placement
                        .add(List.of(pod.getMetadata().getUid(), String.valueOf(pod.getSpec().getNodeName()),
                                GuardedPod.isAtGate(pod), target.pause().isPresent(), lease)));
            });
        }
        return placement;
    }

    private static Map<String, Object> worst(List<OutageFacts> holders) {
        List<String> nodes = holders.stream().map(facts -> facts.holder().getSpec().getNodeName()).distinct().sorted()
                .toList();
        return holders.stream().map(Verdict::of).max(Verdict.BY_SEVERITY).map(verdict -> verdict.document(nodes))
                .orElse(Map.of());
    }
}
