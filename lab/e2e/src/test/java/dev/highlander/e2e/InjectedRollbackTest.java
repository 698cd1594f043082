package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The way back to an unguarded revision with a controller. The unguarded program responds with the epoch 0. */
@ExtendWith(EndToEnd.class)
class InjectedRollbackTest {
    private static final String HELM = "helm";

    private final Cluster cluster;
    private final String namespace;
    private final Witness witness;

    InjectedRollbackTest(Release release) {
        this.cluster = release.cluster();
        this.namespace = release.namespace();
        this.witness = new Witness(cluster);
    }

    /** With a standby, the guard turns the HTTP readiness probe into a command. */
    @ParameterizedTest
    @CsvSource({"again-client, kubectl apply", "again-server, kubectl apply --server-side --force-conflicts",
        "again-helm, " + HELM})
    void theGuardIsAppliedAgainAfterAnUndo(String name, String tool) throws IOException {
        String plain = chart(name, "Recreate");
        String guarded = inject(plain, "--standbys", "1");
        write(tool, name, plain);
        EpochService service = awaitUnguarded(name);
        write(tool, name, guarded);
        awaitGuarded(name, service);
        kubectl("rollout undo deployment " + name);
        awaitUnguarded(name);

        write(tool, name, guarded);

        awaitGuarded(name, service);
        assertThat(witness.overlaps()).isZero();
        remove(name);
    }

    private String chart(String name, String strategy) {
        return EpochService.deployment(name, witness, false)
                .replace("  replicas: 2\n", "  strategy: {type: " + strategy + "}\n");
    }

    private String inject(String manifest, String... options) {
        try (TestNamespace scratch = new TestNamespace(cluster, "inject")) {
            return scratch.injectWith(Release.IMAGE, manifest, options);
        }
    }

    /** A Helm release holds exactly the manifest, as a post-renderer would leave it. */
    private void write(String tool, String name, String manifest) throws IOException {
        if (!tool.equals(HELM)) {
            run(manifest, tool + " -f -");
            return;
        }
        Path chart = cluster.newDirectory("chart-");
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: rollback, version: 1.0.0}\n");
        Files.writeString(Files.createDirectory(chart.resolve("templates")).resolve("all.yaml"),
                "{{ .Files.Get \"objects\" }}\n");
        // Helm takes a document that begins with a brace for JSON.
        Files.writeString(chart.resolve("objects"), "# " + name + "\n" + manifest);
        run("", "helm upgrade " + name + " " + chart + " --install --server-side=true --force-conflicts");
    }

    private EpochService awaitUnguarded(String name) {
        EpochService service = new EpochService(cluster, namespace, name);
        await("the unguarded program serves").until(() -> service.request().equals(OptionalLong.of(0)));
        return service;
    }

    private void awaitGuarded(String name, EpochService service) {
        service.awaitEpochAbove(0);
        await("a holder and a standby").until(() -> pods(name).stream().filter(Readiness::isPodReady).count() == 2);
    }

    private List<Pod> pods(String name) {
        return cluster.pods(namespace, "app=" + name);
    }

    private void remove(String name) {
        kubectl("delete deployment,service %1$s %1$s-standby --ignore-not-found --cascade=foreground".formatted(name));
    }

    private void kubectl(String line) {
        run("", "kubectl " + line);
    }

    private void run(String input, String line) {
        Command.run(input, List.of((line + " -n " + namespace).split(" ", -1))).succeeded();
    }
}
