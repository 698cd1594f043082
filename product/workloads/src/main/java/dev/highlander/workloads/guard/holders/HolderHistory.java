package dev.highlander.workloads.guard.holders;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.host.ProgramLock;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Tenure}s of a tenant's workloads, in bounded memory. Handles the events of their pods. Thread-safe. */
public final class HolderHistory implements ResourceEventHandler<Pod> {
    private static final Logger log = LoggerFactory.getLogger(HolderHistory.class);
    /** Ended tenures that are kept of all workloads together, and of each. */
    private static final int MOST = 50_000;
    private static final int MOST_EACH = 50;
    private static final int LEAST_EACH = 3;
    private static final int MOST_STORED = 20;
    private static final int FIRST_SWEEP = 256;

    private final LeaseWatch leases;
    private final String tenant;
    private final InstantSource clock;
    // Guarded by this: all below.
    private final Map<WorkloadKey, Tenures> workloads = new HashMap<>();
    /** By a Lease's namespace and name. */
    private final Map<String, Slot> slots = new HashMap<>();
    /** Until {@link #synced}: the latest state of each pod, by workload and uid, with which a stored timeline continues. */
    private final Map<WorkloadKey, Map<String, Pod>> firstPods = new HashMap<>();
    private Optional<Instant> since = Optional.empty();
    private Predicate<WorkloadKey> wanted = _ -> true;
    /** Whether a pod has had a lock, whose state is that of its server's Lease. */
    private boolean followsServers;
    private int sweepAt = FIRST_SWEEP;

    private record Slot(WorkloadKey workload, String name) {}

    /**
     * What is known of one workload.
     *
     * @param since from when on nothing is left out; absent while its pods or Leases cannot be listed
     * @param tenures oldest first
     * @param unobserved the slots in which a pod may have come and gone since their last tenure, while no controller recorded the timeline
     */
    public record Known(Optional<Instant> since, List<Tenure> tenures, Set<String> unobserved) {
        /** Of a workload that was observed throughout. */
        public Known(Optional<Instant> since, List<Tenure> tenures) {
            this(since, tenures, Set.of());
        }
    }

    /** Starts the watch of a namespace's Leases at the first guarded pod there. */
    public HolderHistory(LeaseWatch leases, String tenant, InstantSource clock) {
        this.leases = leases;
        this.tenant = tenant;
        this.clock = clock;
        leases.subscribe((lease, record, _) -> take(lease, record));
    }

    /**
     * Every pod has been seen by now.
     *
     * @param stillWanted tells which workloads are not to be forgotten; must not block
     */
    public synchronized void synced(Predicate<WorkloadKey> stillWanted) {
        synced(stillWanted, Map.of());
    }

    /** The same, and continues the timelines that {@link #toStore} returned to an earlier leader. */
    public synchronized void synced(Predicate<WorkloadKey> stillWanted, Map<WorkloadKey, RunHistory> stored) {
        wanted = stillWanted;
        if (since.isEmpty()) {
            since = Optional.of(clock.instant());
            stored.forEach(this::restore);
            firstPods.clear();
            Map.copyOf(slots).forEach((lease, slot) -> {
                if (stored.containsKey(slot.workload)) {
                    replay(lease);
                }
            });
        }
    }

    /** A workload's timeline as it is to be stored; empty before {@link #synced}, and while a new controller would see all of it in the pods. */
    public synchronized Optional<RunHistory> toStore(WorkloadKey key) {
        return Optional.ofNullable(workloads.get(key))
                .flatMap(tenures -> since.flatMap(start -> tenures.toStore(MOST_STORED, tenures.completeSince(start))));
    }

    /** The workload that uses the Lease with that namespace and name. */
    public synchronized Optional<WorkloadKey> workloadOf(String lease) {
        return Optional.ofNullable(slots.get(lease)).map(Slot::workload);
    }

    /** What is known of a workload. */
    public synchronized Known of(WorkloadKey key) {
        Tenures tenures = workloads.getOrDefault(key, new Tenures());
        boolean blind = !leases.synced(key.namespace())
                && slots.values().stream().anyMatch(slot -> slot.workload.equals(key));
        return new Known(since.filter(_ -> !blind).map(tenures::completeSince), tenures.list(clock.instant()),
                tenures.unobserved());
    }

    /** Whether a pod of this tenant has used the Lease with that namespace and name, or may depend on it as a server's. */
    public synchronized boolean follows(String lease) {
        return slots.containsKey(lease) || (followsServers && ServerEpoch.nameIn(lease).isPresent());
    }

    /** What one read of a Lease shows: its holder, and the end of the one before. */
    public static Known ofLease(Optional<LeaseRecord> lease, Instant now) {
        Tenures tenures = new Tenures();
        lease.ifPresent(record -> tenures.lease(record, "", now));
        List<Tenure> known = tenures.list(now);
        return new Known(Optional
                .of(known.stream().flatMap(tenure -> tenure.from().or(tenure::to).stream()).findFirst().orElse(now)),
                known);
    }

