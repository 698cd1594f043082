package dev.highlander.ownership.redis;

import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.internal.PartitionedStore;
import dev.highlander.ownership.time.TimeSource;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.resource.Delay;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/**
 * A lease store in Redis 6.2 or later ({@code storageType: redis}), on a single server, with Sentinel or in a cluster.
 * Thread-safe; never blocks.
 *
 * <pre>{@code
 * var config = RedisLeaseStoreConfig.builder("redis://localhost:6379").keyPrefix("shop:").build();
 * Highlander highlander = Highlander.builder().open(time -> RedisLeaseStore.open(config, time));
 * }</pre>
 *
 * <ol>
 * <li>A Lua script executes each request atomically. One call carries a few milliseconds' worth of requests at most.
 * <li>Leases expire by the server's {@code TIME}, which is a wall clock. If it is stepped forward, leases end early and
 *     two processes may own one; if back, they end late. Configure NTP to adjust that clock gradually.
 * <li>The hash {@code {lease}:epoch} holds the epoch and the latest holder, and never expires. Each lease name costs
 *     about 200 bytes for good, unless it ends with {@code .ephemeral}.
 * <li>Late and repeated requests follow the rules of {@code LeaseTable}.
 * </ol>
 *
 * <p>The lease's key holds the same JSON as the lock of the Go k8-highlander, so the two exclude each other on
 * {@code highlander-leader-lock:<tenant>}. Each side renews and deletes only a value with its own id. A Go controller's
 * lock is reported with the token {@value LeaseScript#FOREIGN_TOKEN}. It has no epoch, so its writes are not fenced.
 *
 * <p>A grant or renewal waits for half of the {@linkplain RedisLeaseStoreConfig.Builder#replicas replicas}, so a primary
 * that is cut off from them stops granting. A promoted replica may be one of the other half. It therefore grants nothing
 * for one TTL, but may then issue an epoch twice. A fence rejects the lower epoch, and the second holder of the same one,
 * and the elector reports an {@code EpochRegression}. {@code docs/libraries/ownership-redis.md} lists the server settings.
 *
 * <p>While Redis is unreachable, requests fail at once. One that was already sent fails after the command timeout.
 */
public final class RedisLeaseStore implements LeaseStore, PartitionedStore {
    /** Long enough for a new socket to have become a connection. */
    private static final Duration EXAMINE_AFTER = Duration.ofSeconds(1);
    /** As often as a sentinel asks a primary for its replicas. */
    private static final Duration COUNT_REPLICAS_EVERY = Duration.ofSeconds(10);
    /** Enough names to hit any one of the 16,384 slots. */
    private static final int NAMES_TRIED = 300_000;

    private final TimeSource time;
    private final LeaseScript script;
    private final Servers servers;
    private final Promotions promotions;
    private final Replicas replicas;
    private final IoThreads ioThreads = new IoThreads();
    private final Link<StatefulConnection<String, String>> link;
    private final Gatherer gatherer;
    private final WakeUps wakeUps;
    private final SentinelWatch sentinels;
    private volatile boolean starting = true;
    private volatile boolean closed;

    private RedisLeaseStore(RedisLeaseStoreConfig config, TimeSource time) {
        this.time = time;
        servers = Connecting.servers(config, this::connecting, () -> starting);
        promotions = new Promotions(servers, config, time);
        replicas = new Replicas(servers, config, time);
        Delay backoff = Connecting.backoff();
        String where = "redis '" + config.address() + "'";
        ServerAdvice advice = new ServerAdvice(where);
        link = new Link<>(where, servers::connect, connection -> {
            starting = false;
            advice.look(servers.info(connection));
        }, time, backoff, LoggerFactory.getLogger(Link.class));
        script = new LeaseScript(config);
        gatherer = new Gatherer(link, servers, promotions, replicas, ioThreads, script, config, time,
                this::findPrimary);
        wakeUps = new WakeUps(servers, config.channel(), where, time);
        sentinels = new SentinelWatch(servers, config, time, this::findPrimary);
    }

