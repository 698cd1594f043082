package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testkit.HighlanderTest;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeploymentTest {
    @Test
    @HighlanderTest(nodes = 2)
    void podsComeAndGoWithTheirDeployment(KubernetesClient client) {
        Deployment web = client.resource(deployment("web", 3)).create();
        client.resource(web).waitUntilReady(1, TimeUnit.MINUTES);
        assertThat(client.pods().list().getItems()).hasSize(3);

        client.resource(web).delete();
        await().atMost(Duration.ofMinutes(1)).until(() -> client.pods().list().getItems().isEmpty());
    }

    private static Deployment deployment(String name, int replicas) {
        return new DeploymentBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec().withReplicas(replicas)
                .withNewSelector().addToMatchLabels("app", name).endSelector().withNewTemplate().withNewMetadata()
                .addToLabels("app", name).endMetadata().withNewSpec().addNewContainer().withName(name).withImage("nginx")
                .endContainer().endSpec().endTemplate().endSpec().build();
    }
}
