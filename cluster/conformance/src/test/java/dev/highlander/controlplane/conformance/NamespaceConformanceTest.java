package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' namespace conformance tests. */
@Tag("conformance")
@DisplayName("Namespaces")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class NamespaceConformanceTest {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final SimulatedCluster cluster;
    private final KubernetesClient client;
    private String namespace;

    NamespaceConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    @BeforeEach
    void ownNamespace() {
        namespace = cluster.namespace("namespaces-" + NUMBER.incrementAndGet());
    }

    @Test
    @DisplayName("should apply a finalizer to a Namespace")
    void finalizersHoldANamespace() {
        Namespace held = finish(new NamespaceBuilder(get()).editSpec().addToFinalizers("e2e.example.com/held")
                .endSpec().build());
        assertThat(held.getSpec().getFinalizers()).containsExactlyInAnyOrder("kubernetes", "e2e.example.com/held");
        client.namespaces().withName(namespace).delete();
        eventuallyIgnoringExceptions(
                () -> assertThat(get().getSpec().getFinalizers()).containsExactly("e2e.example.com/held"));
        assertThat(get().getStatus().getPhase()).isEqualTo("Terminating");
        finish(new NamespaceBuilder(get()).editSpec().withFinalizers(List.of()).endSpec().build());
        eventuallyIgnoringExceptions(() -> assertThat(get()).isNull());
    }

    @Test
    @DisplayName("should apply an update to a Namespace")
    void updates() {
        Namespace updated = client.namespaces().withName(namespace).edit(found -> new NamespaceBuilder(found)
                .editMetadata().addToLabels("updated", "yes").endMetadata().build());
        assertThat(updated.getMetadata().getLabels()).containsEntry("updated", "yes")
                .containsEntry("kubernetes.io/metadata.name", namespace);
    }

    @Test
    @DisplayName("should apply changes to a namespace status")
    void statusMayBeWritten() {
        Namespace patched = client.namespaces().withName(namespace).subresource("status").patch(
                PatchContext.of(PatchType.JSON_MERGE), """
                        {"metadata":{"annotations":{"patched":"yes"}},"status":{"conditions":[{"type":"StatusPatch",\
                        "status":"True","reason":"E2E","message":"Set from a test"}]}}""");
        assertThat(patched.getStatus().getConditions()).singleElement()
                .satisfies(condition -> assertThat(condition.getType()).isEqualTo("StatusPatch"));
        Namespace updated = client.resource(new NamespaceBuilder(patched).editStatus().addNewCondition()
                .withType("StatusUpdate").withStatus("True").withReason("E2E").withMessage("Set from a test")
                .endCondition().endStatus().build()).updateStatus();
        assertThat(updated.getStatus().getConditions()).hasSize(2);
        assertThat(updated.getStatus().getPhase()).isEqualTo("Active");
    }

    @Test
    @DisplayName("should ensure that all pods are removed when a namespace is deleted")
    void podsGoWithTheirNamespace() {
        client.pods().inNamespace(namespace).resource(new PodBuilder().withNewMetadata().withName("p").endMetadata()
                .withNewSpec().withTerminationGracePeriodSeconds(1L).addNewContainer().withName("main")
                .withImage("i:1").endContainer().endSpec().build()).create();
        eventuallyIgnoringExceptions(
                () -> assertThat(client.pods().inNamespace(namespace).withName("p").get().getStatus().getPhase())
                        .isEqualTo("Running"));
        recreate();
        assertThat(client.pods().inNamespace(namespace).list().getItems()).isEmpty();
    }

    @Test
    @DisplayName("should ensure that all services are removed when a namespace is deleted")
    void servicesGoWithTheirNamespace() {
        client.services().inNamespace(namespace).resource(new ServiceBuilder().withNewMetadata().withName("s")
                .endMetadata().withNewSpec().addNewPort().withPort(80).endPort().endSpec().build()).create();
        recreate();
        assertThat(client.services().inNamespace(namespace).list().getItems()).isEmpty();
    }

    @Test
    @DisplayName("should patch a Namespace")
    void patches() {
        client.namespaces().withName(namespace).patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                "{\"metadata\":{\"labels\":{\"testLabel\":\"testValue\"}}}");
        assertThat(get().getMetadata().getLabels()).containsEntry("testLabel", "testValue");
    }

    private void recreate() {
        client.namespaces().withName(namespace).delete();
        eventuallyIgnoringExceptions(() -> assertThat(get()).isNull());
        cluster.namespace(namespace);
    }

    private Namespace get() {
        return client.namespaces().withName(namespace).get();
    }

    private Namespace finish(Namespace changed) {
        return Serialization.unmarshal(client.raw("/api/v1/namespaces/" + namespace + "/finalize", "PUT", changed),
                Namespace.class);
    }
}
