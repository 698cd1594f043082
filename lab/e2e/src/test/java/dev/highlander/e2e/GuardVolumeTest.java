package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * ReadWriteOnce volumes under the real attach-detach controller. The test plays the CSI drivers' attachers, and the kubelet and the agents of a node that
 * is then lost.
 */
@ExtendWith(EndToEnd.class)
@Order(EndToEnd.AFTER_SHARED)
class GuardVolumeTest {
    private static final String NAMESPACE = "volumes";
    private static final String LOST = "lost";
    private static final String FINALIZER = "external-attacher/test";
    private static final String CONTROLLER = "--as=system:serviceaccount:" + NAMESPACE + "-system:" + NAMESPACE;
    /**
     * Each workload has a volume of its name.
     *
     * <ul>
     * <li>fenced: its driver is in {@code fencingDrivers}, so it is detached early.
     * <li>vol-1: an in-tree EBS volume, whose driver is in the catalogue, so it is detached early too.
     * <li>shared: another pod on the lost node uses it through a second PersistentVolume, so it stays.
     * <li>unlisted: its driver is not known to fence, so it stays.
     * <li>fallback: like fenced, but its lease expires after the controller has lost the right to patch Nodes.
     * </ul>
     */
    private static final List<String> WORKLOADS = List.of("fenced", "vol-1", "shared", "unlisted", "fallback");
    private static final Map<String, String> DRIVERS = Map.of("vol-1", "ebs.csi.aws.com", "unlisted",
            "unlisted.example.com");
    private static final String DRIVER = "disk.example.com";

    private final Cluster cluster;

    GuardVolumeTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void onlyAFencingDriversVolumeThatNobodyElseUsesLeavesALostNodeEarly() {
        cluster.reset();
        Release release = Release.install(cluster, NAMESPACE,
                "{replicaCount: 1, guard: {fencingDrivers: [disk.example.com]}}");
        try {
            startOnTheNodeThatIsLost(release);
            theControllerCanOnlyRemoveListedVolumesFromANode();
            expireLeasesWhileTheKubeletLives();
            nothingIsDetachedWhileTheKubeletLives();
            fencedVolumesAreDetachedOnceTheKubeletIsSilent();
            theNewPodWaitsUntilTheDriverHasDetached();
            withoutTheRightToPatchNodesTheAttachmentIsDeleted();
            sharedAndUnlistedVolumesHaveStayed();
        } finally {
            cleanUp();
        }
    }

    private void expireLeasesWhileTheKubeletLives() {
        cluster.kubectl("uncordon " + Cluster.NODE);
        cluster.kubectl("cordon " + LOST);
        holdLeaseOnce("unlisted");
        expire(List.of("fenced", "vol-1", "shared"), this::renewKubeletsLease);
    }

    private void nothingIsDetachedWhileTheKubeletLives() {
        setReady("True");
        await("a kubelet that is alive is left to unmount").during(Duration.ofSeconds(15)).until(() -> {
            renewKubeletsLease();
            return WORKLOADS.stream().noneMatch(this::isDetaching);
        });
    }

    /** The kubelet falls silent because nothing renews its Lease from here on. */
    private void fencedVolumesAreDetachedOnceTheKubeletIsSilent() {
        await("the driver is asked to detach").atMost(Duration.ofSeconds(30))
                .until(() -> isDetaching("fenced") && isDetaching("vol-1"));
        assertThat(volumesInUse()).containsExactly(entry("shared"), entry("unlisted"), entry("fallback"));
        assertThat(cluster.kubectl(
                "get pods -l highlander.plexobject.io/stale-mount -o jsonpath={..nodeName} -n " + NAMESPACE))
                .isEqualTo(LOST + " " + LOST);
    }

    private void theNewPodWaitsUntilTheDriverHasDetached() {
        await("the driver's finalizer is respected, and the new pod waits").during(Duration.ofSeconds(5))
                .until(() -> isDetaching("fenced") && attachment("fenced", Cluster.NODE).isEmpty()
                        && pod("fenced").orElseThrow().getSpec().getNodeName() == null);
        removeFinalizer(attachment("fenced", LOST).orElseThrow());
        await("the volume is attached to the new node").atMost(Duration.ofSeconds(30))
                .until(() -> attachment("fenced", Cluster.NODE).isPresent());
    }

    private void withoutTheRightToPatchNodesTheAttachmentIsDeleted() {
        cluster.kubectl("delete clusterrolebinding volumes-system:volumes:volumes");
        expire(List.of("fallback"), () -> {});
        setReady("Unknown");
        await("without the right, the attachment is deleted").atMost(Duration.ofSeconds(20))
                .until(() -> isDetaching("fallback"));
        assertThat(volumesInUse()).contains(entry("fallback"));
    }

