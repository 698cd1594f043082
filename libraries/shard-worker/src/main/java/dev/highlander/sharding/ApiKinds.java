package dev.highlander.sharding;

import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import io.fabric8.kubernetes.api.model.APIResource;
import io.fabric8.kubernetes.api.model.APIResourceList;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Optional;

/** Asks an API server by which resource it serves a kind. */
public final class ApiKinds {
    private ApiKinds() {}

    /** The resource of the selected kind; nothing if the server has none. */
    public static Optional<APIResource> find(KubernetesClient client, Selection selection) {
        APIResourceList resources = client.getApiResources(selection.apiVersion());
        return resources == null
                ? Optional.empty()
                : resources.getResources().stream()
                        .filter(one -> one.getKind().equals(selection.kind()) && !one.getName().contains("/"))
                        .findFirst();
    }

    /** Its name, as {@code configmaps}. */
    public static Optional<String> plural(KubernetesClient client, Selection selection) {
        return find(client, selection).map(APIResource::getName);
    }
}
