package dev.highlander.controlplane.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests collections that are large enough to be deleted in parallel. */
@ExtendWith(SharedCluster.class)
@Tag("integration")
class LargeCollectionsTest {

    private static final int MANY = 200;

    private final KubernetesClient client;

    LargeCollectionsTest(SimulatedCluster cluster) {
        this.client = cluster.client();
    }

    @Test
    void allThatAreSelectedHaveGoneWhenTheAnswerComesAndNoOthers() {
        fill("many-selected");

        client.secrets().inNamespace("many-selected").withLabel("even", "true").delete();

        assertThat(client.secrets().inNamespace("many-selected").list().getItems()).hasSize(MANY / 2)
                .allMatch(left -> "false".equals(left.getMetadata().getLabels().get("even")));
    }

    @Test
    void aRefusalIsTheAnswerOfAll() {
        fill("many-refused");

        KubernetesClientException refused = catchThrowableOfType(KubernetesClientException.class,
                () -> client.raw("/api/v1/namespaces/many-refused/secrets", "DELETE",
                        Map.of("apiVersion", "v1", "kind", "DeleteOptions", "preconditions", Map.of("uid", "none"))));

        assertThat(refused.getCode()).isEqualTo(409);
        assertThat(client.secrets().inNamespace("many-refused").list().getItems()).hasSize(MANY);
    }

    private void fill(String namespace) {
        client.resource(new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata().build()).create();
        for (int i = 0; i < MANY; i++) {
            client.resource(new SecretBuilder().withNewMetadata().withNamespace(namespace).withName("s" + i)
                    .addToLabels("even", Boolean.toString(i % 2 == 0)).endMetadata().build()).create();
        }
    }
}
