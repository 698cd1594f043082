package dev.highlander.sharding;

import dev.highlander.resources.shard.ShardConfigSpec.Selection;
import io.fabric8.kubernetes.api.model.APIResource;
import io.fabric8.kubernetes.api.model.APIResourceList;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Optional;

/** Maps a kind to its API resource through discovery. */
public final class ApiKinds {
    private ApiKinds() {}

    /** Returns the resource of the selected kind, or empty if the server does not serve it. */
    public static Optional<APIResource> find(KubernetesClient client, Selection selection) {
        APIResourceList resources = client.getApiResources(selection.apiVersion());
        return resources == null
                ? Optional.empty()
                : resources.getResources().stream()
                        .filter(one -> one.getKind().equals(selection.kind()) && !one.getName().contains("/"))
                        .findFirst();
    }

    /** Returns the resource's plural name, such as {@code configmaps}. */
    public static Optional<String> plural(KubernetesClient client, Selection selection) {
        return find(client, selection).map(APIResource::getName);
    }
}
