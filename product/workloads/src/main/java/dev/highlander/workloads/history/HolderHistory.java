package dev.highlander.workloads.history;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The {@link Tenure}s of a tenant's workloads, in bounded memory. Handles the events of their pods. Thread-safe. */
public final class HolderHistory implements ResourceEventHandler<Pod>, AutoCloseable {
    /** Ended tenures that are kept of all workloads together, and of each. */
    private static final int MOST = 50_000;
    private static final int MOST_EACH = 50;
    private static final int LEAST_EACH = 3;
    private static final int FIRST_SWEEP = 256;

    private final KubernetesClient client;
    private final String tenant;
    private final InstantSource clock;
    /** Apart from the controller's own informers, so that it never waits for this one. */
    private final Informers informers = new Informers();
    // Guarded by this: all below.
    private final Map<WorkloadKey, Tenures> workloads = new HashMap<>();
    /** By a Lease's namespace and name. */
    private final Map<String, Slot> slots = new HashMap<>();
    private @Nullable Informer<Lease> leases;
    private Optional<Instant> since = Optional.empty();
    private Predicate<WorkloadKey> wanted = _ -> true;
    private int sweepAt = FIRST_SWEEP;
    private boolean closed;

    private record Slot(WorkloadKey workload, String name) {}

    /**
     * What is known of one workload.
     *
     * @param since from when on nothing is left out; absent while its pods or Leases cannot be listed
     * @param tenures oldest first
     */
    public record Known(Optional<Instant> since, List<Tenure> tenures) {}

    /** Watches Leases from the first guarded pod on. */
    public HolderHistory(KubernetesClient client, String tenant, InstantSource clock) {
        this.client = client;
        this.tenant = tenant;
        this.clock = clock;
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
        boolean blind = !informers.synced() && slots.values().stream().anyMatch(slot -> slot.workload.equals(key));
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

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        informers.close();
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
        if (slots.putIfAbsent(lease, slot) != null || closed) {
            return;
        }
        if (leases == null) {
            leases = informers.watch(client, Lease.class).withLabel(LeaseRecord.LABEL, "true")
                    .handler(new LeaseEvents()).start();
        }
        Optional.ofNullable(leases.get(lease)).ifPresent(present -> take(present, false));
    }

    private synchronized void take(Lease lease, boolean removed) {
        Slot slot = slots.get(lease.getMetadata().getNamespace() + "/" + lease.getMetadata().getName());
        if (slot == null) {
            return;
        }
        Tenures tenures = tenures(slot.workload);
        if (removed) {
            tenures.leaseRemoved(slot.name);
            return;
        }
        try {
            tenures.lease(LeaseRecord.parse(client.getKubernetesSerialization().asJson(lease)), slot.name,
                    clock.instant());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the Lease of " + slot.workload, e);
        }
        tenures.trim(mostEach());
    }

    private final class LeaseEvents implements ResourceEventHandler<Lease> {
        @Override
        public void onAdd(Lease lease) {
            take(lease, false);
        }

        @Override
        public void onUpdate(Lease before, Lease after) {
            take(after, false);
        }

        @Override
        public void onDelete(Lease lease, boolean finalStateUnknown) {
            take(lease, true);
        }
    }
}
