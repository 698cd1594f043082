package dev.highlander.ownership.redis;

import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Opens connections to Redis, and hides whether it is a standalone server, a Sentinel setup or a cluster. */
sealed interface Servers extends AutoCloseable permits OneServer, ClusterServers {
    /** Begins to connect for commands. */
    CompletionStage<StatefulConnection<String, String>> connect();

    /** Begins to connect for publish/subscribe. */
    CompletionStage<StatefulRedisPubSubConnection<String, String>> connectForMessages();

    /** Returns a key's group. Only keys of the same group may be used in one script call. */
    int group(String key);

    /** Groups keys by their hash slot from now on, because the server has refused a call with keys of several slots. */
    void groupBySlot();

    /** Names the node that has a group's keys, as far as is known. */
    String node(int group);

    /** Extends a name to a key that is on a group's node, and is the same for all groups of that node. */
    String keyOnNode(String name, int group);

    /** A group of each node that has keys. */
    List<Integer> oneGroupOfEachNode();

    /**
     * The commands by which the keys of one group are reached, once the connection to their server is there.
     *
     * @param connection made by {@link #connect}
     * @param group of the keys
     * @param alone whether all the commands must go to one server over one connection, as {@code WAIT} needs it, even if the server
     *            says that another one has the keys now
     */
    CompletionStage<RedisClusterAsyncCommands<String, String>> commands(StatefulConnection<String, String> connection,
            int group, boolean alone);

    /** Runs {@code INFO} on any one server. */
    CompletionStage<String> info(StatefulConnection<String, String> connection);

    /** Refreshes the topology, if this is a cluster. */
    void refresh();

    /** Whether a connection may lead to a server that isn't the primary any more. */
    boolean mayBeDemoted();

    /** Closes all connections, without waiting. */
    @Override
    void close();
}
