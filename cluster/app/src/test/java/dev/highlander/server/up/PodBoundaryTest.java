package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.app.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a process pod of {@code up} sees of the cluster's files, and what it can do to the operator's terminal. */
@Timeout(180)
@Tag("integration")
class PodBoundaryTest {
    @TempDir
    Path folder;

    @Test
    void aPodSeesNeitherTheClustersKeysNorOtherPods() throws Exception {
        // The working directory is DATA/node/pods/UID/containers/NAME/ATTEMPT/work.
        String look = "d=${PWD%%/node/pods/*}; { ls $d; ls $d/node/pods | wc -l; test -s /var/run/secrets/kubernetes.io/serviceaccount/token && echo token; } >%1$s/t; mv %1$s/t %1$s/seen"
                .formatted(folder);
        try (RunningWorld _ = RunningWorld.start(folder,
                """
                        workloads:
                          processes:
                            - {name: other, image: none, script: {commands: ['touch %s/other', 'exec sleep 1000']}}
                            - {name: p, image: none, script: {commands: ['until [ -e %1$s/other ]; do sleep 0.1; done', '%s', 'exec sleep 1000']}}
                        """
                        .formatted(folder, look))) {
            await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(folder.resolve("seen")));
        }
        assumeTrue(Files.readAllLines(folder.resolve("seen")).contains("token"), "this machine has no private mounts");
        assertThat(Files.readAllLines(folder.resolve("seen"))).containsExactly("node", "1", "token");
    }

    @Test
    void controlCharactersInAWorkloadsErrorAreEscaped() throws Exception {
        try (RunningWorld world = RunningWorld.start(folder,
                "workloads: {processes: [{name: p, image: none, command: [\"/no\\e[2Jsuch\\x9bprogram\"]}]}")) {
            await().atMost(Duration.ofMinutes(2)).until(() -> world.workload("p").toString().contains("such"));
            StringWriter printed = new StringWriter();
            for (String form : new String[]{"wide", "json"}) {
                Main.commandLine().setOut(new PrintWriter(printed)).execute("workloads", "-o", form, "--port",
                        Integer.toString(world.console().getPort()));
            }
            assertThat(printed + world.said()).contains("[2Jsuch").doesNotContain("\033", "\233");
        }
    }
}
