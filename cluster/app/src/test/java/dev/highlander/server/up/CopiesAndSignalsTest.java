package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.server.up.RunningWorld.Printed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The CLI gives orders to copies, and sends signals, on one server. {@code scripts/three-servers --programs} does so on three. */
@Tag("integration")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CopiesAndSignalsTest {
    private static final String WORKER = """
            trap 'echo HUP >>$1' HUP
            sleep 7129 &
            echo started >>$1
            while kill -0 $!; do wait; done
            echo the child was signalled >>$1
            """;
    private static final String CONFIGURATION = """
            workloads:
              processes:
                - {name: worker, copies: 2, workingDir: FOLDER, command: [sh, worker, copy-$(HIGHLANDER_COPY)], restartPolicy: Always}
                - {name: worker-3, workingDir: FOLDER, command: [sh, worker, other]}
                - {name: container, image: host, command: [sleep, '7129']}
              cronJobs:
                - {name: export, schedule: '@manual', workingDir: FOLDER, script: {commands: [exec sh worker run]}}
            """;

    private Path folder;
    private ChildUp up;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        Files.writeString(folder.resolve("worker"), WORKER);
        Path config = Files.writeString(folder.resolve("up.yaml"), CONFIGURATION.replace("FOLDER", folder.toString()));
        up = ChildUp.start(folder.resolve("log"), Map.of(), List.of(), "--config", config.toString(), "--data-dir",
                folder.resolve("data").toString()).awaitAnnounced();
        List.of("copy-1", "copy-2", "other").forEach(file -> awaitLines(file, "started"));
    }

    @AfterAll
    void stop() {
        up.close();
    }

    @Test
    void ordersReachEachCopyAndNoOtherProcess() {
        await().until(() -> highlander("describe", "worker-2").out().contains("PID:"));
        Printed signalled = highlander("signal", "worker", "sighup");
        assertThat(signalled.out()).as(signalled.err()).contains("worker-1 got SIGHUP: PID ",
                "worker-2 got SIGHUP: PID ");
        awaitLines("copy-1", "started", "HUP");
        awaitLines("copy-2", "started", "HUP");

        assertThat(highlander("suspend", "worker-1", "--wait").code()).isZero();
        Printed partly = highlander("signal", "worker", "HUP");
        assertThat(partly.code()).isOne();
        assertThat(partly.err()).contains("worker-1 got no signal: it is not running", "worker-2 got SIGHUP");
        awaitLines("copy-2", "started", "HUP", "HUP");

        assertThat(highlander("resume", "worker", "--wait").out()).contains("default/worker-1 is ready",
                "default/worker-2 is ready");
        assertThat(folder.resolve("copy-1")).hasContent("started\nHUP\nstarted");
        assertThat(folder.resolve("other")).hasContent("started");
        assertThat(highlander("describe", "worker").err())
                .contains("choose one of the copies default/worker-1, default/worker-2");
    }

    @Test
    void anAppHasOneNameAndABrokenReleaseOrEnvFileLeavesItWorking() throws IOException {
        Path config = folder.resolve("up.yaml");
        Path env = Files.writeString(folder.resolve("env"), "A=1\n");
        String base = Files.readString(config);
        String queue = "  processes:\n    - {name: queue, namespace: shop, copies: 2, envFile: " + env
                + ", restartPolicy: Always, restartDelay: 1h, command: [sh, -c, 'echo copy $HIGHLANDER_COPY; PROGRAM']}\n";
        Files.writeString(config, base.replace("  processes:\n", queue.replace("PROGRAM", "exec sleep 7129")));
        assertThat(reload("--wait").out()).contains("shop/queue-2 is ready");
        assertThat(highlander("workloads", "queue", "-o", "name").out().lines()).containsExactly("shop/queue-1",
                "shop/queue-2");
        assertThat(highlander("logs", "queue").out()).isEqualTo("queue-1 | copy 1\nqueue-2 | copy 2\n");
        assertThat(highlander("logs", "shop/*").out()).isEqualTo("queue-1 | copy 1\nqueue-2 | copy 2\n");

        Files.writeString(env, "export A=2\n");
        String problem = "envFile " + env + ", line 1";
        assertThat(highlander("restart", "shop/*").err()).contains("was not restarted: " + problem);
        assertThat(RunningWorld.command("validate", config.toString()).err()).contains(problem);
        Files.writeString(config, base.replace("  processes:\n", queue.replace("PROGRAM", "exit 3")));
        assertThat(reload().err()).contains("rejected", problem);

        Files.writeString(env, "A=2\n");
        Printed broken = reload("--wait");
        assertThat(broken.code()).isOne();
        assertThat(broken.err()).contains("shop/queue-1 has failed",
                "shop/queue-2 keeps its old program until queue-1 works");
        await().until(() -> highlander("describe", "queue-1").out().contains("Next start:"));
        assertThat(highlander("workloads", "queue-2").out()).containsPattern("Running +yes .*keeps its old program");

        assertThat(highlander("suspend", "shop/*", "--wait").out()).contains("queue-1 has stopped",
                "queue-2 has stopped");
    }

    private Printed reload(String... options) {
        List<String> line = new ArrayList<>(List.of("reload", "--data-dir", folder.resolve("data").toString()));
        line.addAll(List.of(options));
        return RunningWorld.command(line.toArray(String[]::new));
    }

    @Test
    void aJobOnDemandCanBeSignalledOnlyWhileItRuns() {
        await().until(() -> highlander("workloads", "export").out().contains("OnDemand"));
        assertThat(highlander("signal", "export", "HUP").err()).contains("it is not running");

        assertThat(highlander("run", "export").code()).isZero();
        awaitLines("run", "started");
        await().until(() -> highlander("pods").out().lines().anyMatch(line -> line.matches(".*export.*Running.*")));
        assertThat(highlander("signal", "export", "HUP").code()).isZero();
        awaitLines("run", "started", "HUP");
    }

    @Test
    void aMistakeGetsItsRemedy() {
        assertThat(highlander("signal", "HUP", "worker").err()).contains("the signal is `worker`; expected one of HUP");
        assertThat(highlander("signal", "contaner", "HUP").err()).contains("did you mean container");
        assertThat(highlander("signal", "container", "HUP").err()).contains("only a host program");
    }

    private void awaitLines(String file, String... lines) {
        await().untilAsserted(() -> assertThat(folder.resolve(file)).hasContent(String.join("\n", lines)));
    }

    private Printed highlander(String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("--url", up.console().toString()));
        return RunningWorld.command(line.toArray(String[]::new));
    }
}
