package dev.highlander.release;

import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 0.3.0 creates all Jobs of a backfill at once. The working tree takes over while one runs and the others wait. */
@Tag("long")
class BackfillUpgradeTest {
    @Test
    void everyTimeRunsOnceAndInOrder(@TempDir Path directory) throws Exception {
        // The schedule itself is not due during the test.
        Instant last = Instant.now().truncatedTo(ChronoUnit.HOURS).minus(Duration.ofHours(36));
        List<String> times = IntStream.range(0, 5).mapToObj(day -> last.minus(Duration.ofDays(4L - day)).toString())
                .toList();
        Path runs = Files.createFile(directory.resolve("runs"));
        Cluster cluster = new Cluster(directory);
        Files.writeString(cluster.config(), """
                storageType: memory
                workloads:
                  cronJobs:
                    - name: daily
                      image: busybox
                      schedule: '0 %1$s * * *'
                      timeZone: UTC
                      script:
                        commands:
                          - echo $HIGHLANDER_SCHEDULED_TIME >> %2$s/runs
                          - until [ -e %2$s/go ] || [ ! -d %2$s ]; do sleep 0.2; done
                """.formatted(last.atZone(ZoneOffset.UTC).getHour(), directory));
        Build release = Release.V0_3_0.build();
        try (Child _ = cluster.up(Build.current(), "--controllers", 0); KubernetesClient client = cluster.client()) {
            try (Child old = cluster.controller(release, "old")) {
                awaitLong().until(
                        () -> client.batch().v1().cronjobs().inNamespace("default").withName("daily").get() != null);
                cluster.run(release, "run", "daily", "--from", times.getFirst(), "--to", times.getLast(), "--url",
                        old.awaitOutput(ConsoleClient.URL));
                awaitLong().until(() -> Files.readAllLines(runs).size() == 1);
                assertThat(jobs(client)).filteredOn(job -> job.getSpec().getSuspend()).hasSize(4);
            }
            try (Child next = cluster.controller(Build.current(), "next")) {
                awaitLong().untilAsserted(() -> assertThat(jobs(client)).hasSize(1));
                assertThat(Files.readAllLines(runs)).containsExactly(times.getFirst());

                Files.createFile(directory.resolve("go"));
                awaitLong().untilAsserted(() -> assertThat(Files.readAllLines(runs)).hasSize(times.size()));
                String console = next.awaitOutput(ConsoleClient.URL);
                await().atMost(Child.TIMEOUT).untilAsserted(
                        () -> assertThat(cluster.run(Build.current(), "describe", "daily", "--url", console))
                                .contains("5 of 5 times succeeded"));
                assertThat(cluster.run(Build.current(), "run", "daily", "--from", times.getFirst(), "--to",
                        times.getLast(), "--url", console)).contains("queued 0 of 5");
                assertThat(Files.readAllLines(runs)).isEqualTo(times);
            }
        }
    }

    private static List<Job> jobs(KubernetesClient client) {
        return client.batch().v1().jobs().inNamespace("default").list().getItems();
    }
}
