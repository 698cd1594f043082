package dev.highlander.operator;

import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.connection.ReconnectingClientFactory;
import dev.highlander.sharding.internal.ConfigMapClaims;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.sharding.worker.Tenure;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This replica's membership in a sharded operator. Each object is assigned to exactly one replica, and objects move
 * when a replica joins, leaves or fails.
 *
 * <p>Use it if the operator has its own reconcile loop:
 *
 * <pre>{@code
 * Shards shards = new Shards(Replica.of("sites"));
 * shards.assignment().follow(keys);                       // what is to be reconciled when it comes to this replica
 * shards.join(10);                                   // once the informers are filled; up to 10 reconciliations at once
 * …
 * Optional<Permit> permit = shards.assignment().tryAcquire(site);
 * if (permit.isEmpty()) {
 *     return;                                        // it is another replica's
 * }
 * boolean success = false;
 * try {
 *     reconcile(site, shards.client());
 *     success = true;
 * } finally {
 *     shards.assignment().release(permit.get(), success);   // until then the object cannot be handed over
 * }
 * }</pre>
 */
public final class Shards implements AutoCloseable {
    private final Replica replica;
    private final SystemTime time = new SystemTime("shards-timer");
    private final Share share;
    /** The client that renews the lease. It is not fenced, because it must also work after the lease has expired. */
    private final KubernetesClient own;
    private final KubernetesClient client;
    private volatile @Nullable Tenure tenure;
    /** Used only by the thread that joins and closes. */
    private @Nullable ShardWorker worker;

    /** Creates a replica that has not joined yet. Call {@link #join(int)} to receive objects. */
    public Shards(Replica replica) {
        this.replica = replica;
        this.share = new Share(time::nanos);
        ReconnectingClientFactory transport = new ReconnectingClientFactory(HttpClientUtils.getHttpClientFactory(),
                ElectorConfig.DEFAULT_TTL);
        this.own = new KubernetesClientBuilder().withHttpClientFactory(transport).withConfig(
                new ConfigBuilder(replica.connection()).withRequestRetryBackoffLimit(0).build()).build();
        Identity identity = replica.identity();
        FencedWrites fence = new FencedWrites(identity.namespace() + "/" + identity.shard(),
                () -> Optional.ofNullable(tenure));
        this.client = new KubernetesClientBuilder().withHttpClientFactory(transport).withConfig(replica.connection())
                .withHttpClientBuilderConsumer(http -> http.addOrReplaceInterceptor("shards", fence)).build();
    }

    /** Returns the objects that are assigned to this replica. */
    public ShardAssignment assignment() {
        return share;
    }

    /**
     * Returns the client to reconcile with. It sends no write after the replica's lease has ended. It is closed with
     * this.
     */
    public KubernetesClient client() {
        return client;
    }

    /**
     * Joins the operator's replicas. Call it once, when the informers have synced.
     *
     * @param concurrency the maximum number of concurrent reconciliations, at least 1
     * @throws IllegalStateException if it cannot join; the message has the reason and the remedy
     */
    public void join(int concurrency) {
        join(Optional.empty(), (reached, place, clock) -> ShardWorker.startDuty(reached, place, given -> {
            tenure = given;
            KeyRule rule = KeyRule.parse(place.wanted().keyBy());
            return share.begin(given, rule,
                    ConfigMapClaims.of(reached, place.config(), rule, given::token, given::owns), concurrency);
        }, clock, InstantSource.system()));
    }

    /** Starts the worker for this replica's shard. */
    @FunctionalInterface
    interface Start {
        ShardWorker worker(KubernetesClient client, ShardWorker.Place place, TimeSource time);
    }

    /** Joins with a worker of another kind. */
    void join(Optional<Class<? extends HasMetadata>> kind, Start start) {
        ShardWorker joined = start.worker(own, OperatorConfig.place(own, replica, kind), time);
        tenure = joined.tenure();
        worker = joined;
    }

    /** Returns whether {@link #client} already checks the replica's lease before each write. */
    boolean isFenced() {
        return tenure != null;
    }

    /** Hands its objects over to other replicas, and reconciles them until they have moved. */
    public void leave() {
        if (worker != null) {
            worker.close();
            worker = null;
        }
    }

    /** Hands this replica's objects over to the others, and closes the clients. */
    @Override
    public void close() {
        leave();
        own.close();
        client.close();
        time.close();
    }
}
