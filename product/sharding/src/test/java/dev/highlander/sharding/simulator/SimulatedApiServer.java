package dev.highlander.sharding.simulator;

import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.sharding.ShardStore;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated API server with resourceVersions and watches. It never fails; {@link SimulatedMachine} injects the faults. */
final class SimulatedApiServer {
    private final TreeMap<String, ShardInstance> shards = new TreeMap<>();
    private final List<Consumer<Change>> watchers = new ArrayList<>();
    private long revision = 100;
    private long term;

    /**
     * A watch event.
     *
     * @param gone whether the shard was deleted; {@code shard} is then its final state
     */
    record Change(ShardInstance shard, long revision, boolean gone) {}

    void watch(Consumer<Change> watcher) {
        watchers.add(watcher);
    }

    void unwatch(Consumer<Change> watcher) {
        watchers.remove(watcher);
    }

    long revision() {
        return revision;
    }

    long term() {
        return term;
    }

    /** A manager takes over; returns its term. */
    long nextTerm() {
        return ++term;
    }

    List<ShardInstance> list() {
        return List.copyOf(shards.values());
    }

    @Nullable
    ShardInstance get(String name) {
        return shards.get(name);
    }

    ShardInstance create(ShardInstance shard) {
        String name = shard.getMetadata().getName();
        if (shards.containsKey(name)) {
            throw new KubernetesClientException(name + " is there", ShardStore.CONFLICT, null);
        }
        return keep(shard, shard.getSpec(), null, "uid-" + (revision + 1));
    }

    ShardInstance update(ShardInstance shard, boolean status) {
        ShardInstance present = shards.get(shard.getMetadata().getName());
        if (present == null) {
            throw new KubernetesClientException(shard.getMetadata().getName() + " is gone", ShardStore.GONE, null);
        }
        require(present, shard);
        return keep(shard, status ? present.getSpec() : shard.getSpec(),
                status ? shard.getStatus() : present.getStatus(),
                present.getMetadata().getUid());
    }

    private static void require(ShardInstance present, ShardInstance named) {
        if (!present.getMetadata().getResourceVersion().equals(named.getMetadata().getResourceVersion())) {
            throw new KubernetesClientException(present.getMetadata().getName() + " has another version",
                    ShardStore.CONFLICT, null);
        }
    }

    void delete(ShardInstance shard) {
        ShardInstance present = shards.get(shard.getMetadata().getName());
        if (present == null) {
            return;
        }
        require(present, shard);
        shards.remove(shard.getMetadata().getName());
        tell(new Change(present, ++revision, true));
    }

    private ShardInstance keep(ShardInstance from, ShardInstanceSpec spec, @Nullable ShardInstanceStatus status,
            String uid) {
        ShardInstance kept = new ShardInstance();
        kept.setMetadata(new ObjectMetaBuilder(from.getMetadata()).withResourceVersion(Long.toString(++revision))
                .withUid(uid).build());
        kept.setSpec(spec);
        kept.setStatus(status);
        shards.put(kept.getMetadata().getName(), kept);
        tell(new Change(kept, revision, false));
        return kept;
    }

    private void tell(Change change) {
        List.copyOf(watchers).forEach(watcher -> watcher.accept(change));
    }
}
