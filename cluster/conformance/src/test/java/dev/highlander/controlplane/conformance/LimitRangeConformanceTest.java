package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.LimitRangeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' LimitRange conformance tests. */
@Tag("conformance")
@DisplayName("LimitRange")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class LimitRangeConformanceTest {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final SimulatedCluster cluster;
    private final KubernetesClient client;
    private String namespace;

    LimitRangeConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.client = cluster.client();
    }

    @BeforeEach
    void ownNamespace() {
        namespace = cluster.namespace("limits-" + NUMBER.incrementAndGet());
    }

    @Test
    @DisplayName("should create a LimitRange with defaults and ensure pod has those defaults applied.")
    void defaultsAndBounds() {
        range("l");
        Pod silent = create("silent", new ResourceRequirements());
        assertThat(silent.getSpec().getContainers().getFirst().getResources().getRequests())
                .containsEntry("cpu", new Quantity("100m")).containsEntry("memory", new Quantity("200Mi"));
        assertThat(silent.getSpec().getContainers().getFirst().getResources().getLimits())
                .containsEntry("cpu", new Quantity("500m")).containsEntry("memory", new Quantity("500Mi"));
        assertThat(silent.getMetadata().getAnnotations()).containsEntry("kubernetes.io/limit-ranger",
                "LimitRanger plugin set: cpu, memory request for container main; cpu, memory limit for container main");

        Pod partial = create("partial", resources(Map.of("cpu", "300m"), Map.of("cpu", "300m")));
        assertThat(partial.getSpec().getContainers().getFirst().getResources().getRequests())
                .containsEntry("cpu", new Quantity("300m")).containsEntry("memory", new Quantity("200Mi"));

        assertThat(refusal("small", resources(Map.of("cpu", "10m"), Map.of())))
                .contains("minimum cpu usage per Container is 50m, but request is 10m");
        assertThat(refusal("large", resources(Map.of("cpu", "600m"), Map.of("cpu", "600m"))))
                .contains("maximum cpu usage per Container is 500m, but limit is 600m");

        client.limitRanges().inNamespace(namespace).withName("l").patch(PatchContext.of(PatchType.JSON), """
                [{"op":"replace","path":"/spec/limits/0/min/cpu","value":"5m"}]""");
        assertThat(create("small", resources(Map.of("cpu", "10m"), Map.of()))).isNotNull();
        client.limitRanges().inNamespace(namespace).withName("l").delete();
        assertThat(create("large", resources(Map.of("cpu", "600m"), Map.of("cpu", "600m")))).isNotNull();
    }

    @Test
    @DisplayName("should list, patch and delete a LimitRange by collection")
    void collections() {
        range("l");
        LimitRange patched = client.limitRanges().inNamespace(namespace).withName("l").patch(
                PatchContext.of(PatchType.STRATEGIC_MERGE), "{\"metadata\":{\"labels\":{\"patched\":\"yes\"}}}");
        assertThat(patched.getMetadata().getLabels()).containsEntry("patched", "yes");
        assertThat(client.limitRanges().inAnyNamespace().withLabel("of", namespace).list().getItems()).hasSize(1);
        client.limitRanges().inNamespace(namespace).withLabel("of", namespace).delete();
        assertThat(client.limitRanges().inAnyNamespace().withLabel("of", namespace).list().getItems()).isEmpty();
    }

    private void range(String name) {
        client.limitRanges().inNamespace(namespace).resource(new LimitRangeBuilder().withNewMetadata().withName(name)
                .addToLabels("of", namespace).endMetadata().withNewSpec().addNewLimit().withType("Container")
                .addToMin("cpu", new Quantity("50m")).addToMin("memory", new Quantity("100Mi"))
                .addToMax("cpu", new Quantity("500m")).addToMax("memory", new Quantity("500Mi"))
                .addToDefaultRequest("cpu", new Quantity("100m")).addToDefaultRequest("memory", new Quantity("200Mi"))
                .addToDefault("cpu", new Quantity("500m")).addToDefault("memory", new Quantity("500Mi")).endLimit()
                .endSpec().build()).create();
    }

    private String refusal(String name, ResourceRequirements resources) {
        KubernetesClientException refused = catchThrowableOfType(KubernetesClientException.class,
                () -> create(name, resources));
        assertThat(refused.getCode()).isEqualTo(403);
        return refused.getStatus().getMessage();
    }

    private Pod create(String name, ResourceRequirements resources) {
        return client.pods().inNamespace(namespace).resource(new PodBuilder().withNewMetadata().withName(name)
                .endMetadata().withNewSpec().addNewContainer().withName("main").withImage("i:1")
                .withResources(resources).endContainer().endSpec().build()).create();
    }

    private static ResourceRequirements resources(Map<String, String> requests, Map<String, String> limits) {
        ResourceRequirementsBuilder resources = new ResourceRequirementsBuilder();
        requests.forEach((name, amount) -> resources.addToRequests(name, new Quantity(amount)));
        limits.forEach((name, amount) -> resources.addToLimits(name, new Quantity(amount)));
        return resources.build();
    }
}
