package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static dev.highlander.e2e.DiskCluster.FAULTY_NODE;
import static dev.highlander.e2e.DiskCluster.SAFE_NODE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.e2e.csi.Disk;
import dev.highlander.e2e.csi.Mode;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** PostgreSQL as a StatefulSet of one pod on a disk of the tests' CSI driver, and a client that commits through its Service all the time. */
final class Database implements AutoCloseable {
    private static final Path MANIFEST = Path.of("lab/e2e/src/test/resources/postgres-chart.yaml");

    private final InstantSource clock = InstantSource.system();
    private final Cluster cluster;
    private final Optional<Version> guard;
    private final String accessMode;
    private final TestNamespace namespace;
    private final Changes<Pod> pods;
    private final Changes<Lease> leases;
    private final DiskCluster disks;
    private final Disk disk;
    private final Optional<CompletableFuture<Release>> release;
    private @Nullable CommitClient client;
    /** The default of {@code inject}. */
    private Duration lease = Duration.ofSeconds(15);

    /** The chart of a controller, the tag of its image, which also supplies {@code inject} and the agent, and its node. */
    record Version(String chart, String tag, String node, boolean listsDriver) {
        static final Version CURRENT = new Version(Release.CHART, Release.TAG);
        /** A holder that still runs is stopped only for a listed driver. */
        static final Version LISTING_DRIVER = new Version(Release.CHART, Release.TAG, SAFE_NODE, true);

        /** Only an earlier release needs the driver listed. */
        Version(String chart, String tag, String node) {
            this(chart, tag, node, !tag.equals(Release.TAG));
        }

        Version(String chart, String tag) {
            this(chart, tag, SAFE_NODE);
        }

        /** One controller, on the node that no fault hits, even while that is cordoned. */
        String values() {
            return """
                    replicaCount: 1
                    image: {tag: %s}
                    nodeSelector: {kubernetes.io/hostname: %s}
                    tolerations: [{key: node.kubernetes.io/unschedulable, operator: Exists}]
                    """.formatted(tag, node)
                    + (listsDriver ? "guard: {fencingDrivers: [" + Mode.FENCING.driver() + "]}" : "");
        }
    }

    /** Starts the driver, and begins to install a controller of that version if {@code ownController} is set. */
    private Database(Cluster cluster, Optional<Version> guard, String accessMode, String faultyNode,
            boolean ownController) {
        this.cluster = cluster;
        this.guard = guard;
        this.accessMode = accessMode;
        namespace = new TestNamespace(cluster, "database");
        pods = new Changes<>(cluster.client().pods().inNamespace(namespace.name()).withLabel("app", "postgres"), clock);
        leases = new Changes<>(
                cluster.client().leases().inNamespace(namespace.name()).withName("guard.statefulset.postgres"),
                clock);
        disks = new DiskCluster(cluster, faultyNode);
        disk = disks.createDisk(namespace.name(), Mode.FENCING, accessMode);
        String name = namespace.name();
        release = guard.filter(_ -> ownController).map(version -> CompletableFuture.supplyAsync(
                () -> Release.install(cluster, version.chart, name, version.values()),
                task -> Thread.ofPlatform().name("install-" + name).start(task)));
    }

    static Database plain(Cluster cluster) {
        return new Database(cluster, Optional.empty(), "ReadWriteOnce", FAULTY_NODE, false);
    }

    static Database guarded(Cluster cluster) {
        return guarded(cluster, Version.CURRENT, "ReadWriteOnce");
    }

    static Database guarded(Cluster cluster, Version version, String accessMode) {
        return new Database(cluster, Optional.of(version), accessMode, FAULTY_NODE, true);
    }

    /** Guarded by the label, in a cluster whose controllers serve all namespaces. */
    static Database labelledOn(Cluster cluster, String faultyNode) {
        return new Database(cluster, Optional.of(Version.CURRENT), "ReadWriteOnce", faultyNode, false);
    }

    /** Call it before the start. */
    Database withLease(Duration duration) {
        lease = duration;
        return this;
    }

    /** Starts it on the faulty node, and waits until the client commits. */
    void start() {
        disks.onlyOn(disks.faultyNode(), () -> deploy(""));
        awaitCommits();
    }

    /** Applies its manifest and further YAML documents, which are injected if it is guarded, and waits only until the pod has a node. */
    void deploy(String others) {
        TwinProgram.POSTGRES.load(cluster);
        String manifest = guard.map(version -> guarded(version, others)).orElseGet(() -> manifest("") + others);
        disks.awaitDriver();
        cluster.apply(namespace.name(), manifest);
        await("PostgreSQL's pod has a node").ignoreExceptions().until(() -> node() != null);
        client = new CommitClient(cluster.client().services().inNamespace(namespace.name()).withName("postgres")
                .require().getSpec().getClusterIP(), clock);
    }

