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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A StatefulSet of one BusyBox pod that syncs a record to a disk every second. It logs each acknowledged record outside Kubernetes. */
final class DiskWriter {
    private final TestNamespace namespace;
    private final String name;
    private final Disk disk;
    private final String firstNode;
    private final Path logs;
    private String firstUid = "";

    /** Each instance continues from the record that it finds on the disk. */
    private record Write(String instance, String node, long number) {}

    private DiskWriter(TestNamespace namespace, String name, Disk disk, String firstNode) {
        this.firstNode = firstNode;
        this.namespace = namespace;
        this.name = name;
        this.disk = disk;
        logs = namespace.cluster().newDirectory("writer-");
    }

    /** Creates the disk and its claim. The caller applies the {@link #manifest}. */
    static DiskWriter onNewDisk(TestNamespace namespace, DiskCluster disks, String name, Mode mode) {
        Disk disk = disks.createDisk(namespace.name() + "-" + name, mode, "ReadWriteOnce");
        namespace.cluster().client().resource("""
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: %1$s, namespace: %2$s}
                spec: {storageClassName: %1$s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}
                """.formatted(disk.name(), namespace.name())).create();
        return new DiskWriter(namespace, name, disk, disks.faultyNode());
    }

    DiskWriter onSameClaim(String otherName) {
        return new DiskWriter(namespace, otherName, disk, firstNode);
    }

    String name() {
        return name;
    }

    Disk disk() {
        return disk;
    }

    String manifest() {
        return """
                ---
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s, labels: {%2$s: "true"}}
                spec:
                  serviceName: %1$s
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s, %2$s: "true"}}
                    spec:
                      terminationGracePeriodSeconds: 1
                      volumes: [{name: data, persistentVolumeClaim: {claimName: %3$s}}, {name: logs, hostPath: {path: %4$s}}]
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
                                echo $instance $NODE $record >>/logs/writes
                                sleep 1
                              done
                """
                .formatted(name, DiskCluster.LABEL, disk.name(), logs);
    }

    Optional<Pod> pod() {
        return namespace.pods(name).stream().findFirst();
    }

    boolean hasNode() {
        return pod().map(pod -> pod.getSpec().getNodeName()).isPresent();
    }

    boolean isReady() {
        return pod().filter(Readiness::isPodReady).isPresent();
    }

    /** Waits until it runs on the faulty node, and remembers that pod. */
    void awaitFirstWrite() {
        await("the first write of " + name).until(() -> isReady() && starts().contains(firstNode));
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

    private List<Write> writes() {
        Path file = logs.resolve("writes");
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            return lines.stream().map(line -> line.split(" ", -1)).filter(words -> words.length == 3)
                    .map(words -> new Write(words[0], words[1], Long.parseLong(words[2]))).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
