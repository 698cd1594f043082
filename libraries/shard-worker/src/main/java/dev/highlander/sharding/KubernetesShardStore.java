package dev.highlander.sharding;

import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link ShardStore} backed by the Kubernetes API. */
public final class KubernetesShardStore implements ShardStore {
    private final KubernetesClient client;
    private final String namespace;
    private final String config;

    /**
     * Creates the store for one ShardConfig.
     *
     * @param client must have automatic retries disabled; the caller closes it
     */
    public KubernetesShardStore(KubernetesClient client, String namespace, String config) {
        this.client = client;
        this.namespace = namespace;
        this.config = config;
    }

    @Override
    public long term() {
        ShardConfig present = client.resources(ShardConfig.class).inNamespace(namespace).withName(config).get();
        if (present == null) {
            throw new KubernetesClientException("ShardConfig " + namespace + "/" + config + " is gone", GONE, null);
        }
        return present.statusOrUnknown().term();
    }

    @Override
    public List<ShardInstance> list() {
        return shards().inNamespace(namespace).withLabel(ShardNames.CONFIG, config).list().getItems();
    }

    @Override
    public @Nullable ShardInstance get(String name) {
        return shards().inNamespace(namespace).withName(name).get();
    }

    @Override
    public ShardInstance create(ShardInstance shard) {
        return client.resource(shard).create();
    }

    @Override
    public ShardInstance update(ShardInstance shard) {
        return client.resource(shard).update();
    }

    @Override
    public ShardInstance updateStatus(ShardInstance shard) {
        return client.resource(shard).updateStatus();
    }

    @Override
    public void delete(ShardInstance shard) {
        client.resource(shard).lockResourceVersion(shard.getMetadata().getResourceVersion()).delete();
    }

    private MixedOperation<ShardInstance, KubernetesResourceList<ShardInstance>, Resource<ShardInstance>> shards() {
        return client.resources(ShardInstance.class);
    }
}
