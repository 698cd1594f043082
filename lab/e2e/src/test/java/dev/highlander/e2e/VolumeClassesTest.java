package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static dev.highlander.e2e.DiskCluster.FAULTY_NODE;
import static dev.highlander.e2e.DiskCluster.SAFE_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.Mode;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** One node is lost under a writer on every class of volume and mode of the driver, each beside an unguarded twin. The chart has no storage value. */
@ExtendWith(EndToEnd.class)
@Tag(EndToEnd.NODES)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class VolumeClassesTest {
    /** One default lease and ten seconds. */
    private static final Duration BEHIND_TWIN = Duration.ofSeconds(25);
    private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";

    private final InstantSource clock = InstantSource.system();
    private final Cluster cluster;
    private final TestNamespace namespace;
    private final DiskCluster disks;
    private final Release release;
    private final List<Pair> all = new ArrayList<>();

    private record Pair(DiskWriter guarded, DiskWriter twin) {}

    VolumeClassesTest(Cluster cluster) {
        this.cluster = cluster;
        namespace = new TestNamespace(cluster, "classes");
        release = Release.install(cluster, namespace.name(), Database.Version.CURRENT.values());
        disks = new DiskCluster(cluster);
    }

    @AfterEach
    void remove() throws IOException {
        try (namespace; Closeable _ = release::uninstall; disks) {
            cluster.kubectl("delete --ignore-not-found clusterrolebinding " + namespace.name() + "-doctor");
        }
    }

    @Test
    void aPodLeavesALostNodeOnlyIfItsVolumeIsFencedOrAccepted() {
        Pair accepted = pair("accepted", Mode.NO_ATTACH);
        Pair restored = pair("restored", Mode.FENCING);
        Pair shared = pair("shared-a", Mode.FENCING);
        Pair sharing = new Pair(shared.guarded.onSameClaim("shared-b"), shared.twin.onSameClaim("shared-b-twin"));
        all.add(sharing);
        Pair hanging = pair("hanging", Mode.HANGING);
        List<Pair> moving = List.of(pair("exclusive", Mode.FENCING), accepted, restored, shared, sharing);
        List<Pair> unfenced = Stream.of(Mode.NO_ATTACH, Mode.NO_FINALIZER, Mode.NO_FENCE)
                .map(mode -> pair(mode.label(), mode)).toList();
        disks.onlyOn(FAULTY_NODE, () -> deploy(restored.guarded));
        cluster.kubectl("annotate statefulset accepted highlander.plexobject.io/accept-late-writes=data -n "
                + namespace.name());
        writers(all).forEach(writer -> writer.awaitFirstWriteOn(DiskCluster.FAULTY_NODE));
        String doctor = doctor();
        assertThat(restored.guarded.pod().orElseThrow().getSpec().getInitContainers()).extracting(Container::getName)
                .contains("restore-wait");

        cut(moving, unfenced, hanging);
        reconnect(unfenced);
        await("the hanging detach ends with the unmount").until(() -> hanging.guarded.starts().contains(SAFE_NODE));
        powerOffAndTaint(unfenced);

        writers(all).forEach(DiskWriter::assertNoRecordLost);
        assertThat(writers(all)).filteredOn(writer -> !writer.disk().hazards().isEmpty())
                .as("writers with a second mount or another hazard").extracting(DiskWriter::name)
                .containsExactly("accepted");
        release.controllers().assertNoCrashOrDenial();
        for (Pair pair : all) {
            String otherwise = pair.equals(accepted) ? "harmless" : "exclusive";
            assertThat(doctor).contains(
                    "claim " + pair.guarded.disk().name() + " is "
                            + (unfenced.contains(pair) ? "unfenced" : otherwise));
        }
    }

    private Pair pair(String name, Mode mode) {
        all.add(new Pair(DiskWriter.onNewDisk(namespace, disks, name, mode),
                DiskWriter.onNewDisk(namespace, disks, name + "-twin", mode)));
        return all.getLast();
    }

    private void deploy(DiskWriter restored) {
        String guarded = namespace.injectWith(Release.IMAGE,
                all.stream().map(pair -> pair.guarded.manifest()).collect(Collectors.joining()));
        disks.awaitDriver();
        release.apply(guarded);
        release.apply(all.stream().map(pair -> pair.twin.manifest()).collect(Collectors.joining()));
        restorePod(restored);
        release.apply(guarded);
        await("all pods have a node").until(() -> writers(all).stream().allMatch(DiskWriter::hasNode));
    }

    /** As Velero does, creates the pod before its owner, with an unguarded init container that mounts the volume. */
    private void restorePod(DiskWriter writer) {
        Pod backup = await("the pod to back up").until(writer::pod, Optional::isPresent).orElseThrow();
        cluster.kubectl("delete statefulset " + writer.name() + " --cascade=foreground -n " + namespace.name());
        Container restore = new ContainerBuilder().withName("restore-wait").withImage("busybox:1.36")
                .withCommand("true").addNewVolumeMount().withName("data").withMountPath("/restores").endVolumeMount()
                .build();
        cluster.client().resource(new PodBuilder().withNewMetadata().withName(Cluster.name(backup))
                .withNamespace(namespace.name()).withLabels(backup.getMetadata().getLabels())
                .withAnnotations(backup.getMetadata().getAnnotations()).endMetadata().withNewSpecLike(backup.getSpec())
                .withNodeName(null).addToInitContainers(0, restore).endSpec().build()).create();
    }

    private String doctor() {
        try (TestNamespace user = new TestNamespace(cluster, "user")) {
            cluster.kubectl(
                    "create clusterrolebinding %s-doctor --clusterrole=cluster-admin --serviceaccount=%s:default"
                            .formatted(namespace.name(), user.name()));
            CommandPod doctor = CommandPod.start(user, "doctor", "doctor --failover");
            doctor.awaitExit();
            return doctor.output();
        }
    }

    private void cut(List<Pair> moving, List<Pair> unfenced, Pair hanging) {
        writers(all).forEach(DiskWriter::assertNotMoved);
        disks.fault("cut");
        timeUntil("cut", moving.stream().map(Pair::guarded).toList(), writer -> writer.starts().contains(SAFE_NODE));
        System.out.println(hanging.guarded.awaitWarning("DetachPending", Mode.DETACH_ERROR));
        await("Kubernetes notices the cut").until(() -> writers(unfenced).stream().noneMatch(DiskWriter::isReady));
        for (Pair pair : unfenced) {
            String warning = pair.guarded.awaitWarning("UnfencedVolume", pair.guarded.disk().name());
            System.out.println(warning);
            assertThat(warning).contains("out-of-service", "accept-late-writes");
            pair.guarded.assertNotMoved();
        }
        all.forEach(pair -> pair.twin.assertNotMoved());
        assertThat(hanging.guarded.disk().mountsOn(SAFE_NODE)).isEmpty();
    }

    private void reconnect(List<Pair> unfenced) {
        Map<DiskWriter, Integer> before = writers(unfenced).stream()
                .collect(Collectors.toMap(writer -> writer, DiskWriter::records));
        disks.fault("reconnect");
        assertCloseToTwins("return", unfenced, writer -> writer.records() > before.getOrDefault(writer, 0));
        writers(unfenced).forEach(DiskWriter::assertNotMoved);
    }

    /** The taint declares that the node is off, so this fault is a power cut. */
    private void powerOffAndTaint(List<Pair> unfenced) {
        disks.fault("kill");
        await("Kubernetes notices the power cut")
                .until(() -> writers(unfenced).stream().noneMatch(DiskWriter::isReady));
        writers(unfenced).forEach(DiskWriter::assertNotMoved);
        cluster.kubectl("taint node " + FAULTY_NODE + " " + OUT_OF_SERVICE);
        try {
            assertCloseToTwins("taint", unfenced, writer -> writer.starts().contains(SAFE_NODE));
        } finally {
            cluster.kubectl("taint node " + FAULTY_NODE + " " + OUT_OF_SERVICE + "-");
        }
    }

    private void assertCloseToTwins(String event, List<Pair> pairs, Predicate<DiskWriter> writes) {
        Map<String, Duration> times = timeUntil(event, writers(pairs), writes);
        assertThat(pairs).allSatisfy(pair -> assertThat(times.get(pair.guarded.name()))
                .as("%s after the %s", pair.guarded.name(), event)
                .isLessThanOrEqualTo(Objects.requireNonNull(times.get(pair.twin.name())).plus(BEHIND_TWIN)));
    }

    /** Measures, by name, how long each writer takes from now until it is ready and writes. */
    private Map<String, Duration> timeUntil(String event, List<DiskWriter> writers, Predicate<DiskWriter> writes) {
        Instant began = clock.instant();
        Map<String, Duration> times = new TreeMap<>();
        await("the writers serve after the " + event).untilAsserted(() -> {
            writers.stream().filter(DiskWriter::isReady).filter(writes)
                    .forEach(writer -> times.putIfAbsent(writer.name(), Duration.between(began, clock.instant())));
            assertThat(times).containsOnlyKeys(writers.stream().map(DiskWriter::name).toList());
        });
        times.forEach((name, time) -> System.out.printf("%s serves %.1f s after the %s%n", name,
                time.toMillis() / 1000.0, event));
        return times;
    }

    private static List<DiskWriter> writers(List<Pair> pairs) {
        return pairs.stream().flatMap(pair -> Stream.of(pair.guarded, pair.twin)).toList();
    }
}