    private void sharedAndUnlistedVolumesHaveStayed() {
        assertThat(List.of("shared", "unlisted")).noneMatch(this::isDetaching)
                .allMatch(name -> attachment(name, Cluster.NODE).isEmpty());
        assertThat(pod("unlisted").orElseThrow().getSpec().getNodeName()).isEqualTo(LOST);
        assertThat(cluster.kubectl("get wlp unlisted -o jsonpath={.status.conditions} -n " + NAMESPACE))
                .contains("UnfencedVolume");
        assertThat(cluster.kubectl("get node " + LOST + " -o jsonpath={.spec.taints}"))
                .doesNotContain("out-of-service");
    }

    private void cleanUp() {
        cluster.kubectl("delete wlp,pods --all --force --wait=false -n " + NAMESPACE);
        cluster.kubectl("delete node --ignore-not-found " + LOST);
        cluster.kubectl("delete lease --ignore-not-found -n kube-node-lease " + LOST);
        cluster.client().resources(VolumeAttachment.class).list().getItems().forEach(this::removeFinalizer);
        cluster.kubectl("delete volumeattachments,csidrivers --all");
    }

    private void theControllerCanOnlyRemoveListedVolumesFromANode() {
        await("the policy is in force").untilAsserted(() -> assertThatThrownBy(
                () -> patchAsController("{'op':'replace','path':'/status/allocatable/cpu','value':'1'}"))
                .hasMessageContaining("may change only"));
        assertThatThrownBy(() -> patchAsController("{'op':'add','path':'/metadata/labels/a','value':'b'}"))
                .hasMessageContaining("may change only");
        assertThatThrownBy(() -> patchAsController("{'op':'remove','path':'/status/volumesAttached'}"))
                .hasMessageContaining("may change only");
        assertThatThrownBy(() -> patchAsController(removalOf("unlisted")))
                .hasMessageContaining("may only remove");
        assertThatThrownBy(
                () -> patchAsController("{'op':'add','path':'/status/volumesInUse/-','value':'" + entry("new") + "'}"))
                .hasMessageContaining("may only remove");
        patchAsController(removalOf("fenced"));
    }

    private static String removalOf(String volume) {
        return "{'op':'remove','path':'/status/volumesInUse/" + WORKLOADS.indexOf(volume) + "'}";
    }

    private void patchAsController(String operation) {
        cluster.kubectl("patch node " + LOST + " --subresource=status --type=json --dry-run=server " + CONTROLLER, "-p",
                "[" + operation.replace('\'', '"') + "]");
    }

    private void expire(List<String> workloads, Runnable meanwhile) {
        meanwhile.run();
        workloads.forEach(this::holdLeaseOnce);
        await("the leases expire, and the pods are replaced").until(() -> {
            meanwhile.run();
            return workloads.stream().allMatch(
                    name -> pod(name).filter(pod -> !LOST.equals(pod.getSpec().getNodeName())).isPresent());
        });
    }

    /** The node's clock is an hour behind, which must not make it look lost. */
    private void renewKubeletsLease() {
        Instant at = Instant.now().minusSeconds(3600);
        cluster.client().leases().inNamespace("kube-node-lease")
                .resource(new LeaseBuilder().withNewMetadata().withName(LOST)
                        .endMetadata().withNewSpec().withLeaseDurationSeconds(40)
                        .withRenewTime(at.atZone(ZoneOffset.UTC)).endSpec().build())
                .serverSideApply();
    }

    private List<String> volumesInUse() {
        return cluster.client().nodes().withName(LOST).require().getStatus().getVolumesInUse();
    }

    private static String entry(String volume) {
        return "kubernetes.io/csi/" + DRIVERS.getOrDefault(volume, DRIVER) + "^" + volume;
    }

    private void startOnTheNodeThatIsLost(Release release) {
        cluster.kubectl("cordon " + Cluster.NODE);
        registerTheNode(release);
        createWorkloadsAndVolumes(release);
        createOtherUserOfSharedVolume(release);
        attachVolumesAsTheirDriverWould();
    }

    /** Its status lists the volumes as in use, in the order of {@link #WORKLOADS}. */
    private void registerTheNode(Release release) {
        release.apply("""
                apiVersion: v1
                kind: Node
                metadata:
                  name: %s
                  labels: {kubernetes.io/arch: %s}
                  annotations: {volumes.kubernetes.io/controller-managed-attach-detach: "true"}
                """.formatted(LOST, System.getProperty("os.arch").replace("aarch64", "arm64")));
        patchStatus("{\"allocatable\":{\"cpu\":\"4\",\"memory\":\"4Gi\",\"pods\":\"9\"},\"volumesInUse\":" + WORKLOADS
                .stream().map(name -> "\"" + entry(name) + "\"").toList() + "}");
        setReady("True");
    }

