package dev.highlander.ownership.redis;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Connects to one Redis server at a time. That is a standalone server, a single endpoint in front of a cluster, or the
 * primary that the sentinels name for each new connection.
 */
final class OneServer implements Servers {
    private final ClientResources resources;
    private final RedisClient client;
    private final RedisURI uri;
    private volatile boolean bySlot;

    OneServer(ClientResources resources, ClientOptions options, RedisURI uri) {
        this.resources = resources;
        this.uri = uri;
        client = new AsyncOnlyClient(resources);
        client.setOptions(options);
    }

    @Override
    public CompletionStage<StatefulConnection<String, String>> connect() {
        return client.connectAsync(StringCodec.UTF8, uri).thenApply(connection -> connection);
    }

    @Override
    public CompletionStage<StatefulRedisPubSubConnection<String, String>> connectForMessages() {
        return connectForMessages(uri);
    }

    /** Begins to connect for publish/subscribe to any server, such as a sentinel. */
    CompletionStage<StatefulRedisPubSubConnection<String, String>> connectForMessages(RedisURI server) {
        return client.connectPubSubAsync(StringCodec.UTF8, server);
    }

    @Override
    public int group(String key) {
        return bySlot ? SlotHash.getSlot(key) : 0;
    }

    @Override
    public void groupBySlot() {
        bySlot = true;
    }

    @Override
    public String node(int group) {
        return "";
    }

    @Override
    public String keyOnNode(String name, int group) {
        return name;
    }

    @Override
    public List<Integer> oneGroupOfEachNode() {
        return List.of(0);
    }

    @Override
    public CompletionStage<RedisClusterAsyncCommands<String, String>> commands(
            StatefulConnection<String, String> connection, int group, boolean alone) {
        return CompletableFuture.completedFuture(async(connection));
    }

    @Override
    public CompletionStage<String> info(StatefulConnection<String, String> connection) {
        return async(connection).info();
    }

    /** The slots of a cluster's other nodes; none if this is no cluster, or the user may not ask. */
    static CompletionStage<BitSet> foreignSlots(StatefulConnection<String, String> connection) {
        return async(connection).info("cluster").thenCompose(info -> info.contains("cluster_enabled:1")
                ? async(connection).clusterNodes()
                : CompletableFuture.completedFuture("")).thenApply(nodes -> {
                    BitSet slots = new BitSet();
                    ClusterPartitionParser.parse(nodes).stream()
                            .filter(node -> !node.is(RedisClusterNode.NodeFlag.MYSELF))
                            .forEach(node -> node.forEachSlot(slots::set));
                    return slots;
                }).exceptionally(refused -> new BitSet());
    }

    @Override
    public void refresh() {
        // There is one place only; which one it is, is asked with each new connection.
    }

    @Override
    public boolean mayBeDemoted() {
        return true;
    }

    @Override
    public void close() {
        Connecting.shutDown(client, resources);
    }

    private static RedisAsyncCommands<String, String> async(StatefulConnection<String, String> connection) {
        return ((StatefulRedisConnection<String, String>) connection).async();
    }
}
