package dev.highlander.app.guard.drill.storage;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.ownership.time.TimeSource.Cancellable;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Plays kubelets, a CSI driver and the drill's scripts on a test cluster. Time passes, and all take a step, whenever the drill sleeps. */
final class SimulatedStorage implements TimeSource, AutoCloseable {
    static final String OTHER_VOLUME = "kubernetes.io/csi/disk.test^other";
    private static final String SCRATCH_VOLUME = "kubernetes.io/csi/disk.test^scratch";
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    enum Detach {
        FENCES,
        DOES_NOTHING,
        HANGS
    }

    private final Map<String, String> logs = new ConcurrentHashMap<>();
    final TestCluster cluster = TestCluster.start(TestCluster.Options.defaults()
            .withNodeStreams((node, _) -> new ByteArrayInputStream(
                    logs.getOrDefault(node, "").getBytes(StandardCharsets.UTF_8))));
    final KubernetesClient client = cluster.client();
    Detach detach = Detach.FENCES;
    String reclaimPolicy = "Delete";
    String finalizers = "[external-attacher/disk-test]";
    boolean cut;
    private final StringBuilder disk = new StringBuilder();
    private Duration now = Duration.ZERO;

    SimulatedStorage() {
        for (String node : List.of("old", "new")) {
            create("{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {volumesInUse: ['%s', '%s'], conditions: [{type: Ready, status: 'True'}]}}"
                    .formatted(node, OTHER_VOLUME, SCRATCH_VOLUME));
        }
        create("{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: old, namespace: kube-node-lease}, spec: {leaseDurationSeconds: 40}}");
        create("{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: disk.test}");
    }

    @Override
    public long nanos() {
        return now.toNanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        now = now.plus(delay);
        step();
        action.run();
        return () -> {};
    }

    List<String> volumesInUse() {
        return client.nodes().withName("old").require().getStatus().getVolumesInUse();
    }

    void createVolume(String name) {
        create("{apiVersion: v1, kind: PersistentVolume, metadata: {name: %1$s}, spec: {storageClassName: fast, persistentVolumeReclaimPolicy: %2$s, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], csi: {driver: disk.test, volumeHandle: %1$s}}}"
                .formatted(name, reclaimPolicy));
    }

    @Override
    public void close() {
        cluster.close();
    }

    private void step() {
        long second = now.toSeconds();
        if (second == 1) {
            provision();
        }
        if (!cut) {
            client.leases().inNamespace(Heartbeat.NAMESPACE).withName("old").patch(MERGE,
                    "{\"spec\": {\"leaseTransitions\": " + second + "}}");
        }
        List<Pod> pods = client.pods().inNamespace("default").list().getItems();
        boolean detached = detach != Detach.HANGS && !volumesInUse().contains(SCRATCH_VOLUME)
                && pods.stream().noneMatch(pod -> is(pod, "writer"));
        if (detached && detach == Detach.FENCES) {
            logs.merge("old", "failed %1$s %1$s Input/output error\n".formatted(second), String::concat);
        } else {
            disk.append(' ').append(second);
            logs.merge("old", "ok %1$s %1$s \n".formatted(second), String::concat);
        }
        if (detached) {
            logs.merge("new", "records" + disk + "\n", String::concat);
        }
        pods.stream().filter(pod -> pod.getSpec().getNodeName() == null && (detached || !is(pod, "successor")))
                .forEach(this::start);
    }

    private void provision() {
        createVolume("scratch");
        client.persistentVolumeClaims().inNamespace("default").resources()
                .forEach(claim -> claim.patch(MERGE, "{\"spec\": {\"volumeName\": \"scratch\"}}"));
        create("{apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: scratch, finalizers: %s}, spec: {attacher: disk.test, nodeName: old, source: {persistentVolumeName: scratch}}}"
                .formatted(finalizers));
        client.resources(VolumeAttachment.class).withName("scratch").subresource("status").patch(MERGE,
                "{\"status\": {\"attached\": true}}");
        if (detach == Detach.HANGS) {
            client.resources(VolumeAttachment.class).withName("scratch").subresource("status").patch(MERGE,
                    "{\"status\": {\"attached\": true, \"detachError\": {\"message\": \"server is locked\"}}}");
        }
    }

    private void start(Pod pod) {
        String name = pod.getMetadata().getName();
        client.raw("/api/v1/namespaces/default/pods/" + name + "/binding", "POST", """
                {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "%s"}, "target": {"name": "%s"}}"""
                .formatted(name, is(pod, "writer") || is(pod, "observer") ? "old" : "new"));
        client.resource(pod).subresource("status").patch(MERGE, """
                {"status": {"phase": "Running", "containerStatuses": [{"name": "main", "state": {"running": {}}}]}}""");
    }

    private static boolean is(Pod pod, String role) {
        return pod.getMetadata().getName().endsWith(role);
    }

    private void create(String object) {
        client.resource("---\n" + object).create();
    }
}
