package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKind;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Updates lose nothing that others have set, and remove nothing by accident. */
@Timeout(180)
@Tag("integration")
class ObjectUpdatesTest {
    private static final PatchContext BY_HAND = new PatchContext.Builder().withPatchType(PatchType.STRATEGIC_MERGE)
            .withFieldManager("kubectl-edit").build();

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    ObjectUpdatesTest() throws InterruptedException {}

    @Test
    void anUpdateKeepsOtherManagersFieldsAndRemovesOurObsoleteOnes() {
        String spec = "image: app, args: [s], replicas: 1, ports: [{name: web, containerPort: 80}], ";
        cluster.apply(WorkloadKind.SERVICE, "s", spec + "labels: {old: a}");
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("s").healthy());
        edit(one(Service.class), "{'spec':{'type':'LoadBalancer','loadBalancerSourceRanges':['192.0.2.0/24']}}");
        edit(one(Deployment.class), "{'metadata':{'annotations':{'team':'x'}},'spec':{'minReadySeconds':1}}");
        Integer nodePort = one(Service.class).getSpec().getPorts().getFirst().getNodePort();

        cluster.apply(WorkloadKind.SERVICE, "s", spec + "labels: {new: b}");
        cluster.until("the label is changed", () -> one(Service.class).getMetadata().getLabels().containsKey("new")
                && one(Deployment.class).getMetadata().getLabels().containsKey("new"));
        Service service = one(Service.class);
        assertThat(service.getSpec().getType()).isEqualTo("LoadBalancer");
        assertThat(service.getSpec().getLoadBalancerSourceRanges()).containsExactly("192.0.2.0/24");
        assertThat(service.getSpec().getPorts().getFirst().getNodePort()).isEqualTo(nodePort);
        assertThat(service.getMetadata().getLabels()).doesNotContainKey("old");
        Deployment deployment = one(Deployment.class);
        assertThat(deployment.getMetadata().getAnnotations()).containsEntry("team", "x");
        assertThat(deployment.getSpec().getMinReadySeconds()).isEqualTo(1);
        assertThat(deployment.getSpec().getTemplate().getMetadata().getLabels()).doesNotContainKey("old");
    }

    @Test
    void aLargerVolumeExpandsItsClaimAndIsReportedUntilItHasGrown() {
        cluster.client.resource(new StorageClassBuilder().withNewMetadata().withName("growing").endMetadata()
                .withProvisioner("example.com/disk")
                .withAllowVolumeExpansion(true).build()).create();
        String spec = "image: app, args: [t], replicas: 1, persistentVolumes: [{name: d, mountPath: /d, storageClassName: growing, size: %s}]";
        cluster.apply(WorkloadKind.PERSISTENT, "t", spec.formatted("1Gi"));
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("t").healthy());
        edit(one(PersistentVolumeClaim.class), "{'spec':{'volumeName':'disk'}}");
        reportCapacity("1Gi");

        cluster.apply(WorkloadKind.PERSISTENT, "t", spec.formatted("2Gi"));
        cluster.until("it waits for the volume", () -> cluster.reason("t").equals("VolumeResizing"));
        assertThat(one(PersistentVolumeClaim.class).getSpec().getResources().getRequests()).containsEntry("storage",
                new Quantity("2Gi"));
        reportCapacity("2Gi");
        cluster.until("it is healthy", () -> cluster.status("t").healthy());
        assertThat(cluster.kubelet.started("t")).hasSize(1);
    }

    @Test
    void aRecreatedSetKeepsItsPodsAndOtherManagersFields() {
        String spec = "image: app, args: [t], replicas: 1, env: {%s: x}, persistentVolumes: [{name: d, mountPath: /d, size: %s}]";
        cluster.apply(WorkloadKind.PERSISTENT, "t", spec.formatted("OLD", "1Gi"));
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("t").healthy());
        edit(one(PersistentVolumeClaim.class), "{'spec':{'volumeName':'disk'}}");
        reportCapacity("3Gi");
        edit(one(StatefulSet.class), "{'metadata':{'labels':{'team':'x'}},'spec':{'revisionHistoryLimit':7,"
                + "'template':{'metadata':{'annotations':{'kubectl.kubernetes.io/restartedAt':'noon'}}}}}");
        cluster.until("it has restarted", () -> cluster.kubelet.started("t").size() == 2);
        StatefulSet before = one(StatefulSet.class);

        StatefulSet resized = recreate(spec.formatted("OLD", "2Gi"));
        assertThat(resized.getSpec().getTemplate()).isEqualTo(before.getSpec().getTemplate());
        assertThat(resized.getSpec().getVolumeClaimTemplates().getFirst().getSpec().getResources().getRequests())
                .containsEntry("storage", new Quantity("2Gi"));
        assertThat(cluster.kubelet.started("t")).hasSize(2);

        StatefulSet changed = recreate(spec.formatted("NEW", "3Gi"));
        assertThat(changed.getSpec().getTemplate().getSpec().getContainers().getFirst().getEnv())
                .extracting(EnvVar::getName).contains("NEW").doesNotContain("OLD");
        assertThat(changed.getSpec().getRevisionHistoryLimit()).isEqualTo(7);
        assertThat(cluster.kubelet.started("t")).hasSize(3);

        StatefulSet renamed = recreate(spec.formatted("NEW", "3Gi").replace("name: d", "name: e"));
        assertThat(renamed.getSpec().getTemplate().getSpec().getContainers().getFirst().getVolumeMounts())
                .extracting(VolumeMount::getName).containsExactly("e");
        assertThat(renamed.getMetadata().getLabels()).containsEntry("team", "x");
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "SERVICE", "PERSISTENT"})
    void aLeaderWithoutAFileRemovesNothing(WorkloadKind kind) {
        cluster.configure(Workloads.of(kind, "{name: w, image: app, args: [w]}"));
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("w").healthy());
        cluster.stopLeader();
        cluster.configure();
        cluster.standby().options().pruneFileWorkloads(false);
        cluster.lead();
        cluster.until("it says why it does not look after it",
                () -> cluster.status("w").lastError().contains("no config file"));
        cluster.idle();
        assertThat(cluster.kubelet.running("w")).hasSize(1);

        cluster.leader().options().pruneFileWorkloads(true);
        cluster.until("it is removed", () -> cluster.all(Pod.class).isEmpty());
    }

    private StatefulSet recreate(String spec) {
        String uid = one(StatefulSet.class).getMetadata().getUid();
        long generation = cluster.status("t").observedGeneration();
        cluster.apply(WorkloadKind.PERSISTENT, "t", spec);
        cluster.until("the set is recreated", () -> cluster.status("t").observedGeneration() > generation
                && cluster.all(StatefulSet.class).stream().anyMatch(set -> !set.getMetadata().getUid().equals(uid)));
        cluster.idle();
        cluster.until("it is healthy", () -> cluster.status("t").healthy());
        return one(StatefulSet.class);
    }

    private void reportCapacity(String size) {
        cluster.client.resource(one(PersistentVolumeClaim.class)).subresource("status")
                .patch(BY_HAND, "{\"status\":{\"phase\":\"Bound\",\"capacity\":{\"storage\":\"" + size + "\"}}}");
    }

    private void edit(HasMetadata object, String patch) {
        cluster.client.resource(object).patch(BY_HAND, patch.replace('\'', '"'));
    }

    private <T extends HasMetadata> T one(Class<T> type) {
        return cluster.client.resources(type).inNamespace("default").withLabel("app").list().getItems().getFirst();
    }
}
