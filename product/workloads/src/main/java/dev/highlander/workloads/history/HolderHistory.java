package dev.highlander.workloads.history;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.guard.LeaseWatch;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** The {@link Tenure}s of a tenant's workloads, in bounded memory. Handles the events of their pods. Thread-safe. */
public final class HolderHistory implements ResourceEventHandler<Pod> {
    /** Ended tenures that are kept of all workloads together, and of each. */
    private static final int MOST = 50_000;
    private static final int MOST_EACH = 50;
    private static final int LEAST_EACH = 3;
    private static final int FIRST_SWEEP = 256;

    private final LeaseWatch leases;
    private final String tenant;
    private final InstantSource clock;
    // Guarded by this: all below.
    private final Map<WorkloadKey, Tenures> workloads = new HashMap<>();
    /** By a Lease's namespace and name. */
    private final Map<String, Slot> slots = new HashMap<>();
    private Optional<Instant> since = Optional.empty();
    private Predicate<WorkloadKey> wanted = _ -> true;
    private int sweepAt = FIRST_SWEEP;

    private record Slot(WorkloadKey workload, String name) {}

    /**
     * What is known of one workload.
     *
     * @param since from when on nothing is left out; absent while its pods or Leases cannot be listed
     * @param tenures oldest first
     */
    public record Known(Optional<Instant> since, List<Tenure> tenures) {}

    /** Starts the watch of Leases at the first guarded pod. */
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
        since = since.or(() -> Optional.of(clock.instant()));
        wanted = stillWanted;
    }

    /** What is known of a workload. */
    public synchronized Known of(WorkloadKey key) {
        Tenures tenures = workloads.getOrDefault(key, new Tenures());
        boolean blind = !leases.synced() && slots.values().stream().anyMatch(slot -> slot.workload.equals(key));
        return new Known(since.filter(_ -> !blind)
                .map(start -> start.isAfter(tenures.forgottenUntil()) ? start : tenures.forgottenUntil()),
                tenures.list(clock.instant()));
    }

    @Override
    public synchronized void onAdd(Pod pod) {
        workload(pod).ifPresent(key -> {
            String name = pod.getMetadata().getName();
            String slot = key.kind() == WorkloadKind.PERSISTENT ? name.substring(name.lastIndexOf('-') + 1) : "";
            Tenures tenures = tenures(key);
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
        workload(pod).ifPresent(key -> tenures(key).podRemoved(pod));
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
            slots.values().removeIf(slot -> !workloads.containsKey(slot.workload));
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
            leases.start();
            leases.latest(lease).ifPresent(seen -> take(lease, Optional.of(seen.record())));
        }
    }

    private synchronized void take(String lease, Optional<LeaseRecord> record) {
        Slot slot = slots.get(lease);
        if (slot == null) {
            return;
        }
        Tenures tenures = tenures(slot.workload);
        record.ifPresentOrElse(present -> tenures.lease(present, slot.name, clock.instant()),
                () -> tenures.leaseRemoved(slot.name));
        tenures.trim(mostEach());
    }
}
