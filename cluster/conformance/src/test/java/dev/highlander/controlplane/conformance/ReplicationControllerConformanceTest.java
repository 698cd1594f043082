package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.controlplane.conformance.TestNamespace.owners;
import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;
import io.fabric8.kubernetes.api.model.ReplicationControllerCondition;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.client.dsl.RollableScalableResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' ReplicationController conformance tests. */
@Tag("conformance")
@DisplayName("ReplicationController")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class ReplicationControllerConformanceTest {
    private final SimulatedCluster cluster;
    private TestNamespace here;

    ReplicationControllerConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownNamespace() {
        here = TestNamespace.in(cluster, "replication-controller");
    }

    @Test
    @DisplayName("should adopt matching pods on creation")
    void adopts() {
        Pod pod = orphan();
        here.create(controller(1).build());
        eventually(() -> assertThat(owners(here.now(pod))).containsExactly("web"));
        assertThat(here.pods("web")).hasSize(1);
    }

    @Test
    @DisplayName("should get and update a ReplicationController scale")
    void scales() {
        here.create(controller(1).build());
        available(1);
        Scale scale = web().scale();
        assertThat(scale.getSpec().getReplicas()).isEqualTo(1);
        web().scale(new ScaleBuilder(scale).editMetadata().withResourceVersion(null).endMetadata().editSpec()
                .withReplicas(2).endSpec().build());
        available(2);
    }

    @Test
    @DisplayName("should release no longer matching pods")
    void releases() {
        here.create(controller(1).build());
        available(1);
        Pod pod = here.pods("web").getFirst();
        edited(here.client().pods().inNamespace(here.name()).withName(pod.getMetadata().getName()),
                found -> new PodBuilder(found).editMetadata().addToLabels("app", "other")
                        .endMetadata().build());
        eventually(() -> {
            assertThat(owners(here.now(pod))).isEmpty();
            assertThat(here.pods("web")).hasSize(1);
        });
    }

    @Test
    @DisplayName("should serve a basic image on each replica with a public image")
    void everyReplicaServes() {
        here.create(controller(3).build());
        eventually(() -> assertThat(here.pods("web")).hasSize(3).allMatch(TestNamespace::serves));
    }

    /** Uses a missing service account as the failure. Any rejected pod is reported in the same way. */
    @Test
    @DisplayName("should surface a failure condition on a common issue like exceeded quota")
    void saysWhyPodsAreRefused() {
        here.create(controller(2).editSpec().editTemplate().editSpec().withServiceAccountName("later").endSpec()
                .endTemplate().endSpec().build());
        eventually(() -> assertThat(web().require().getStatus().getConditions()).singleElement()
                .satisfies(condition -> {
                    assertThat(condition.getType()).isEqualTo("ReplicaFailure");
                    assertThat(condition.getReason()).isEqualTo("FailedCreate");
                    assertThat(condition.getMessage()).contains("later");
                }));

        here.create(new ServiceAccountBuilder().withNewMetadata().withName("later").endMetadata().build());
        available(2);
        eventually(() -> assertThat(web().require().getStatus().getConditions()).isEmpty());
    }

    @Test
    @DisplayName("should test the lifecycle of a ReplicationController")
    void livesAndGoes() {
        here.create(controller(1).editMetadata().addToLabels("test", "static").endMetadata().build());
        available(1);
        web().patch(PatchContext.of(PatchType.STRATEGIC_MERGE), "{\"metadata\":{\"labels\":{\"test\":\"patched\"}}}");
        ReplicationController patched = web().subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"conditions\":[{\"type\":\"Mine\",\"status\":\"True\"}]}}");
        assertThat(patched.getStatus().getConditions()).extracting(ReplicationControllerCondition::getType)
                .containsExactly("Mine");
        web().subresource("scale").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"replicas\":2}}");
        available(2);
        assertThat(here.client().replicationControllers().inAnyNamespace().withLabel("test", "patched").list()
                .getItems()).extracting(one -> one.getMetadata().getNamespace()).contains(here.name());

        here.client().replicationControllers().inNamespace(here.name()).withLabel("test", "patched").delete();
        eventually(() -> {
            assertThat(web().get()).isNull();
            assertThat(here.pods("web")).isEmpty();
        });
    }

    private void available(int replicas) {
        eventually(() -> assertThat(web().require()).satisfies(controller -> {
            assertThat(controller.getStatus().getAvailableReplicas()).isEqualTo(replicas);
            assertThat(controller.getStatus().getReplicas()).isEqualTo(replicas);
        }));
    }

    private RollableScalableResource<ReplicationController> web() {
        return here.client().replicationControllers().inNamespace(here.name()).withName("web");
    }

    private Pod orphan() {
        return here.create(new PodBuilder().withNewMetadata().withName("orphan").addToLabels("app", "web").endMetadata()
                .withSpec(template("web", "i:1").getSpec()).build());
    }

    private static ReplicationControllerBuilder controller(int replicas) {
        return new ReplicationControllerBuilder().withNewMetadata().withName("web").endMetadata().withNewSpec()
                .withReplicas(replicas).addToSelector("app", "web").withTemplate(template("web", "i:1")).endSpec();
    }
}
