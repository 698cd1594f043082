package dev.highlander.app.shards;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.shard.ShardConfigSpec.Workloads;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.sharding.internal.ReadHealth;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Duty;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.LoadMeter;
import dev.highlander.sharding.worker.Membership;
import dev.highlander.sharding.worker.Tenure;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reconciles Highlander's own workloads like a singleton controller, but only those in this worker's slots. It watches
 * all of them, because one may have to wait for another.
 */
final class WorkloadDuty implements Duty {
    /** The singleton controller's default cluster name. */
    private static final String CLUSTER = "default";

    private final Tenure tenure;
    private final WorkloadController controller;
    private final LoadMeter load;
    private final int capacity;
    private final ReadHealth readHealth;
    private final LongAdder turns = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private SlotSet followed = SlotSet.NONE;

    /**
     * Starts watching.
     *
     * @param client the cluster's client; the caller closes it
     * @param lease for how long the worker may act after a report
     */
    WorkloadDuty(KubernetesClient client, Identity identity, Workloads workloads, Duration lease, Tenure tenure,
            TimeSource time, InstantSource clock) {
        WorkloadSettings settings = WorkloadSettings
                .of(new RenderIdentity(identity.shard(), CLUSTER, workloads.tenant()), identity.namespace(), false)
                .within(lease);
        this.tenure = tenure;
        this.readHealth = new ReadHealth(lease, time);
        this.capacity = settings.workers();
        this.load = new LoadMeter(capacity, time::nanos);
        this.controller = WorkloadController.start(client, settings, List.of(), ControllerEnvironment.of(clock, time),
                new WorkloadListener() {
                    @Override
                    public void failed(WorkloadKey key, String type) {
                        failures.increment();
                    }
                });
        controller.lead(new ShardAuthority(tenure, WorkloadDuty::slotOf, this::measured));
    }

    /**
     * Depends only on the name, so that a workload keeps its slot when its custom resource has gone before its pods.
     */
    private static int slotOf(WorkloadKey workload) {
        return SlotSet.slotOf(KeyRule.FullName.position(workload.namespace(), workload.name()));
    }

    private Outcome measured(java.util.function.Supplier<Outcome> turn) {
        load.add(1);
        try {
            return turn.get();
        } finally {
            load.add(-1);
            turns.increment();
        }
    }

    @Override
    public void owns(SlotSet owned, SlotSet arriving) {
        SlotSet gained = owned.minus(followed);
        followed = owned;
        if (!gained.isEmpty()) {
            controller.tasks().recheck(workload -> gained.contains(slotOf(workload)));
        }
    }

    @Override
    public Membership.Figures figures() {
        readHealth.observe(controller.queries().synced(), Optional.empty(), tenure.remaining());
        SlotSet owned = tenure.owned();
        List<WorkloadKey> mine = controller.queries().workloads().stream().filter(key -> owned.contains(slotOf(key)))
                .toList();
        return new Membership.Figures(load.read(), capacity, controller.queries().waiting(), mine.size(),
                mine.stream().limit(ShardInstanceStatus.SAMPLE)
                        .map(key -> key.kind().resourceKind() + "/" + key.namespace() + "/" + key.name()).toList(),
                turns.sum(), failures.sum(), List.of(), 0, Optional.empty(), readHealth.error());
    }

    @Override
    public Optional<String> healthProblem() {
        return readHealth.error();
    }

    @Override
    public void close() {
        controller.close();
    }
}