    /** Waits until the controller leads, and twenty more commits are acknowledged. */
    void awaitCommits() {
        release.ifPresent(CompletableFuture::join);
        int before = client().commits().size();
        await("commits").untilAsserted(() -> assertThat(client().commits().size())
                .as("commits; last error: %s", client().lastError()).isGreaterThan(before + 20));
    }

    DiskCluster disks() {
        return disks;
    }

    Disk disk() {
        return disk;
    }

    TestNamespace namespace() {
        return namespace;
    }

    Controllers controllers() {
        return release.orElseThrow().join().controllers();
    }

    /** The times without a commit that were longer than a limit, each by the commit before it. */
    Map<Instant, Duration> gapsOver(Duration limit) {
        Map<Instant, Duration> gaps = new TreeMap<>();
        client().commits().stream().map(CommitClient.Commit::acknowledged).gather(Gatherers.windowSliding(2))
                .forEach(pair -> gaps.put(pair.getFirst(), Duration.between(pair.getFirst(), pair.getLast())));
        gaps.values().removeIf(gap -> gap.compareTo(limit) <= 0);
        return gaps;
    }

    String node() {
        return pod().getSpec().getNodeName();
    }

    /** An outage that begins now, with what the caller does next. */
    Outage beginOutage(String name) {
        String uid = pod().getMetadata().getUid();
        return new Outage(name, clock.instant(), uid, pods, leases, disk, client(), lease);
    }

    /** Begins an outage with {@code scripts/kubernetes VERB} for the faulty node, where the pod must be. */
    Outage fault(String name, String verb) {
        assertThat(node()).isEqualTo(disks.faultyNode());
        Outage outage = beginOutage(name);
        disks.fault(verb);
        return outage;
    }

    /** Deletes the pod gracefully, without waiting. */
    Outage deletePod(String name) {
        Outage outage = beginOutage(name);
        cluster.client().resource(pod()).delete();
        return outage;
    }

    /** Drains the pod, and no other, from its node, and waits until it serves from the other node. */
    void drain(String name) {
        await("no marker keeps the pod off the other node")
                .until(() -> cluster.pods(namespace.name(), "highlander.plexobject.io/stale-mount").isEmpty());
        String from = node();
        disks.onlyOn(DiskCluster.otherThan(from), () -> {
            Outage outage = beginOutage(name);
            cluster.kubectl(
                    "drain " + from + " --delete-emptydir-data --timeout=2m --pod-selector=" + DiskCluster.LABEL);
            outage.awaitEnd();
        });
        assertThat(node()).isNotEqualTo(from);
    }

    /** Once all faults have ended: nothing is left on the other node, no acknowledged commit is lost, and there never were two writers. */
    void assertIntact() throws SQLException {
        disks.awaitOnlyOn(disk, node());
        awaitCommits();
        assertThat(client().lost()).as("acknowledged commits that are lost").isEmpty();
        assertThat(client().commits()).extracting(CommitClient.Commit::serverStart)
                .as("the servers that acknowledged commits").isSorted();
        assertThat(disk.hazards()).isEmpty();
        System.out.printf("%d acknowledged commits, none lost%n", client().commits().size());
    }

    @Override
    public void close() throws IOException {
        try (namespace; pods; leases; Closeable _ = this::uninstall; disks) {
            if (client != null) {
                client.close();
            }
            Files.write(Path.of(System.getProperty("e2e.logs"), namespace.name() + "-disk.txt"),
                    disk.events().stream().map(Object::toString).toList());
        }
    }

    private void uninstall() {
        release.map(CompletableFuture::join).ifPresent(Release::uninstall);
    }

    private Pod pod() {
        return cluster.client().pods().inNamespace(namespace.name()).withName("postgres-0").require();
    }

    private CommitClient client() {
        return Objects.requireNonNull(client, "the database is not deployed");
    }

    private String guarded(Version version, String others) {
        boolean labelled = release.isEmpty();
        String injected = namespace.injectWith("k8-highlander:" + version.tag, (labelled ? "" : manifest("")) + others,
                "--lease-duration", lease.toSeconds() + "s");
        return labelled ? injected + "\n---\n" + manifest("highlander.plexobject.io/guard: 'true'") : injected;
    }

    private String manifest(String podLabel) {
        try {
            return Files.readString(MANIFEST).replace("${label}", DiskCluster.LABEL)
                    .replace("# ${podLabel}", podLabel)
                    .replace("${image}", TwinProgram.POSTGRES.image())
                    .replace("${bin}", TwinProgram.postgres().resolve("bin").toString())
                    .replace("${storageClass}", disk.name()).replace("${accessMode}", accessMode);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
