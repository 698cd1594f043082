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
    private static final String IMAGE_0_2_0 = "k8-highlander:released-e93d3935";
    private static final String IMAGE_0_3_0 = "k8-highlander:released-5f4ff3f0";
    private static final String HELM = "helm";

    private final Cluster cluster;
    private final String namespace;
    private final Witness witness;

    InjectedRollbackTest(Release release) {
        this.cluster = release.cluster();
        this.namespace = release.namespace();
        this.witness = new Witness(cluster);
    }

    /** Helm restores the strategy: a surge starts a pod beside those of 0.2.0, and Recreate ends those of 0.3.0 while two replicas are wanted. */
    @ParameterizedTest
    @CsvSource({"helm-020, " + IMAGE_0_2_0 + ", RollingUpdate", "undo-020, " + IMAGE_0_2_0 + ", RollingUpdate",
        "helm-030, " + IMAGE_0_3_0 + ", Recreate", "undo-030, " + IMAGE_0_3_0 + ", Recreate"})
    void aReleasedManifestIsRolledBackToOnePod(String name, String image, String strategy) throws IOException {
        String plain = chart(name, strategy);
        String guarded = inject(image, plain.replace("  strategy:", "  replicas: 2\n  strategy:"));
        write(HELM, name, plain);
        EpochService service = awaitUnguarded(name);
        if (image.equals(IMAGE_0_2_0)) { // its guarded pods do not wait for the unguarded one
            kubectl("scale --replicas 0 deployment " + name);
            await("the unguarded pod is gone").until(() -> pods(name).isEmpty());
        }
        write(HELM, name, guarded);
        awaitGuarded(name, service);
        await("the barrier stands").until(() -> barriers(name).stream().anyMatch(Readiness::isPodReady));
        assertThat(pods(name)).allMatch(pod -> Cluster.restarts(pod) == 0, "never restarted");

        if (name.startsWith(HELM)) {
            run("", "helm rollback " + name + " 1 --server-side=true --force-conflicts");
        } else {
            kubectl("rollout undo deployment " + name);
        }

        awaitUnguarded(name);
        await("one pod is left").until(() -> pods(name).size() == 1 && barriers(name).isEmpty());
        assertThat(cluster.client().apps().deployments().inNamespace(namespace).withName(name).require().getSpec()
                .getReplicas()).isOne();
        assertThat(witness.overlaps()).isZero();
        remove(name);
    }

    /** With a standby, the guard turns the HTTP readiness probe into a command. */
    @ParameterizedTest
    @CsvSource({"again-client, kubectl apply", "again-server, kubectl apply --server-side --force-conflicts",
        "again-helm, " + HELM})
    void theGuardIsAppliedAgainAfterAnUndo(String name, String tool) throws IOException {
        String plain = chart(name, "Recreate");
        String guarded = inject(Release.IMAGE, plain, "--standbys", "1");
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

    private String inject(String image, String manifest, String... options) {
        try (TestNamespace scratch = new TestNamespace(cluster, "inject")) {
            return scratch.injectWith(image, manifest, options);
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

    private List<Pod> barriers(String name) {
        return cluster.pods(namespace, "highlander.plexobject.io/barrier").stream()
                .filter(pod -> Cluster.name(pod).startsWith("highlander-barrier-" + name)).toList();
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
