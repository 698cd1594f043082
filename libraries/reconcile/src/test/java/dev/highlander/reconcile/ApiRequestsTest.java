package dev.highlander.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ApiRequestsTest {

    private static final String MAPS = "/api/v1/namespaces/default/configmaps";

    @AutoClose
    private static final TestCluster CLUSTER = TestCluster.start();

    private final ApiRequests api = new ApiRequests(CLUSTER.client());

    private static Map<String, ?> map(String field, String value) {
        return Map.of("apiVersion", "v1", "kind", "ConfigMap", "metadata", Map.of(field, value));
    }

    @Test
    void tellsTheNameAndTheVersionThatANewObjectWasGiven() {
        ApiRequests.Created created = api.createOrFail(MAPS, map("generateName", "a-"));

        assertThat(created.name()).startsWith("a-");
        assertThat(CLUSTER.client().configMaps().withName(created.name()).get().getMetadata().getResourceVersion())
                .isEqualTo(created.resourceVersion());
    }

    @Test
    void returnsConflictAndNotFoundUnlessAskedToFail() {
        assertThat(api.create(MAPS, map("name", "b"))).isEqualTo(201);

        assertThat(api.create(MAPS, map("name", "b"))).isEqualTo(ApiRequests.CONFLICT);
        assertThat(api.delete(MAPS + "/b", "another-uid")).isEqualTo(ApiRequests.CONFLICT);
        assertThat(api.merge(MAPS + "/none", Map.of())).isEqualTo(ApiRequests.NOT_FOUND);
        assertThatThrownBy(() -> api.createOrFail(MAPS, map("name", "b"))).hasMessageContaining("already exists");
    }

    @Test
    void anotherRefusalIsThrownWithTheServersStatus() {
        assertThatExceptionOfType(KubernetesClientException.class)
                .isThrownBy(() -> api.create(MAPS, map("name", "No Name"))).satisfies(refusal -> {
                    assertThat(refusal.getCode()).isEqualTo(422);
                    assertThat(refusal.getStatus().getDetails().getCauses().getFirst().getField())
                            .isEqualTo("metadata.name");
                });
    }
}
