package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.Ownership;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.GuardedPods;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaseCollectorTest {
    private static final String WEB = "guard.deployment.web";
    private static final String WEB_MARKER = "witnessed." + WEB;
    private static final LeaseRecord FREE = LeaseRecord.fresh();
    private static final LeaseRecord MARKER = new LeaseRecord("", Map.of()).lasting(Duration.ofMinutes(15));
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final ApiReader reader = new ApiReader(client);
    private final ManualTime time = new ManualTime();
    private final Leader leader = new Leader();
    private final List<WorkloadKey> declared = new ArrayList<>();

    @BeforeEach
    void installDefinitions() {
        CustomResources.definitions(CustomResources.GROUP).forEach(definition -> client.resource(definition).create());
    }

    @Test
    void theLeaderDeletesTheLeaseAndMarkerOfARemovedWorkload() {
        write(WEB, FREE.with(Field.RENEWED, "2025-12-30T12:00:00.000000Z"));
        write(WEB_MARKER, MARKER);
        write("guard.persistent.db.2", FREE);

        try (WorkloadController controller = WorkloadController.start(client, settings(false), List.of(),
                ControllerEnvironment.of(time.clock(), time), new WorkloadListener() {})) {
            controller.lead(leader);
            await().atMost(TIMEOUT).untilAsserted(() -> {
                time.advance(Duration.ofHours(1));
                assertThat(leases()).isEmpty();
            });
        }
    }

    @Test
    void aLeaseThatHoldsAWaitOrAHighEpochStays() {
        String ahead = Long.toString(time.clock().instant().plus(Duration.ofDays(3)).getEpochSecond());
        Map<String, LeaseRecord> kept = Map.of(
                "guard.process.held", FREE.with(Field.HOLDER, "pod"),
                "guard.process.placeholder", FREE.with(Field.RELEASED, ""),
                "guard.process.restored", FREE.with(Field.RECORDED_UID, "another"),
                "guard.process.paused", FREE.with(Field.PAUSED, "true"),
                "guard.process.reserved", FREE.with(Field.RESERVED_UNTIL, "2026-02-01T00:00:00Z"),
                "guard.process.recent", FREE.with(Field.RENEWED, "2025-12-31T13:00:00.000000Z"),
                "guard.process.just-expired", FREE.with(Field.LOST_AT, "2025-12-31T13:00:00Z"),
                "guard.process.ahead", FREE.with(Field.EPOCH, ahead).with(Field.RELEASED, ahead),
                "guard.lock.migration", FREE.with(Field.COMPLETED, "v1"),
                "witnessed.guard.process.deleted", MARKER);
        kept.forEach(this::write);
        write(WEB, FREE);

        collect(client, false);

        assertThat(leases()).containsExactlyInAnyOrderElementsOf(kept.keySet());
    }

    @Test
    void theLeasesOfEveryTenantsWorkloadsStay() {
        client.resourceList(
                """
                        apiVersion: highlander.plexobject.io/v1
                        kind: WorkloadProcess
                        metadata: {name: resource, labels: {%1$s: other}}
                        spec: {image: i}
                        ---
                        apiVersion: highlander.plexobject.io/v1
                        kind: WorkloadRecord
                        metadata: {name: guard.persistent.db.other, labels: {%1$s: other, %2$s: %3$s, %4$s: db, %5$s: persistent}}
                        ---
                        apiVersion: apps/v1
                        kind: Deployment
                        metadata: {name: unguarded.1}
                        spec:
                          replicas: 0
                          selector: {matchLabels: {a: b}}
                          template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
                        """
                        .formatted(Marks.TENANT, Marks.MANAGED_BY, Marks.MANAGER, Marks.APP, Marks.KIND))
                .inNamespace("default").create();
        declared.add(new WorkloadKey(WorkloadKind.SERVICE, "default", "from-file"));
        List<String> kept = List.of("guard.process.resource", "guard.persistent.db.7", "guard.deployment.unguarded.1",
                "guard.service.from-file");
        kept.forEach(name -> write(name, FREE));
        write(WEB, FREE);

        collect(client, false);

        assertThat(leases()).containsExactlyInAnyOrderElementsOf(kept);
    }

    @Test
    void aCompletedRunStaysWhileAPodOrJobCouldRepeatIt() {
        write(WEB, FREE.with(Field.COMPLETED, "run"));
        Pod pod = GuardedPods.of("orphan", "''",
                "restartPolicy: Never, containers: [{name: c, image: i, command: [run]}]");
        for (HasMetadata user : List.of(pod, new JobBuilder().withNewMetadata().withNamespace("default").withName("run")
                .endMetadata().withNewSpec().withNewTemplate().withSpec(pod.getSpec()).endTemplate().endSpec()
                .build())) {
            client.resource(user).create();
            collect(client, false);
            assertThat(leases()).as(user.getKind()).containsExactly(WEB);
            client.resource(user).delete();
        }

        collect(client, false);
        assertThat(leases()).isEmpty();
    }

    @Test
    void aLeaseThatIsTakenAtTheLastMomentStaysWithItsMarker() {
        write(WEB, FREE);
        write(WEB_MARKER, MARKER);
        leader.beforeWrite.add(() -> write(WEB, reader.lease("default", WEB).orElseThrow().with(Field.HOLDER, "pod")));

        collect(client, false);

        assertThat(reader.lease("default", WEB).orElseThrow().get(Field.HOLDER)).isEqualTo("pod");
        assertThat(reader.lease("default", WEB_MARKER).orElseThrow().duration()).isEqualTo(MARKER.duration());
    }

    @Test
    void onlyAControllerOfEveryNamespaceSearchesThoseWithoutItsWorkloads() {
        write("kube-public", WEB, FREE);

        collect(client, false);
        assertThat(leases()).containsExactly(WEB);

        collect(client, true);
        assertThat(leases()).isEmpty();
    }

    @Test
    void aNamespaceWithoutTheRightToDeleteKeepsItsLeasesAndStopsNoOther() {
        client.resourceList("""
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRole
                metadata: {name: older}
                rules: [{apiGroups: ['*'], resources: ['*'], verbs: [get, list]}]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRoleBinding
                metadata: {name: older}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: older}
                subjects: [{kind: User, name: controller}]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: Role
                metadata: {name: newer, namespace: kube-public}
                rules: [{apiGroups: [coordination.k8s.io], resources: [leases], verbs: [delete]}]
                ---
                apiVersion: rbac.authorization.k8s.io/v1
                kind: RoleBinding
                metadata: {name: newer, namespace: kube-public}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: newer}
                subjects: [{kind: User, name: controller}]
                """).create();
        write(WEB, FREE);
        write(WEB_MARKER, MARKER);
        write("kube-public", "guard.process.gone", FREE);
        declared.add(new WorkloadKey(WorkloadKind.PROCESS, "kube-public", "present"));
        KubernetesClient account = cluster.client("controller");

        // The API server's authorizer learns of the roles by a watch.
        await().atMost(TIMEOUT).untilAsserted(() -> {
            collect(account, false);
            assertThat(leases()).containsExactlyInAnyOrder(WEB, WEB_MARKER);
        });
    }

    private void collect(KubernetesClient account, boolean everyNamespace) {
        try (LeaseCollector collector = new LeaseCollector(account, leader, settings(everyNamespace), declared::stream,
                time.clock(), time)) {
            collector.collect();
        }
    }

    private void write(String name, LeaseRecord record) {
        write("default", name, record);
    }

    private void write(String namespace, String name, LeaseRecord record) {
        assertThat(new ApiWriter(client, leader, settings(false)).writeLease(namespace, name, record)).isTrue();
    }

    private List<String> leases() {
        return client.resources(Lease.class).inAnyNamespace().withLabel(LeaseRecord.LABEL).list().getItems().stream()
                .map(lease -> lease.getMetadata().getName()).toList();
    }

    private static WorkloadSettings settings(boolean everyNamespace) {
        return WorkloadSettings.of(new RenderIdentity("a", "test", "default"), "default", everyNamespace);
    }

    private static final class Leader implements Authority {
        final Queue<Runnable> beforeWrite = new ArrayDeque<>();

        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public boolean ownsTenant() {
            return true;
        }

        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            if (!beforeWrite.isEmpty()) {
                beforeWrite.remove().run();
            }
            return action.run();
        }
    }
}
