package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs common rollout commands with the real {@code kubectl}. */
@ExtendWith(SharedCluster.class)
@Tag("long")
class KubectlRolloutTest {
    private final SimulatedCluster cluster;
    private TestNamespace here;

    KubectlRolloutTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void aDeployment() {
        here = TestNamespace.in(cluster, "kubectl");
        here.create(new DeploymentBuilder().withNewMetadata().withName("web")
                .addToAnnotations("kubernetes.io/change-cause", "the first one").endMetadata().withNewSpec()
                .withReplicas(3).withNewSelector().addToMatchLabels("app", "web").endSelector()
                .withTemplate(template("web", "i:1")).endSpec().build());
    }

    @Test
    void rolloutsAreFollowedChangedAndTakenBack() throws Exception {
        assertThat(kubectl("rollout", "status", "deployment/web")).contains("successfully rolled out");
        kubectl("set", "image", "deployment/web", "main=i:2");
        kubectl("annotate", "deployment/web", "kubernetes.io/change-cause=the second one", "--overwrite");
        assertThat(kubectl("rollout", "status", "deployment/web")).contains("successfully rolled out");
        assertThat(images()).containsOnly("i:2");
        eventually(() -> assertThat(kubectl("rollout", "history", "deployment/web"))
                .containsPattern("1 +the first one\n2 +the second one"));
        assertThat(kubectl("rollout", "history", "deployment/web", "--revision=1")).contains("i:1");

        kubectl("rollout", "undo", "deployment/web");
        assertThat(kubectl("rollout", "status", "deployment/web")).contains("successfully rolled out");
        assertThat(images()).containsOnly("i:1");
        assertThat(kubectl("rollout", "history", "deployment/web"))
                .containsPattern("2 +the second one\n3 +the first one");
        kubectl("rollout", "undo", "deployment/web", "--to-revision=2");
        assertThat(kubectl("rollout", "status", "deployment/web")).contains("successfully rolled out");
        assertThat(images()).containsOnly("i:2");
    }

    @Test
    void rolloutsArePausedResumedRestartedAndScaled() throws Exception {
        kubectl("rollout", "status", "deployment/web");
        List<String> before = names();
        kubectl("rollout", "pause", "deployment/web");
        kubectl("set", "image", "deployment/web", "main=i:2");
        kubectl("scale", "deployment/web", "--replicas=4");
        eventually(() -> assertThat(names()).hasSize(4).containsAll(before));
        assertThat(images()).containsOnly("i:1");
        kubectl("rollout", "resume", "deployment/web");
        assertThat(kubectl("rollout", "status", "deployment/web")).contains("successfully rolled out");
        assertThat(images()).hasSize(4).containsOnly("i:2");

        List<String> old = names();
        kubectl("rollout", "restart", "deployment/web");
        assertThat(kubectl("rollout", "status", "deployment/web")).contains("successfully rolled out");
        assertThat(names()).hasSize(4).doesNotContainAnyElementsOf(old);
        eventually(() -> assertThat(here.client().v1().events().inNamespace(here.name()).list().getItems())
                .filteredOn(event -> event.getReason().equals("ScalingReplicaSet")).extracting(Event::getMessage)
                .anyMatch(text -> text.matches("Scaled up replica set web-\\w+ from 0 to 3"))
                .anyMatch(text -> text.matches("Scaled up replica set web-\\w+ from 3 to 4")));
    }

    /** For a List, kubectl requests the items' schemas in a different format. */
    @Test
    void appliesListPrintedByKubectlGet(@TempDir Path folder) throws Exception {
        // The printed list has resource versions, so a status update after it would make the apply a conflict.
        kubectl("rollout", "status", "deployment/web");
        Path file = folder.resolve("list.yaml");
        String printed = kubectl("get", "deployment,configmap", "-o", "yaml");
        assertThat(printed).contains("kind: List");
        Files.writeString(file, printed.replace("replicas: 3", "replicas: 5"));

        assertThat(kubectl("apply", "-f", file.toString())).contains("deployment.apps/web configured");
        assertThat(kubectl("rollout", "status", "deployment/web")).contains("successfully rolled out");
        assertThat(names()).hasSize(5);

        Files.writeString(file, printed.replace("replicas:", "replica:"));
        assertThatThrownBy(() -> kubectl("apply", "-f", file.toString())).hasMessageContaining("unknown field")
                .hasMessageContaining("replica");
    }

    private List<String> images() {
        return here.pods("web").stream().map(pod -> pod.getSpec().getContainers().getFirst().getImage()).toList();
    }

    private List<String> names() {
        return here.pods("web").stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    private String kubectl(String... words) throws IOException, InterruptedException {
        return new Kubectl(cluster, here).run(words);
    }
}
