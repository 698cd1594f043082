package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' Endpoints and EndpointSlice conformance tests. */
@Tag("conformance")
@DisplayName("EndpointSlice")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class EndpointConformanceTest {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final SimulatedCluster cluster;
    private final KubernetesClient client;
    private String namespace;

    EndpointConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    @BeforeEach
    void ownNamespace() {
        namespace = cluster.namespace("endpoints-" + NUMBER.incrementAndGet());
    }

    @Test
    @DisplayName("should have Endpoints and EndpointSlices pointing to API Server")
    void leadToTheApiServer() {
        eventuallyIgnoringExceptions(() -> {
            assertThat(client.services().inNamespace("default").withName("kubernetes").get().getSpec().getClusterIP())
                    .isEqualTo("10.96.0.1");
            assertThat(client.endpoints().inNamespace("default").withName("kubernetes").get().getSubsets())
                    .isNotEmpty();
            assertThat(client.discovery().v1().endpointSlices().inNamespace("default")
                    .withLabel("kubernetes.io/service-name", "kubernetes").list().getItems()).hasSize(1);
        });
    }

    @Test
    @DisplayName("should create and delete Endpoints and EndpointSlices for a Service with a selector specified")
    void comeAndGoWithTheService() {
        service(Map.of("does-not-match-anything", "endpoints-and-endpoint-slices-should-still-be-created"));
        eventuallyIgnoringExceptions(() -> {
            assertThat(endpoints()).isNotNull();
            assertThat(slices()).hasSize(1);
        });
        client.services().inNamespace(namespace).withName("s").delete();
        eventuallyIgnoringExceptions(() -> {
            assertThat(endpoints()).isNull();
            assertThat(slices()).isEmpty();
        });
    }

    @Test
    @DisplayName("should create Endpoints and EndpointSlices for Pods matching a Service")
    void followPods() {
        service(Map.of("app", "x"));
        for (int i = 0; i < 3; i++) {
            client.pods().inNamespace(namespace).resource(new PodBuilder().withNewMetadata().withName("p" + i)
                    .addToLabels("app", "x").endMetadata().withNewSpec().withTerminationGracePeriodSeconds(0L)
                    .addNewContainer().withName("main").withImage("i:1").endContainer().endSpec().build()).create();
        }
        eventuallyIgnoringExceptions(() -> {
            assertThat(ready()).containsExactlyInAnyOrder("p0", "p1", "p2");
            assertThat(endpoints().getSubsets()).singleElement()
                    .satisfies(subset -> assertThat(subset.getAddresses()).hasSize(3));
        });
        edited(client.pods().inNamespace(namespace).withName("p1"), pod -> new PodBuilder(pod).editMetadata()
                .withLabels(Map.of()).endMetadata().build());
        eventuallyIgnoringExceptions(() -> assertThat(ready()).containsExactlyInAnyOrder("p0", "p2"));
        assertThat(slices()).hasSize(1);
    }

    @Test
    @DisplayName("EndpointSliceMirroring should mirror a custom Endpoints resource through create update and delete")
    void mirrorsHandMadeEndpoints() {
        service(Map.of());
        client.endpoints().inNamespace(namespace).resource(handMade("10.1.2.3")).create();
        eventuallyIgnoringExceptions(() -> assertThat(slices()).singleElement().satisfies(slice -> {
            assertThat(slice.getMetadata().getLabels()).containsEntry("kubernetes.io/service-name", "s").containsEntry(
                    "endpointslice.kubernetes.io/managed-by", "endpointslicemirroring-controller.k8s.io");
            assertThat(slice.getEndpoints()).flatExtracting(Endpoint::getAddresses).containsExactly("10.1.2.3");
        }));
        edited(client.endpoints().inNamespace(namespace).withName("s"), _ -> new EndpointsBuilder(endpoints())
                .withSubsets(handMade("10.2.3.4").getSubsets()).build());
        eventuallyIgnoringExceptions(
                () -> assertThat(slices()).singleElement().satisfies(slice -> assertThat(slice.getEndpoints())
                        .flatExtracting(Endpoint::getAddresses).containsExactly("10.2.3.4")));
        client.endpoints().inNamespace(namespace).withName("s").delete();
        eventuallyIgnoringExceptions(() -> assertThat(slices()).isEmpty());
    }

    private static Endpoints handMade(String address) {
        return new EndpointsBuilder().withNewMetadata().withName("s").endMetadata().addNewSubset()
                .withAddresses(new EndpointAddress(null, address, null, null)).addNewPort().withName("web")
                .withPort(9376).endPort().endSubset().build();
    }

    private void service(Map<String, String> selector) {
        client.services().inNamespace(namespace).resource(new ServiceBuilder().withNewMetadata().withName("s")
                .endMetadata().withNewSpec().withSelector(selector).addNewPort().withName("web").withPort(80)
                .endPort().endSpec().build()).create();
    }

    private Endpoints endpoints() {
        return client.endpoints().inNamespace(namespace).withName("s").get();
    }

    private List<EndpointSlice> slices() {
        return client.discovery().v1().endpointSlices().inNamespace(namespace).list().getItems();
    }

    private List<String> ready() {
        return slices().stream().flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> endpoint.getConditions().getReady())
                .map(endpoint -> endpoint.getTargetRef().getName()).toList();
    }
}