    /** Follows the Lease, as {@code namespace/name}, of a workload whose pods are not the controller's. */
    public synchronized void followLease(WorkloadKey workload, String lease) {
        String last = lease.substring(lease.lastIndexOf('.') + 1);
        boolean ofOrdinal = workload.kind() == WorkloadKind.PERSISTENT
                && lease.endsWith("." + workload.name() + "." + last) && last.matches("[0-9]+");
        follow(lease, new Slot(workload, ofOrdinal ? last : ""));
    }

    @Override
    public synchronized void onAdd(Pod pod) {
        workload(pod).ifPresent(key -> {
            if (since.isEmpty()) {
                firstPods.computeIfAbsent(key, _ -> new HashMap<>()).put(pod.getMetadata().getUid(), pod);
            }
            String name = pod.getMetadata().getName();
            String slot = key.kind() == WorkloadKind.PERSISTENT ? name.substring(name.lastIndexOf('-') + 1) : "";
            Tenures tenures = tenures(key);
            if (!followsServers && ProgramLock.isNeededBy(pod.getSpec())) {
                followsServers = true;
                leases.start(ServerEpoch.NAMESPACE);
            }
            // A guarded container that waits at its gate looks like one that runs.
            GuardedPod.lease(pod).ifPresentOrElse(lease -> follow(key.namespace() + "/" + lease, new Slot(key, slot)),
                    () -> tenures.pod(pod, slot));
            tenures.trim(mostEach());
        });
    }

    @Override
    public synchronized void onUpdate(Pod before, Pod after) {
        if (!Objects.equals(before.getMetadata().getUid(), after.getMetadata().getUid())
                || !workload(before).equals(workload(after))) {
            onDelete(before, true);
        }
        onAdd(after);
    }

    @Override
    public synchronized void onDelete(Pod pod, boolean finalStateUnknown) {
        onAdd(pod);
        workload(pod).ifPresent(key -> {
            tenures(key).podRemoved(pod);
            Optional.ofNullable(firstPods.get(key)).ifPresent(pods -> pods.remove(pod.getMetadata().getUid()));
        });
    }

    private void restore(WorkloadKey key, RunHistory stored) {
        Map<String, Pod> pods = firstPods.getOrDefault(key, Map.of());
        Tenures tenures;
        try {
            tenures = Tenures.restored(stored, pods.keySet());
        } catch (IllegalArgumentException e) {
            log.warn("the stored timeline cannot be read, and starts again workload=\"{}\" error=\"{}\"", key,
                    e.getMessage());
            return;
        }
        workloads.put(key, tenures);
        tenures.leaseNames().forEach((slot, lease) -> follow(key.namespace() + "/" + lease, new Slot(key, slot)));
        pods.values().stream()
                .sorted(Comparator.comparing(pod -> Timestamps.orEpoch(pod.getMetadata().getCreationTimestamp())))
                .forEach(this::onAdd);
    }

    private Optional<WorkloadKey> workload(Pod pod) {
        MarkedObject marked = new MarkedObject(pod);
        return marked.workload().filter(_ -> marked.isOf(tenant) && pod.getSpec() != null);
    }

    private Tenures tenures(WorkloadKey key) {
        if (!workloads.containsKey(key) && workloads.size() >= sweepAt) {
            Instant now = clock.instant();
            workloads.entrySet().removeIf(entry -> !wanted.test(entry.getKey()) && entry.getValue().list(now).stream()
                    .noneMatch(tenure -> tenure.state() == Tenure.State.ONGOING));
            Map.copyOf(slots).forEach((lease, slot) -> {
                // A workload that is wanted may still wait for the first list of its namespace.
                if (!workloads.containsKey(slot.workload) && !wanted.test(slot.workload)) {
                    slots.remove(lease);
                    leases.release(slot.workload.namespace());
                }
            });
            workloads.values().forEach(tenures -> tenures.trim(mostEach()));
            sweepAt = workloads.size() + FIRST_SWEEP;
        }
        return workloads.computeIfAbsent(key, _ -> new Tenures());
    }

    private int mostEach() {
        return Math.clamp(MOST / Math.max(1, workloads.size()), LEAST_EACH, MOST_EACH);
    }

    private void follow(String lease, Slot slot) {
        if (slots.putIfAbsent(lease, slot) == null) {
            leases.start(slot.workload.namespace());
            replay(lease);
        }
    }

    private void replay(String lease) {
        leases.latest(lease).ifPresent(seen -> take(lease, Optional.of(seen.record())));
    }

    private synchronized void take(String lease, Optional<LeaseRecord> record) {
        Slot slot = slots.get(lease);
        if (slot == null) {
            return;
        }
        Tenures tenures = tenures(slot.workload);
        tenures.nameLease(slot.name, lease.substring(lease.indexOf('/') + 1));
        record.ifPresentOrElse(present -> tenures.lease(present, slot.name, clock.instant()),
                () -> tenures.leaseRemoved(slot.name));
        tenures.trim(mostEach());
    }
}