    private static void createWorkloadsAndVolumes(Release release) {
        WORKLOADS.forEach(name -> release
                .apply("""
                        apiVersion: storage.k8s.io/v1
                        kind: CSIDriver
                        metadata: {name: DRIVER}
                        spec: {attachRequired: true}
                        ---
                        apiVersion: v1
                        kind: PersistentVolume
                        metadata: {name: NAME}
                        spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], SOURCE}
                        ---
                        apiVersion: v1
                        kind: PersistentVolumeClaim
                        metadata: {name: NAME}
                        spec: {volumeName: NAME, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                        ---
                        apiVersion: highlander.plexobject.io/v1
                        kind: WorkloadProcess
                        metadata: {name: NAME}
                        spec:
                          guard: {leaseDuration: 3s}
                          template:
                            spec:
                              volumes: [{name: data, persistentVolumeClaim: {claimName: NAME}}]
                              containers: [{name: main, image: 'busybox:1.36', command: [echo, NAME], volumeMounts: [{name: data, mountPath: /data}]}]
                        """
                        .replace("SOURCE", name.startsWith("vol-")
                                ? "awsElasticBlockStore: {volumeID: 'aws://zone-a/NAME'}"
                                : "csi: {driver: DRIVER, volumeHandle: NAME}")
                        .replace("DRIVER", DRIVERS.getOrDefault(name, DRIVER)).replace("NAME", name)));
    }

    private static void createOtherUserOfSharedVolume(Release release) {
        release.apply(
                """
                        apiVersion: v1
                        kind: PersistentVolume
                        metadata: {name: alias}
                        spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], csi: {driver: disk.example.com, volumeHandle: shared}}
                        ---
                        apiVersion: v1
                        kind: PersistentVolumeClaim
                        metadata: {name: alias}
                        spec: {volumeName: alias, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                        ---
                        apiVersion: v1
                        kind: Pod
                        metadata: {name: other-user}
                        spec:
                          nodeName: %s
                          volumes: [{name: data, persistentVolumeClaim: {claimName: alias}}]
                          containers: [{name: main, image: 'busybox:1.36', volumeMounts: [{name: data, mountPath: /data}]}]
                        """
                        .formatted(LOST));
    }

    private void attachVolumesAsTheirDriverWould() {
        await("pods and volumes are on that node").until(() -> {
            setReady("True");
            return WORKLOADS.stream().allMatch(name -> attachment(name, LOST).isPresent()
                    && pod(name).filter(pod -> LOST.equals(pod.getSpec().getNodeName())).isPresent());
        });
        for (String name : WORKLOADS) {
            String patch = "patch volumeattachment " + Cluster.name(attachment(name, LOST).orElseThrow())
                    + " --type=merge";
            cluster.kubectl(patch, "-p", "{\"metadata\":{\"finalizers\":[\"" + FINALIZER + "\"]}}");
            cluster.kubectl(patch + " --subresource=status", "-p", "{\"status\":{\"attached\":true}}");
        }
        await("they are attached").until(
                () -> cluster.client().nodes().withName(LOST).require().getStatus().getVolumesAttached()
                        .size() == WORKLOADS.size());
    }

    /** Plays an agent on the lost node that acquires the lease and never renews it. */
    private void holdLeaseOnce(String name) {
        cluster.kubectl("patch lease guard.process." + name + " --type=merge -n " + NAMESPACE, "-p", """
                {"spec": {"holderIdentity": "%s-pod", "leaseDurationSeconds": 3},
                 "metadata": {"annotations": {"@released": null, "@claim": "test", "@node": "%s", "@pod-uid": "%s"}}}"""
                .replace("@", "guard.highlander.plexobject.io/")
                .formatted(name, LOST, pod(name).orElseThrow().getMetadata().getUid()));
    }

    /** Also renews the node's heartbeat, which only has to differ from the last. */
    private void setReady(String status) {
        patchStatus("{\"conditions\":[{\"type\":\"Ready\",\"status\":\"%s\",\"lastHeartbeatTime\":\"%s\"}]}".formatted(
                status, cluster.kubectl("get lease -n kube-node-lease -o jsonpath={.spec.renewTime} " + Cluster.NODE)));
    }

    private void patchStatus(String status) {
        cluster.kubectl("patch node " + LOST + " --subresource=status --type=merge", "-p",
                "{\"status\":" + status + "}");
    }

    private void removeFinalizer(VolumeAttachment attachment) {
        cluster.kubectl("patch volumeattachment " + Cluster.name(attachment) + " --type=merge", "-p",
                "{\"metadata\":{\"finalizers\":null}}");
    }

    private boolean isDetaching(String volume) {
        return attachment(volume, LOST).orElseThrow().isMarkedForDeletion();
    }

    private Optional<VolumeAttachment> attachment(String volume, String node) {
        return cluster.client().resources(VolumeAttachment.class).list().getItems().stream()
                .filter(found -> found.getSpec().getNodeName().equals(node)
                        && volume.equals(
                                found.getSpec().getSource().getPersistentVolumeName().replace("alias", "shared")))
                .findFirst();
    }

    private Optional<Pod> pod(String workload) {
        return Optional.ofNullable(cluster.client().pods().inNamespace(NAMESPACE).withName(workload + "-pod").get());
    }
}
