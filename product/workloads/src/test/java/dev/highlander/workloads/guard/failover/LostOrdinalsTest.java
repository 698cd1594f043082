package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.internal.witness.Takeover.Obstacle;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.guard.lease.GuardSnapshot;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseView;
import dev.highlander.workloads.guard.lease.ObservedLease;
import dev.highlander.workloads.guard.pod.GuardTemplate;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostOrdinalsTest {
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");

    /** The lease of db-1 has expired. The status is that of the StatefulSet. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ready   | {}                              | {}                                                  | db-1
            unready | {}                              | {}                                                  | NoSuccessor
            lost    | {}                              | {}                                                  | db-0 NoSuccessor
            absent  | {}                              | {replicas: 2, readyReplicas: 2, updatedReplicas: 2} | NoSuccessor
            absent  | {}                              | {replicas: 2, readyReplicas: 2, updatedReplicas: 1} | db-1
            absent  | {ordinals: {start: 1}}          | {}                                                  | db-1
            lost    | {podManagementPolicy: Parallel} | {}                                                  | db-0 db-1
            """)
    void anOrdinalIsRemovedOnlyIfItsStatefulSetWouldReplaceIt(String lower, String spec, String status,
            String expected) {
        List<ObservedLease> leases = new ArrayList<>(List.of(lease("db-1", "lost")));
        if (!lower.equals("absent")) {
            leases.addFirst(lease("db-0", lower));
        }
        StatefulSet set = new KubernetesSerialization()
                .unmarshal("metadata: {name: db}\nspec: %s\nstatus: %s".formatted(spec, status), StatefulSet.class);
        GuardTarget target = new GuardTarget(new WorkloadKey(WorkloadKind.PERSISTENT, "default", "db"),
                leases.stream().flatMap(lease -> lease.pods().stream()).toList(), Optional.empty(), Optional.empty(),
                () -> false, Optional.of(set));

        GuardPlan plan = GuardPlanner.plan(new GuardSnapshot(target, leases, NOW));

        assertThat(Stream.concat(
                plan.actions().stream().map(action -> ((GuardAction.RemovePod) action).pod().getMetadata().getName()),
                plan.blocked().map(Fault::reason).stream())).containsExactly(expected.split(" ", -1));
    }

    private static ObservedLease lease(String name, String state) {
        Pod pod = GuardedPods.in(
                GuardedPods.of(name, "node", "containers: [{name: main, image: db, command: [serve]}]"), "Running",
                state.equals("unready") ? Map.of("main", GuardedPods.RUNNING) : Map.of());
        GuardTemplate.setVariable(pod.getSpec(), PodLayout.Variable.GUARD_LEASE, "guard.statefulset.db.");
        LeaseRecord held = LeaseRecord.fresh().with(Field.HOLDER, name).with(Field.POD_UID, name)
                .with(Field.CLAIM, name).with(Field.NODE, "node");
        return new ObservedLease(GuardedPod.lease(pod).orElseThrow(), List.of(pod), state.equals("lost")
                ? new LeaseView(LeaseView.State.FREE, held.expired(NOW), Obstacle.NONE)
                : new LeaseView(LeaseView.State.HELD, held, Obstacle.NONE));
    }
}
