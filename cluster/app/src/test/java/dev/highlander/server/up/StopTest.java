package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("integration")
class StopTest {
    @Test
    void aCleanStopSaysThatItStopsAndNothingElse(@TempDir Path folder) throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        RunningWorld world = RunningWorld.start(folder, """
                storageType: memory
                workloads:
                  processes:
                    - name: steady
                      image: none
                      script: {commands: ["while true; do sleep 1; done"]}
                      terminationGracePeriod: 1s
                """);
        try (world) {
            await().atMost(Duration.ofSeconds(60)).until(() -> world.said().contains("Started container main"));
            log.start();
            root.addAppender(log);
        } finally {
            root.detachAppender(log);
        }
        // With the production logging configuration, these messages would have reached the terminal.
        assertThat(List.copyOf(log.list)).extracting(ILoggingEvent::getFormattedMessage).isEmpty();
        assertThat(world.said().lines().toList()).endsWith("stopped")
                .anySatisfy(line -> assertThat(line).startsWith("stopping:"));
    }

    @Test
    void upPrintsResultsOnceAndWaitsForAProgramUntilItIsForced(@TempDir Path folder) throws Exception {
        Path ready = folder.resolve("ready");
        CompletableFuture<Boolean> forced = new CompletableFuture<>();
        try (RunningWorld world = RunningWorld.start(folder, """
                storageType: memory
                workloads:
                  processes:
                    - {name: bad, image: none, command: [sh, -c, "exit 3"], maxRestarts: 0}
                    - name: db
                      image: none
                      command: [sh, -c, "trap '' TERM; touch %s; sleep 900"]
                      terminationGracePeriod: 10m
                """.formatted(ready))) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Files.exists(ready) && world.said().contains("RestartLimitReached"));
            FutureTask<Boolean> stop = new FutureTask<>(() -> {
                world.stop(forced);
                return true;
            });
            Thread.ofVirtual().start(stop);
            try {
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> world.said().contains("waiting for default/db-pod (up to 599 s)"));
                assertThat(stop).isNotDone();
            } finally {
                forced.complete(true);
                stop.get(60, TimeUnit.SECONDS);
            }

            assertThat(world.said()).contains("main exited with code 3").doesNotContain("NodeReady", "Scheduled");
            assertThat(world.said().lines().filter(line -> line.contains("RestartLimitReached"))).singleElement()
                    .asString().contains("process default/bad");
        }
    }
}
