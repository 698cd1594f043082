package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.server.up.RunningWorld.Printed;
import dev.highlander.testsupport.attempts.AttemptTable;
import dev.highlander.testsupport.attempts.AttemptTable.Ending;
import dev.highlander.testsupport.attempts.AttemptTable.Kind;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every outcome of a real program on {@code up}, as the status, the CLI, the metrics and the alerts report it. */
@Timeout(900)
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // filled before all tests
class AttemptsTest {
    /** The crash loops run alongside the other tests, because their backoff takes minutes. */
    private static final String CONFIG = """
            workloads:
              processes:
                - {name: loop-process, image: none, command: ['false'], maxRestarts: -1}
                - {name: loop-in-place, image: none, command: ['false'], restartPolicy: OnFailure}
                - {name: failed-once, image: none, command: ['false'], maxRestarts: 0}
              services: [{name: loop-service, image: none, command: ['false']}]
              persistentSets: [{name: loop-set, image: none, command: ['false'], persistentVolumes: [{name: data, mountPath: /var/data, size: 1Mi}]}]
              cronJobs:
                - {name: loop-cron, image: none, command: ['false'], schedule: '@every 10s', backoffLimit: 0}
                - {name: forgotten, image: none, command: ['true'], schedule: '* * * * *', suspend: true}
                - name: backup
                  image: none
                  schedule: '@every 24h'
                  backoffLimit: 0
                  successfulJobsHistoryLimit: 0
                  failedJobsHistoryLimit: 0
                  parameters: {NOTE: ''}
                  script: {strict: true, commands: ['cat FOLDER/dump && echo packed', 'echo "pruned$NOTE"']}
            """;

    private Path folder;
    private RunningWorld world;
    private ScrapedSeries series;
    private AttemptTable table;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException, InterruptedException {
        folder = directory;
        world = RunningWorld.start(folder, CONFIG.replace("FOLDER", folder.toString()));
        await().atMost(ChildUp.TIMEOUT).until(() -> world.workload("backup").path("details").has("nextScheduleTime"));
        series = new ScrapedSeries(() -> page("/metrics"));
        table = new OnUp();
    }

    @AfterAll
    void stop() {
        series.close();
        world.close();
    }

    @TestFactory
    @Order(1)
    Stream<DynamicNode> everyKindEndsInEveryWay() {
        return rows(false, EnumSet.allOf(Kind.class), everyEnding());
    }

    @TestFactory
    @Order(1)
    Stream<DynamicNode> aGuardAddsNoStart() {
        return rows(true, EnumSet.of(Kind.Process, Kind.CronJob), EnumSet.of(Ending.EXIT_CODE, Ending.RETRIES));
    }

    /** Each guarded pod starts a JVM. */
    @TestFactory
    @Order(1)
    @Tag("long")
    Stream<DynamicNode> everyKindEndsInEveryWayWithAGuard() {
        return rows(true, EnumSet.allOf(Kind.class), everyEnding());
    }

