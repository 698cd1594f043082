package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.controlplane.conformance.TestNamespace.owners;
import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import io.fabric8.kubernetes.client.dsl.RollableScalableResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' ReplicaSet conformance tests. */
@Tag("conformance")
@DisplayName("ReplicaSet")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class ReplicaSetConformanceTest {
    private final SimulatedCluster cluster;
    private TestNamespace here;

    ReplicaSetConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownNamespace() {
        here = TestNamespace.in(cluster, "replicaset");
    }

    @Test
    @DisplayName("Replace and Patch tests")
    void replacedAndPatched() {
        here.create(set("web", 1));
        available(1);
        edited(web(), set -> new ReplicaSetBuilder(set).editSpec().withReplicas(3).endSpec().build());
        available(3);

        web().patch(PatchContext.of(PatchType.STRATEGIC_MERGE), """
                {"metadata":{"labels":{"test":"patched"}},"spec":{"replicas":2,"template":{"spec":{"containers":[
                {"name":"main","image":"i:2"}]}}}}""");
        available(2);
        // Existing pods are unchanged. Only a replacement uses the new template.
        here.client().resource(here.pods("web").getFirst()).delete();
        eventually(() -> assertThat(here.pods("web")).hasSize(2)
                .extracting(pod -> pod.getSpec().getContainers().getFirst().getImage())
                .containsExactlyInAnyOrder("i:1", "i:2"));
    }

    @Test
    @DisplayName("should adopt matching pods on creation and release no longer matching pods")
    void adoptsAndReleases() {
        Pod pod = here.create(new PodBuilder().withNewMetadata().withName("orphan").addToLabels("app", "web")
                .endMetadata().withSpec(template("web", "i:1").getSpec()).build());
        here.create(set("web", 1));
        eventually(() -> assertThat(owners(here.now(pod))).containsExactly("web"));
        assertThat(here.pods("web")).hasSize(1);

        edited(here.client().pods().inNamespace(here.name()).withName(pod.getMetadata().getName()),
                found -> new PodBuilder(found).editMetadata()
                        .addToLabels("app", "other").endMetadata().build());
        eventually(() -> {
            assertThat(owners(here.now(pod))).isEmpty();
            assertThat(here.pods("web")).hasSize(1);
        });
    }

    @Test
    @DisplayName("should list and delete a collection of ReplicaSets")
    void goTogether() {
        here.create(
                new ReplicaSetBuilder(set("web", 2)).editMetadata().addToLabels("e2e", "yes").endMetadata().build());
        here.create(
                new ReplicaSetBuilder(set("api", 1)).editMetadata().addToLabels("e2e", "yes").endMetadata().build());
        available(2);
        var mine = here.client().apps().replicaSets().inNamespace(here.name()).withLabel("e2e", "yes");
        assertThat(mine.list().getItems()).hasSize(2);

        mine.delete();
        eventually(() -> {
            assertThat(mine.list().getItems()).isEmpty();
            assertThat(here.client().pods().inNamespace(here.name()).list().getItems()).isEmpty();
        });
    }

    @Test
    @DisplayName("should serve a basic image on each replica with a public image")
    void everyReplicaServes() {
        here.create(set("web", 3));
        eventually(() -> assertThat(here.pods("web")).hasSize(3).allMatch(TestNamespace::serves));
    }

    @Test
    @DisplayName("should validate Replicaset Status endpoints")
    void statusMayBeWritten() {
        here.create(set("web", 1));
        available(1);

        RetryingEdits.statusEdited(web(),
                set -> new ReplicaSetBuilder(set).editStatus().addNewCondition().withType("StatusUpdate")
                        .withStatus("True").withReason("E2E").endCondition().endStatus().build());
        web().scale(2);
        available(2);
        assertThat(web().get().getStatus().getConditions()).extracting(ReplicaSetCondition::getType)
                .containsExactly("StatusUpdate");
        ReplicaSet patched = web().subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"conditions\":[{\"type\":\"StatusPatched\",\"status\":\"True\"}]}}");
        assertThat(patched.getStatus().getConditions()).extracting(ReplicaSetCondition::getType)
                .containsExactly("StatusPatched");
    }

    private void available(int replicas) {
        eventually(() -> assertThat(web().require()).satisfies(set -> {
            assertThat(set.getStatus().getAvailableReplicas()).isEqualTo(replicas);
            assertThat(set.getStatus().getReplicas()).isEqualTo(replicas);
        }));
    }

    private RollableScalableResource<ReplicaSet> web() {
        return here.client().apps().replicaSets().inNamespace(here.name()).withName("web");
    }

    static ReplicaSet set(String name, int replicas) {
        return new ReplicaSetBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
                .withReplicas(replicas).withNewSelector().addToMatchLabels("app", name).endSelector()
                .withTemplate(template(name, "i:1")).endSpec().build();
    }
}
