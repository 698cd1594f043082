package dev.highlander.controlplane.scheduler.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;

class PodResourcesTest {
    @Test
    void aPodsOwnRequestReplacesThoseOfItsContainers() {
        PodSpec spec = Serialization.unmarshal("""
                resources: {requests: {cpu: "2"}}
                overhead: {cpu: 100m}
                containers: [{name: c, resources: {requests: {cpu: "1", memory: 1Ki}}}]
                """, PodSpec.class);

        assertThat(PodResources.requests(spec).milliCpu()).isEqualTo(2100);
        assertThat(PodResources.requests(spec).memory()).isEqualTo(1024);
    }
}
