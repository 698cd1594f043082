package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.backup.Backup;
import dev.highlander.controlplane.store.tree.EntryTree;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The released {@code up} is stopped in good order, and the working tree's starts on its data directory. */
@Tag("long")
class DataDirectoryTest {
    /** Where volumes cannot be mounted, the variable names the volume's directory. */
    private static final String CONFIG = """
            storageType: memory
            workloads:
              processes:
                - name: daemon
                  image: busybox
                  gracePeriod: 1s
                  script: {commands: ["echo started >> '@DIRECTORY@/daemon'", "exec sleep 1800"]}
                - name: done
                  image: busybox
                  script: {commands: ["echo started >> '@DIRECTORY@/done'"]}
              persistentSets:
                - name: diary
                  image: busybox
                  gracePeriod: 1s
                  persistentVolumes: [{name: data, mountPath: /var/diary, size: 1Mi}]
                  script:
                    commands:
                      - cd "${HIGHLANDER_MOUNT_DATA:-/var/diary}"
                      - echo started >> entries && cp entries '@DIRECTORY@/diary'
                      - exec sleep 1800
            """;
    /** Names no path of this machine, so that a {@link Fixture} can be opened anywhere. */
    static final String PORTABLE_CONFIG = """
            storageType: memory
            workloads:
              processes:
                - {name: daemon, image: busybox, gracePeriod: 1s, script: {commands: [exec sleep 1800]}}
                - {name: done, image: busybox, script: {commands: ["true"]}}
              cronJobs:
                - {name: leap, image: busybox, schedule: "0 0 29 2 *", timeZone: UTC, suspend: true, script: {commands: ["true"]}}
              services:
                - {name: web, image: busybox, replicas: 1, gracePeriod: 1s, script: {commands: [exec sleep 1800]}}
            """;
    static final String OBJECTS = """
            ---
            {apiVersion: v1, kind: Namespace, metadata: {name: team, labels: {owner: a}}}
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: settings, namespace: team, labels: {a: b}, annotations: {note: größe}, finalizers: [example.com/keep]}
            data: {key: value}
            binaryData: {bytes: AAEC/w==}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: team}, stringData: {user: me}}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: web, namespace: team}, spec: {ports: [{port: 80}]}}
            """;

    static List<Fixture> fixtures() throws IOException {
        return Fixture.with(Fixture.SERVER);
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void theDirectoryAndTheBackupOfAnEarlierReleaseOpen(Fixture fixture, @TempDir Path directory) throws Exception {
        fixture.unpack(Fixture.SERVER, directory);
        Cluster cluster = new Cluster(directory);
        if (fixture.minor() >= 2) {
            assertBackupOpens(cluster, directory.resolve("backup.zip"));
        }
        String authority = Files.readString(cluster.data().resolve("pki/ca.crt"));
        Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);

        try (Child up = cluster.up(Build.current()); KubernetesClient client = cluster.client()) {
            List<HasMetadata> objects = client.resourceList(Files.readString(directory.resolve("objects.expected")))
                    .items();
            assertUnchanged(objects, client);
            ConsoleClient console = new ConsoleClient(up);
            awaitPortableWorkloads(console);
            assertThat(console.json("/status").path("epoch").asLong())
                    .isEqualTo(Long.parseLong(Files.readString(directory.resolve("epoch.expected"))) + 1);
            assertThat(client.pods().inNamespace("default").withLabel("app", "done").list().getItems())
                    .as("a completed process does not run again")
                    .allMatch(pod -> Instant.parse(pod.getMetadata().getCreationTimestamp()).isBefore(start));
            assertThat(cluster.data().resolve("pki/ca.crt")).hasContent(authority);
        }
    }

    @Test
    void objectsCredentialsVolumesAndEpochsSurvive(@TempDir Path directory) throws Exception {
        Build release = Release.LATEST.build();
        Cluster cluster = new Cluster(directory);
        Files.writeString(cluster.config(), CONFIG.replace("@DIRECTORY@", directory.toString()));
        List<HasMetadata> objects;
        long epoch;
        KubernetesClient withOldCredentials;
        try (Child old = cluster.up(release)) {
            ConsoleClient console = new ConsoleClient(old);
            awaitStarts(directory, console, 1);
            epoch = console.json("/status").path("epoch").asLong();
            withOldCredentials = cluster.client();
            objects = withOldCredentials.resourceList(OBJECTS).serverSideApply();
        }
        cluster.run(release, "store", "backup", directory.resolve("backup.zip"), "--data-dir", cluster.data());
        assertBackupOpens(cluster, directory.resolve("backup.zip"));

        try (KubernetesClient client = withOldCredentials; Child up = cluster.up(Build.current())) {
            assertUnchanged(objects, client);
            ConsoleClient console = new ConsoleClient(up);
            awaitStarts(directory, console, 2);
            assertThat(console.json("/status").path("epoch").asLong()).isEqualTo(epoch + 1);
        }
    }

    static void awaitPortableWorkloads(ConsoleClient console) {
        await().atMost(Child.TIMEOUT).untilAsserted(() -> assertThat(console.workloads()).hasSize(4)
                .allSatisfy((_, status) -> assertThat(status.path("healthy").asBoolean()).as("%s", status).isTrue())
                .hasEntrySatisfying("done", done -> assertThat(done.path("phase").asText()).isEqualTo("Completed")));
    }

    private static void assertUnchanged(List<HasMetadata> objects, KubernetesClient client) {
        assertThat(objects).hasSize(4).allSatisfy(object -> assertThat(client.resource(object).get())
                .as("with its uid, resourceVersion and managedFields").isEqualTo(object));
    }

    /** Reading verifies the objects against the digest that the release wrote. */
    private static void assertBackupOpens(Cluster cluster, Path file) throws Exception {
        Backup backup = Backup.read(file);
        EntryTree objects = backup.root().tree();
        assertThat(objects.slice(0, objects.size())).extracting(entry -> entry.key().name()).contains("team",
                "settings", "login", "web");
        assertThat(backup.keys()).isNotEmpty()
                .allSatisfy((name, pem) -> assertThat(cluster.data().resolve("pki").resolve(name)).hasContent(pem));
    }

    private static void awaitStarts(Path directory, ConsoleClient console, int starts) {
        await().atMost(Child.TIMEOUT).untilAsserted(() -> {
            assertThat(directory.resolve("daemon")).hasContent("started\n".repeat(starts));
            assertThat(directory.resolve("diary")).hasContent("started\n".repeat(starts));
            assertThat(directory.resolve("done")).hasContent("started\n");
            assertThat(console.workloads()).hasSize(3)
                    .allSatisfy((_, status) -> assertThat(status.path("healthy").asBoolean()).as("%s", status).isTrue())
                    .hasEntrySatisfying("done", done -> assertThat(done.path("phase").asText()).isEqualTo("Completed"));
        });
    }
}
