package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' conformance test for a ReplicaSet's scale subresource. */
@Tag("conformance")
@DisplayName("ReplicaSet Replicaset")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class ReplicaSetScaleConformanceTest {
    private final SimulatedCluster cluster;

    ReplicaSetScaleConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    @DisplayName("should have a working scale subresource")
    void scales() {
        TestNamespace here = TestNamespace.in(cluster, "replicaset-scale");
        here.create(ReplicaSetConformanceTest.set("web", 1));
        var web = here.client().apps().replicaSets().inNamespace(here.name()).withName("web");

        Scale scale = web.scale();
        assertThat(scale.getSpec().getReplicas()).isEqualTo(1);
        web.scale(new ScaleBuilder(scale).editMetadata().withResourceVersion(null).endMetadata().editSpec()
                .withReplicas(2).endSpec().build());
        eventually(() -> assertThat(web.scale().getStatus().getReplicas()).isEqualTo(2));
        web.subresource("scale").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"replicas\":4}}");
        eventually(() -> assertThat(here.pods("web")).hasSize(4));
    }
}
