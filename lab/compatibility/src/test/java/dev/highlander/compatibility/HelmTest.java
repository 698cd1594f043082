package dev.highlander.compatibility;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.Release;
import com.marcnuri.helm.UninstallCommand;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs Helm, as a library, with a chart that has a CRD, hooks and a test. */
@Timeout(120)
@ExtendWith(SharedCluster.class)
@Tag("long")
class HelmTest {
    private static final Path CHART = Path.of("src/test/resources/charts/greeting");
    private static final int SECONDS = 60;

    private final RunningCluster cluster;
    private final KubernetesClient client;
    private final String here;

    HelmTest(RunningCluster cluster) {
        this.cluster = cluster;
        client = cluster.client();
        here = cluster.namespace("helm");
    }

    private Deployment servers() {
        return client.apps().deployments().inNamespace(here).withName("greet").require();
    }

    @Test
    void aChartIsInstalledTestedUpgradedAndUninstalled() {
        Release installed = new Helm(CHART).install().withName("greet").withNamespace(here).waitReady()
                .withTimeout(SECONDS).withKubeConfig(cluster.kubeconfig()).call();
        assertThat(installed.getStatus()).isEqualTo("deployed");
        assertThat(servers().getStatus().getReadyReplicas()).isEqualTo(1);
        assertThat(client.batch().v1().jobs().inNamespace(here).withName("greet-before").get().getStatus()
                .getSucceeded()).isEqualTo(1);
        assertThat(client.genericKubernetesResources("helm.example.com/v1", "Greeting").inNamespace(here)
                .withName("greet").require().<String>get("spec", "text")).isEqualTo("hello");

        Release tested = Helm.test("greet").withNamespace(here).withTimeout(SECONDS)
                .withKubeConfig(cluster.kubeconfig()).call();
        assertThat(tested.getStatus()).isEqualTo("deployed");

        Release upgraded = new Helm(CHART).upgrade().withName("greet").withNamespace(here).set("text", "goodbye")
                .set("replicas", 2).waitReady().withTimeout(SECONDS).withKubeConfig(cluster.kubeconfig()).call();
        assertThat(upgraded.getRevision()).isEqualTo("2");
        assertThat(servers().getStatus().getReadyReplicas()).isEqualTo(2);
        assertThat(client.configMaps().inNamespace(here).withName("greet").require().getData())
                .containsEntry("text", "goodbye");

        Helm.uninstall("greet").withNamespace(here).withCascade(UninstallCommand.Cascade.FOREGROUND)
                .withKubeConfig(cluster.kubeconfig()).call();
        eventuallyIgnoringExceptions(
                () -> assertThat(client.pods().inNamespace(here).withLabel("app", "greet").list().getItems())
                        .isEmpty());
        assertThat(client.configMaps().inNamespace(here).withName("greet").get()).isNull();
    }
}
