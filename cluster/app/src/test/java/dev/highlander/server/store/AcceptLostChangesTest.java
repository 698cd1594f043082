package dev.highlander.server.store;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Range;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.View;
import dev.highlander.controlplane.store.postgres.PostgresStore;
import dev.highlander.controlplane.store.timeline.Root;
import dev.highlander.server.up.ChildUp;
import dev.highlander.testsupport.server.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real {@code up} whose database is restored from a backup while it is down. */
@Tag("long")
class AcceptLostChangesTest {
    private final PostgresServer postgres = PostgresServer.shared();
    private final String database = postgres.emptyDatabase();
    private final String url = "postgres://postgres@127.0.0.1:" + postgres.port() + "/" + database;
    private final Path folder;
    private final Path runs;
    private int starts;

    AcceptLostChangesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        runs = Files.createFile(folder.resolve("runs"));
        // Under Allow, the recent times that the database has forgotten would all run again.
        Files.writeString(folder.resolve("config.yaml"),
                """
                        storageType: memory
                        workloads:
                          cronJobs:
                            - {name: billing, schedule: '@every 2s', concurrencyPolicy: Allow, command: [sh, -c, 'echo $HIGHLANDER_SCHEDULED_TIME >> %s']}
                        """
                        .formatted(runs));
    }

    @Test
    void upStartsOnlyWithTheOptionAndThenRepeatsNoTime() throws Exception {
        String backup;
        try (ChildUp up = start().awaitAnnounced()) {
            awaitMoreRuns(up, 1);
            backup = postgres.query(database, "select max(revision) from highlander_log").getFirst();
            awaitMoreRuns(up, 2);
            assertThatAllOfTheJobsObjectsCountAsProgress();
        }
        postgres.execute(database, "delete from highlander_log where revision > " + backup);

        try (ChildUp refused = start()) {
            assertThat(refused.awaitExit()).isNotZero();
            assertThat(refused.said()).contains("--accept-lost-changes");
        }
        try (ChildUp up = start("--accept-lost-changes").awaitAnnounced()) {
            awaitMoreRuns(up, 2);
            assertThat(up.said()).contains("highlander run default/billing --from");
        }
        assertThat(Files.readAllLines(runs)).doesNotHaveDuplicates();
    }

    /** A server that remembers them must write them back to a database that has nothing but their namespace. */
    private void assertThatAllOfTheJobsObjectsCountAsProgress() {
        try (Store store = PostgresStore.open(SharedStoreOptions.builder("--store", url, null, Map.of()).build(),
                StoreOptions.defaults())) {
            View real = store.latest();
            Key namespace = new Key("namespaces", "", "default");
            Root empty = Root.EMPTY.after(Root.EMPTY.event(namespace, requireNonNull(real.get(namespace)).document()));
            List<Key> ofTheJob = new ArrayList<>();
            for (String collection : List.of("cronjobs.batch", "configmaps", WorkloadProgress.JOBS,
                    WorkloadProgress.PODS, WorkloadProgress.RECORDS, WorkloadProgress.LEASES)) {
                real.range(Range.collection(collection)).forEach(entry -> ofTheJob.add(entry.key()));
            }
            ofTheJob.removeIf(key -> !key.name().contains("billing"));

            assertThat(ofTheJob).map(Key::collection).contains(WorkloadProgress.JOBS, WorkloadProgress.PODS,
                    WorkloadProgress.RECORDS);
            assertThat(WorkloadProgress.of(empty, real).repair(true, new UnfinishedWork(Instant.EPOCH, Root.EMPTY)))
                    .map(Change::key)
                    .containsAll(ofTheJob);
        }
    }

    private ChildUp start(String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--store", url, "--config",
                folder.resolve("config.yaml").toString(), "--data-dir", folder.resolve("data").toString()));
        arguments.addAll(List.of(more));
        return ChildUp.start(folder.resolve("output-" + ++starts), Map.of(), List.of(),
                arguments.toArray(String[]::new));
    }

    private void awaitMoreRuns(ChildUp up, int more) throws IOException {
        int expected = Files.readAllLines(runs).size() + more;
        await().atMost(ChildUp.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(Files.readAllLines(runs)).as(up::said).hasSizeGreaterThanOrEqualTo(expected));
    }
}
