package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import org.junit.jupiter.api.Test;

@HighlanderTest
class ConfigMapTest {
    @Test
    void aMapIsKept(KubernetesClient client) {
        client.resource(new ConfigMapBuilder().withNewMetadata().withName("a").endMetadata().build()).create();
        assertThat(client.configMaps().withName("a").get()).isNotNull();
    }
}
