package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.app.Main;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.ResourceAmounts;
import dev.highlander.workloads.guard.pod.PrePull;
import dev.highlander.workloads.injected.manifest.InjectOptions;
import dev.highlander.workloads.injected.manifest.Injector;
import dev.highlander.workloads.injected.manifest.Manifest;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code drill} without a standby and with images pulled in advance, on two nodes of {@code up} with real agents. */
@Timeout(600)
@Tag("long")
class DrillOnTwoNodesTest {
    @TempDir
    Path folder;

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @Test
    void aDeclaredAndAnInjectedWorkloadMoveToTheOtherNode() throws Exception {
        Path config = Files.writeString(folder.resolve("config.yaml"),
                """
                        storageType: memory
                        workloads: {processes: [{name: declared, image: none, guard: {prePull: true}, script: {commands: ['%s']}}]}
                        """
                        .formatted(script("declared")));
        Manifest manifest = Manifest.read("injected.yaml", """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: injected}
                spec:
                  selector: {matchLabels: {app: injected}}
                  template:
                    metadata: {labels: {app: injected}}
                    spec: {containers: [{name: main, image: none, command: [sh, -c, '%s']}]}
                """.formatted(script("injected")));
        InjectOptions.Agent agent = new InjectOptions.Agent("guard",
                new ResourceAmounts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty()), List.of(),
                false);
        new Injector(new InjectOptions(agent, Duration.ofSeconds(15), Optional.empty(), Set.of(), Optional.empty(),
                Optional.empty(), List.of(), Optional.empty(), Optional.empty(), false, true, true), (image, _) -> {
                    throw new IOException("no registry has " + image);
                }, _ -> {}).inject(manifest);
        try (ChildUp up = ChildUp.start(folder.resolve("output"), Map.of(), List.of(), "--nodes", "2", "--config",
                config.toString(), "--data-dir", folder.resolve("data").toString()).awaitAnnounced();
                KubernetesClient client = up.client()) {
            client.load(new ByteArrayInputStream(manifest.text().getBytes(StandardCharsets.UTF_8)))
                    .inNamespace("default")
                    .create();
            await().atMost(ChildUp.TIMEOUT)
                    .untilAsserted(() -> assertThat(client.pods().inNamespace("default").withLabel(PrePull.LABEL)
                            .list().getItems())
                            .extracting(pod -> pod.getStatus().getPhase() + " " + Readiness.isPodReady(pod)).hasSize(4)
                            .containsOnly("Running true"));
            await().atMost(ChildUp.TIMEOUT).until(() -> starts("declared") == 1 && starts("injected") == 1
                    && !client.leases().inNamespace("default").withName("guard.statefulset.injected").require()
                            .getMetadata().getAnnotations().getOrDefault(Field.WITNESS_OFFERS.annotation(), "")
                            .isEmpty());

            for (String name : List.of("declared", "injected")) {
                assertThat(run("drill", name, "--yes", "-n", "default", "--timeout", "2m", "--kubeconfig",
                        up.kubeconfig().toString())).contains("Ready:     again after", "PASSED")
                        .doesNotContain("same node");
                await().atMost(ChildUp.TIMEOUT).until(() -> starts(name) == 2);
            }
            up.terminate();
        }
    }

    private String script(String name) {
        return "echo started >>" + folder.resolve(name) + "; exec sleep 1000";
    }

    private int starts(String name) throws IOException {
        return Files.exists(folder.resolve(name)) ? Files.readAllLines(folder.resolve(name)).size() : 0;
    }

    private static String run(String... arguments) {
        StringWriter output = new StringWriter();
        int code = Main.commandLine().setOut(new PrintWriter(output, true)).execute(arguments);
        assertThat(code).as(output.toString()).isZero();
        return output.toString();
    }
}
