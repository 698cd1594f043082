package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.Disk;
import dev.highlander.e2e.csi.Mode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A BusyBox pod of a StatefulSet that syncs a record to a disk every second. It logs each acknowledged record outside Kubernetes. */
final class DiskWriter {
    private final TestNamespace namespace;
    private final String name;
    private final String podName;
    private final Disk disk;
    private final Path logs;
    private String firstNode = "";
    private String firstUid = "";

    /** Each instance continues from the record that it finds on the disk. */
    private record Write(String instance, String node, long number) {}

    private DiskWriter(TestNamespace namespace, String name, int ordinal, Disk disk, Path logs) {
        this.namespace = namespace;
        this.name = name;
        this.podName = name + "-" + ordinal;
        this.disk = disk;
        this.logs = logs;
    }

    /** Creates the disk and its claim. The caller applies the {@link #manifest}. */
    static DiskWriter onNewDisk(TestNamespace namespace, DiskCluster disks, String name, Mode mode) {
        Disk disk = disks.createDisk(namespace.name() + "-" + name, mode, "ReadWriteOnce");
        createClaim(namespace, disk.name(), disk);
        return new DiskWriter(namespace, name, 0, disk, namespace.cluster().newDirectory("writer-"));
    }

    /** The ordinals of one StatefulSet, each with a fencing disk and its claim. The caller applies the {@link #setManifest} of any of them. */
    static List<DiskWriter> setOnNewDisks(TestNamespace namespace, DiskCluster disks, String name, int replicas) {
        Path logs = namespace.cluster().newDirectory("writer-");
        List<DiskWriter> ordinals = new ArrayList<>();
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            Disk disk = disks.createDisk(namespace.name() + "-" + name + "-" + ordinal, Mode.FENCING, "ReadWriteOnce");
            createClaim(namespace, "data-" + name + "-" + ordinal, disk);
            ordinals.add(new DiskWriter(namespace, name, ordinal, disk, logs));
        }
        return ordinals;
    }

    DiskWriter onSameClaim(String otherName) {
        return new DiskWriter(namespace, otherName, 0, disk, logs);
    }

    String name() {
        return name;
    }

    Disk disk() {
        return disk;
    }

    String manifest() {
        return statefulSet("", ", {name: data, persistentVolumeClaim: {claimName: " + disk.name() + "}}");
    }

    String setManifest(int replicas, boolean labelled) {
        return statefulSet(labelled ? ", highlander.plexobject.io/guard: 'true'" : "", "")
                + """
                        replicas: %s
                        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}}]
                        """
                        .formatted(replicas).indent(2);
    }

    private String statefulSet(String moreLabels, String moreVolumes) {
        return """
                ---
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s, labels: {%2$s: "true"}}
                spec:
                  serviceName: %1$s
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s, %2$s: "true"%5$s}}
                    spec:
                      terminationGracePeriodSeconds: 1
                      volumes: [{name: logs, hostPath: {path: %4$s}}%3$s]
                      containers:
                        - name: main
                          image: busybox:1.36
                          env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
                          volumeMounts: [{name: data, mountPath: /data}, {name: logs, mountPath: /logs}]
                          command:
                            - sh
                            - -ec
                            - |
                              cd /data
                              read -r instance </proc/sys/kernel/random/uuid
                              [ ! -s %1$s ] || read -r record <%1$s
                              while :; do
                                record=$((record + 1))
                                echo $record | dd of=%1$s conv=notrunc,fsync status=none
                                echo $instance $NODE $record >>/logs/$HOSTNAME
                                sleep 1
                              done
                """
                .formatted(name, DiskCluster.LABEL, moreVolumes, logs, moreLabels);
    }

    Optional<Pod> pod() {
        return namespace.pods(name).stream().filter(pod -> Cluster.name(pod).equals(podName)).findFirst();
    }

    boolean hasNode() {
        return pod().map(pod -> pod.getSpec().getNodeName()).isPresent();
    }

    boolean isReady() {
        return pod().filter(Readiness::isPodReady).isPresent();
    }

    /** Waits until it runs on this node, and remembers that pod. */
    void awaitFirstWriteOn(String node) {
        await("the first write of " + podName).until(() -> isReady() && starts().contains(node));
        firstNode = node;
        firstUid = pod().orElseThrow().getMetadata().getUid();
    }

    /** The node of each instance that has written, in order. */
    List<String> starts() {
        Map<String, String> nodes = new LinkedHashMap<>();
        writes().forEach(write -> nodes.put(write.instance, write.node));
        return List.copyOf(nodes.values());
    }

    int records() {
        return writes().size();
    }

    /** Returns the Warning event of the pod or its StatefulSet that has this reason and text. */
    String awaitWarning(String reason, String text) {
        return await("the warning " + reason + " of " + name).until(() -> namespace.warnings().stream()
                .filter(line -> line.matches("(?s)" + name + "(-0)? " + reason + ": .*") && line.contains(text))
                .findFirst(), Optional::isPresent).orElseThrow();
    }

    void assertNotMoved() {
        assertThat(pod()).as("the pod of " + name).hasValueSatisfying(pod -> {
            assertThat(pod.getMetadata().getUid()).isEqualTo(firstUid);
            assertThat(pod.getMetadata().getDeletionTimestamp()).isNull();
        });
        assertThat(disk.events()).as("operations on the disk of " + name).extracting(Disk.Event::node)
                .containsOnly(firstNode);
    }

    /** A lost record or a second writer would repeat a number. */
    void assertNoRecordLost() {
        assertThat(writes()).as("the records of " + name).extracting(Write::number).isSorted().doesNotHaveDuplicates();
    }

    private static void createClaim(TestNamespace namespace, String claim, Disk disk) {
        namespace.cluster().client().resource("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: %s, namespace: %s}
                spec: {storageClassName: %s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}
                """.formatted(claim, namespace.name(), disk.name())).create();
    }

    private List<Write> writes() {
        Path file = logs.resolve(podName);
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            return lines.stream().map(line -> line.split(" ", -1)).filter(words -> words.length == 3)
                    .map(words -> new Write(words[0], words[1], Long.parseLong(words[2]))).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
