package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClass;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' conformance test for the PriorityClass API. */
@Tag("conformance")
@DisplayName("SchedulerPreemption PriorityClass endpoints")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class PriorityClassConformanceTest {
    private final KubernetesClient client;

    PriorityClassConformanceTest(SimulatedCluster cluster) {
        this.client = cluster.client();
    }

    @Test
    @DisplayName("verify PriorityClass endpoints can be operated with different HTTP methods")
    void valuesStayAndDescriptionsMayChange() {
        var classes = client.scheduling().v1().priorityClasses();
        PriorityClass made = classes.resource(new PriorityClassBuilder().withNewMetadata().withName("operated")
                .addToLabels("e2e", "yes").endMetadata().withValue(7).build()).create();
        assertThat(classes.withLabel("e2e", "yes").list().getItems()).hasSize(1);

        for (Runnable change : new Runnable[]{
            () -> classes.resource(new PriorityClassBuilder(made).withValue(8).build()).update(),
            () -> classes.withName("operated").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"value\":8}")}) {
            assertThatThrownBy(change::run).isInstanceOf(KubernetesClientException.class)
                    .hasMessageContaining("Forbidden").extracting("code").isEqualTo(422);
        }
        classes.withName("operated").patch(PatchContext.of(PatchType.STRATEGIC_MERGE), "{\"description\":\"patched\"}");
        assertThat(classes.withName("operated").edit(
                found -> new PriorityClassBuilder(found).withDescription(found.getDescription() + " and replaced")
                        .build())
                .getDescription()).isEqualTo("patched and replaced");
        classes.withLabel("e2e", "yes").delete();
        assertThat(classes.withName("operated").get()).isNull();
    }
}
