package dev.highlander.controlplane.controllers.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResizeUsageTest {
    @ParameterizedTest
    @CsvSource({"1, 1, 3, 3, 3", "1, 3, 2, 3, 2", "3, 1, 1, 3, 3", "1, 1, 1, 1, 1"})
    void aResizeFreesQuotaOnlyOnceItIsDone(String desired, String allocated, String actual, String requests,
            String limits) {
        Pod pod = new PodBuilder().withNewMetadata().endMetadata()
                .withNewSpec().addNewContainer().withName("c").withResources(cpu(desired)).endContainer().endSpec()
                .withNewStatus().withPhase("Running").addNewContainerStatus().withName("c").withResources(cpu(actual))
                .addToAllocatedResources("cpu", new Quantity(allocated)).endContainerStatus().endStatus().build();

        assertThat(Usage.of(pod, Instant.EPOCH)).containsEntry("requests.cpu", new Quantity(requests))
                .containsEntry("limits.cpu", new Quantity(limits));
    }

    private static ResourceRequirements cpu(String amount) {
        Map<String, Quantity> cpu = Map.of("cpu", new Quantity(amount));
        return new ResourceRequirementsBuilder().withRequests(cpu).withLimits(cpu).build();
    }
}
