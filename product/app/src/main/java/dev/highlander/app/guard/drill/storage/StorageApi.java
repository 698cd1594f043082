package dev.highlander.app.guard.drill.storage;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;

/** Reads {@code storage.k8s.io} as JSON, because the product image leaves out that group's model classes. */
final class StorageApi {
    private StorageApi() {}

    static List<JsonNode> list(KubernetesClient client, String resource) {
        return client.getKubernetesSerialization()
                .unmarshal(client.raw("/apis/storage.k8s.io/v1/" + resource), JsonNode.class).path("items")
                .valueStream().toList();
    }
}