    @Test
    @Order(2)
    void runWaitsForTheResultAndTheHistoryOutlivesTheJobs() throws IOException {
        Printed failed = world.cli("run", "backup", "--wait");
        assertThat(failed.code()).isOne();
        assertThat(failed.out()).containsOnlyOnce("No such file").doesNotContain("pruned");
        assertThat(failed.err()).endsWith("Failed: main exited with code 1\n");
        await().atMost(ChildUp.TIMEOUT)
                .until(() -> world.cli("workloads", "backup").out().contains("main exited with code 1"));

        Files.writeString(folder.resolve("dump"), "rows\n");
        assertThat(world.cli("run", "forgotten", "--set", "NOTE=a").err()).contains("has no parameter `NOTE`");
        Printed succeeded = world.cli("run", "backup", "--wait", "--set", "NOTE= a=$(HOME) $$ &");
        assertThat(succeeded.code()).isZero();
        assertThat(succeeded.out()).isEqualTo("rows\npacked\npruned a=$(HOME) $$ &\n");

        await().atMost(ChildUp.TIMEOUT)
                .until(() -> world.kubectl().pods().withLabel("app", "backup").list().getItems().isEmpty());
        assertThat(world.cli("runs", "backup").out()).containsSubsequence("ATTEMPTS", "Succeeded",
                "NOTE= a=$(HOME) $$ &",
                "Failed",
                "main exited with code 1");
        assertThat(world.cli("logs", "backup").out()).isEqualTo(succeeded.out());
        assertThat(
                world.cli("logs", "backup", "--run",
                        world.cli("runs", "backup", "-o", "name").out().lines().toList().getLast()).out())
                .isEqualTo(failed.out());
        assertThat(world.cli("logs", "backup", "--run", "other").err()).contains("has no run other");
        assertThat(world.cli("stop", "backup").err()).contains("has no active run");
        assertThat(world.cli("runs").out()).startsWith("JOB").contains("default/backup", "Succeeded", "Failed");
        assertThat(world.cli("runs", "backup", "--since", "7d", "--result", "failed").out()).contains("Failed")
                .doesNotContain("Succeeded");
        assertThat(world.cli("runs", "--until", "2020-01-01 06:00").err()).contains("no such runs");
        assertThat(world.cli("runs", "loop-service").err()).contains("only declared cron jobs");
        assertThat(page("/metrics")).contains("cronjob_last_success_timestamp_seconds{name=\"backup\"",
                "cronjob_next_run_timestamp_seconds{name=\"backup\"",
                "cronjob_runs_total{name=\"backup\",namespace=\"default\",result=\"Failed\"} 1.0",
                "cronjob_run_duration_seconds_count{name=\"backup\",namespace=\"default\",result=\"Succeeded\"} 1");
    }

    @Test
    @Order(3)
    void theAlertsFireOnTheControllersOwnSeries() throws Exception {
        List<String> loops = List.of("loop-process", "loop-in-place", "loop-service", "loop-set", "loop-cron");
        await().atMost(Duration.ofMinutes(8))
                .until(() -> loops.stream().allMatch(name -> series.increase("process-failed\",name=\"" + name) >= 3));

        series.assertFiring(folder, "HighlanderWorkloadCrashing", "loop-.*|failed-once|backup", Duration.ZERO, loops);
        series.assertFiring(folder, "HighlanderCronJobOverdue", ".*", Duration.ofHours(1), List.of());
        series.assertFiring(folder, "HighlanderCronJobOverdue", ".*", Duration.ofHours(3),
                List.of("loop-cron", "forgotten"));
    }

    private static Set<Ending> everyEnding() {
        // Without a memory controller, nothing would stop that program.
        return Files.isWritable(Path.of("/sys/fs/cgroup/memory"))
                ? EnumSet.allOf(Ending.class)
                : EnumSet.complementOf(EnumSet.of(Ending.MEMORY));
    }

    private Stream<DynamicNode> rows(boolean guarded, Set<Kind> kinds, Set<Ending> endings) {
        return kinds.stream()
                .map(kind -> DynamicContainer.dynamicContainer(kind.name(), table.rows(kind, guarded, endings)));
    }

    private String page(String path) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.sendAsync(HttpRequest.newBuilder(world.console().resolve(path)).build(),
                    HttpResponse.BodyHandlers.ofString()).join().body();
        }
    }

    private final class OnUp extends AttemptTable {
        OnUp() throws IOException {
            super(folder);
        }

        @Override
        protected void create(String manifest) {
            world.kubectl().resource(manifest).create();
        }

        @Override
        protected void delete(String manifest) {
            world.kubectl().resource(manifest).delete();
        }

        @Override
        protected void deletePods(String workload) {
            world.kubectl().pods().withLabel("app", workload).delete();
        }

        @Override
        protected void highlander(String command, String workload) {
            assertThat(world.cli(command, workload)).matches(printed -> printed.code() == 0);
        }

        @Override
        protected String get(String path) {
            return page(path);
        }
    }
}
