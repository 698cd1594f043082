package dev.highlander.app.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.Main;
import dev.highlander.server.up.RunningWorld;
import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import io.fabric8.kubernetes.api.model.Context;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code kubectl highlander} through kubectl. The contexts are in one file of KUBECONFIG, and their cluster is in another. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class KubectlPluginTest {
    private Path folder;
    private RunningWorld world;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        world = RunningWorld.start(folder, """
                storageType: memory
                workloads:
                  processes:
                    - {name: beat, image: busybox, command: [sleep, '7105'], gracePeriod: 0s}
                    - {name: beat, namespace: shop, image: busybox, command: [sleep, '7106'], gracePeriod: 0s}
                """);
        world.kubectl().resource(new NamespaceBuilder().withNewMetadata().withName("shop").endMetadata().build())
                .serverSideApply();
        // Pods share the machine's network here, so a port-forward to this one reaches the real console.
        var controller = world.kubectl().pods().inNamespace("default")
                .resource(world.kubectl().getKubernetesSerialization().unmarshal(
                        """
                                metadata: {name: tester, labels: {highlander.plexobject.io/controls: default}}
                                spec:
                                  terminationGracePeriodSeconds: 1
                                  containers: [{name: controller, image: busybox, command: [sleep, '7107'], ports: [{name: console, containerPort: %s}]}]
                                """
                                .formatted(world.console().getPort()),
                        Pod.class));
        controller.create();
        controller.waitUntilReady(60, TimeUnit.SECONDS);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> world.kubectl().pods().inNamespace("shop").withName("beat-pod").get() != null);

        Context context = world.kubectl().getConfiguration().getCurrentContext().getContext();
        Files.writeString(folder.resolve("contexts"), """
                apiVersion: v1
                kind: Config
                current-context: shop
                contexts:
                  - {name: shop, context: {cluster: %1$s, user: %2$s, namespace: shop}}
                  - {name: plain, context: {cluster: %1$s, user: %2$s}}
                  - {name: gone, context: {cluster: %1$s, user: %2$s, namespace: gone}}
                """.formatted(context.getCluster(), context.getUser()));
        Path plugin = Files.createDirectory(folder.resolve("bin")).resolve("kubectl-highlander");
        Files.writeString(plugin,
                """
                        #!/bin/sh
                        exec '%s/bin/java' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dhighlander.command='kubectl highlander' -cp '%s' %s "$@"
                        """
                        .formatted(System.getProperty("java.home"), System.getProperty("java.class.path"),
                                Main.class.getName()));
        Files.setPosixFilePermissions(plugin, PosixFilePermissions.fromString("rwx------"));
    }

    @AfterAll
    void stop() {
        world.close();
    }

    @Test
    void aListIsOfTheContextsNamespaceUnlessAFlagChoosesAnother() throws Exception {
        assertThat(kubectl("workloads -o name")).isEqualTo("shop/beat\n");
        assertThat(kubectl("--context plain workloads -o name")).isEqualTo("default/beat\n");
        assertThat(kubectl("-A workloads -o name")).isEqualTo("default/beat\nshop/beat\n");
        assertThat(kubectl("pods -o name --kubeconfig " + world.kubeconfig() + " -n shop"))
                .isEqualTo("shop/beat-pod\n");
    }

    @Test
    void soIsANameUnlessItHasANamespace() throws Exception {
        assertThat(kubectl("resume beat default/beat")).containsSubsequence("shop/beat", "default/beat");
    }

    @Test
    void theOtherCommandsTakeTheSameFlags() throws Exception {
        assertThat(kubectl("-n shop leader")).contains("no controller pod in namespace shop");
        assertThat(kubectl("--context plain shards -n other explain key")).contains("in namespace other");
        assertThat(kubectl("doctor --context gone --storage-type memory")).contains("namespace gone does not exist");
        assertThat(kubectl("--context wrong epoch show --storage-type lease")).contains("has no context `wrong`");
    }

    @Test
    void flagsAloneStartNoControllerAndTheHelpNamesThePlugin() throws Exception {
        assertThat(kubectl("--context plain")).startsWith("kubectl highlander: unknown option --context");
        assertThat(kubectl("pods --help")).contains("Usage: kubectl highlander pods",
                "  kubectl highlander pods -o json");
    }

    private String kubectl(String line) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(Stream
                .concat(Stream.of(Tools.require("kubectl").toString(), "highlander"), Stream.of(line.split(" ")))
                .toList());
        builder.environment().keySet().removeIf(name -> name.startsWith("HIGHLANDER_"));
        builder.environment().put("PATH", folder.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        builder.environment().put("KUBECONFIG", folder.resolve("contexts") + File.pathSeparator + world.kubeconfig());
        return ProcessResult.of(builder).output();
    }
}
