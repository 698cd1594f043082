package dev.highlander.operator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.sharding.worker.Processor;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.sharding.worker.Task;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Runs a reconciler on all replicas of an operator, with each object assigned to exactly one of them.
 *
 * <pre>{@code
 * try (var sites = ShardedReconciler.start(Replica.of("sites"), Site.class, (site, context) -> reconcile(site, context.client()))) {
 *     new CountDownLatch(1).await();
 * }
 * }</pre>
 *
 * <p>An object is reconciled when it is assigned to this replica, and after each change. Different objects are
 * reconciled concurrently, and failures are retried. The ShardConfig sets concurrency, retries, timeouts, namespaces
 * and labels. If it is missing, one is created for the objects of this kind in its namespace.
 */
public final class ShardedReconciler implements AutoCloseable {
    private final Shards shards;

    /** The client and fencing token of one reconciliation. */
    public interface Context {
        /** Returns the client for all writes. It rejects them once another replica may own the object. */
        KubernetesClient client();

        /** Returns the lease that the epoch belongs to. */
        LeaseName lease();

        /**
         * Returns a fencing token for effects outside the cluster, higher than that of any earlier owner of the object.
         */
        Epoch epoch();

        /** Returns the number of this attempt, from 1. */
        int attempt();
    }

    /** The {@link Context} that a reconciliation gets. Declare parameters as {@code Context}. */
    public record Turn(KubernetesClient client, LeaseName lease, Epoch epoch, int attempt) implements Context {}

    /**
     * Brings an object to its desired state.
     *
     * @param <T> its type
     */
    @FunctionalInterface
    public interface Reconcile<T> {
        /**
         * Reconciles one object. The thread is interrupted on a timeout, or if this replica loses the object.
         *
         * @param object a private copy of the latest cached state
         * @throws Exception to retry with backoff
         */
        void reconcile(T object, Turn turn) throws Exception;
    }

    private ShardedReconciler(Shards shards) {
        this.shards = shards;
    }

    /**
     * Starts a replica.
     *
     * @param type the class of the reconciled objects
     * @throws IllegalStateException if it cannot join; the message gives the reason and the remedy
     */
    public static <T extends HasMetadata> ShardedReconciler start(Replica replica, Class<T> type,
            Reconcile<T> reconcile) {
        Shards shards = new Shards(replica);
        try {
            Processor processor = new Processor() {
                @Override
                public void process(Task task) throws Exception {
                    reconcile(shards, task, type, reconcile);
                }

                @Override
                public boolean beginsAnew() {
                    return true;
                }
            };
            shards.join(Optional.of(type), (client, place, time) -> ShardWorker.start(client, place, processor, time,
                    InstantSource.system()));
        } catch (RuntimeException e) {
            shards.close();
            throw e;
        }
        return new ShardedReconciler(shards);
    }

    private static <T extends HasMetadata> void reconcile(Shards shards, Task task, Class<T> type,
            Reconcile<T> reconcile) throws Exception {
        if (!shards.isFenced()) {
            throw new IllegalStateException("this replica is still joining");
        }
        T object = shards.client().getKubernetesSerialization().convertValue(task.object(), type);
        reconcile.reconcile(object, new Turn(shards.client(), task.lease(), task.epoch(), task.attempt()));
    }

    /**
     * Hands this replica's objects over to the others, and then stops. It keeps reconciling them until they have moved.
     */
    @Override
    public void close() {
        shards.close();
    }
}