    /**
     * Creates a store and connects in the background, so Redis need not be reachable yet. Requests wait for the first
     * connection attempt and one retry, before their own timeout begins.
     *
     * @param time the clock for the store's timeouts, not for leases; must outlive the store
     * @throws IllegalArgumentException if a certificate file cannot be read
     * @throws IllegalStateException if the application's Netty is too old for its Lettuce
     */
    public static RedisLeaseStore open(RedisLeaseStoreConfig config, TimeSource time) {
        try {
            RedisLeaseStore store = new RedisLeaseStore(config, time);
            store.link.open();
            store.sentinels.open();
            store.countReplicasAfter(EXAMINE_AFTER);
            return store;
        } catch (LinkageError e) {
            throw new IllegalStateException("redis: the Lettuce and Netty on the class path do not work together (" + e
                    + "). Lettuce 7 needs Netty 4.2; with Netty 4.1, as in Quarkus 3, use io.lettuce:lettuce-core 6.8",
                    e);
        }
    }

    /** {@inheritDoc} A TTL of more than a year is refused with {@link IllegalArgumentException}. */
    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        batch.forEach(LeaseScript::check);
        if (batch.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return gatherer.submit(List.copyOf(batch)).result();
    }

    /** {@inheritDoc} An expiry causes no notification, so electors also poll. */
    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        return wakeUps.changes(leases, listener);
    }

    /**
     * Returns whether the store is connected and its last request got a response, for health checks. With Redis
     * Cluster, this means that at least one node responds.
     */
    public boolean isConnected() {
        StatefulConnection<String, String> connection = link.now();
        return connection != null && connection.isOpen() && gatherer.isAnswering();
    }

    /**
     * Returns the fields of the server's {@code INFO}, from any one node in a cluster. Fails if the server is
     * unreachable or the user lacks permission.
     */
    public CompletionStage<Map<String, String>> serverInfo() {
        return link.current().thenCompose(servers::info).thenApply(ServerAdvice::read);
    }

    /** Used by the startup check. Not part of the API. */
    @Override
    public CompletionStage<Optional<LeaseName>> nameOnAnotherNode(LeaseName prefix) {
        if (!(servers instanceof OneServer)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return link.current().thenCompose(OneServer::foreignSlots).thenApply(slots -> IntStream
                .range(0, slots.isEmpty() ? 0 : NAMES_TRIED)
                .mapToObj(i -> LeaseName.of(prefix + "-" + Integer.toString(i, Character.MAX_RADIX)))
                .filter(name -> slots.get(SlotHash.getSlot(script.keys(List.of(new LeaseRequest.Read(name)))[0])))
                .findFirst());
    }

    /**
     * Returns whether releases are being received by pub/sub; otherwise leases are polled. The first call, or
     * {@link #changes}, subscribes.
     */
    public boolean isSubscribed() {
        return wakeUps.isSubscribed();
    }

    @Override
    public void close() {
        closed = true;
        gatherer.close();
        // Lettuce's threads go last: it complains about a connection that comes about when they are gone.
        wakeUps.close().thenCombine(link.close(), (_, _) -> true)
                .thenCombine(sentinels.close(), (_, _) -> true)
                .whenComplete((ignored, ignoredFailure) -> servers.close());
    }

    private void connecting(Channel channel) {
        ioThreads.add(channel.eventLoop());
        promotions.connecting();
        replicas.connecting();
        if (!closed) {
            time.after(EXAMINE_AFTER, () -> {
                StatefulConnection<String, String> connection = link.now();
                if (connection != null && connection.isOpen()) {
                    promotions.examineAll(connection);
                }
            });
        }
    }

    private void countReplicasAfter(Duration delay) {
        time.after(delay, () -> {
            if (closed) {
                return;
            }
            countReplicasAfter(COUNT_REPLICAS_EVERY);
            StatefulConnection<String, String> connection = link.now();
            if (connection != null && connection.isOpen()) {
                replicas.countAll(connection);
            }
        });
    }

    private void findPrimary() {
        link.reconnect();
        wakeUps.reconnect();
    }
}
