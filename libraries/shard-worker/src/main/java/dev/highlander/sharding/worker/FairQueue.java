package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Reconciler;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The work queue of a {@link TaskRunner}, with its threads. New work goes first: repeats and dead letters have low
 * priority. Thread-safe.
 */
final class FairQueue implements AutoCloseable {
    private final Function<Key, @Nullable GenericKubernetesResource> objects;
    private final Retries retries;
    private final InstantSource clock;
    private final WaitingKeys waiting = new WaitingKeys();
    private final Controller<Key> controller;

    /**
     * Creates the queue without starting its threads.
     *
     * @param objects looks up a key's object; runs under the queue's lock, so it must neither block nor throw
     */
    FairQueue(Reconciler<Key> worker, int threads, Function<Key, @Nullable GenericKubernetesResource> objects,
            Retries retries, TimeSource time, InstantSource clock) {
        this.objects = objects;
        this.retries = retries;
        this.clock = clock;
        this.controller = Controller.named("shard")
                .reconciler(worker)
                .workers(threads)
                .lowPriority(key -> !isNewWork(key))
                .time(time)
                .build();
    }

    void start() {
        controller.start();
    }

    /** Enqueues the key of an object that was created or changed. */
    void offer(Key key) {
        waiting.offered(key, true, clock.millis());
        controller.enqueue(key);
    }

    /** Enqueues the key of an object that may have been processed or given up before. */
    void offerRepeat(Key key) {
        waiting.offered(key, false, clock.millis());
        controller.enqueue(key);
    }

    /** False also if no task would start, because such a turn would enlarge the share of repeats. */
    private boolean isNewWork(Key key) {
        GenericKubernetesResource object = objects.apply(key);
        if (object == null || !waiting.hasChanged(key)) {
            return false;
        }
        return !retries.isDeadOrBackingOff(key, object);
    }

    /** Returns how often the key was offered. Read it before the object, and pass it to {@link #settle}. */
    long countOffers(Key key) {
        return waiting.offers(key);
    }

    /** Keeps the key's current turn from counting towards the share of repeats. */
    void passTurn(Key key) {
        controller.passTurn(key);
    }

    /** Ends the key's wait, unless it was offered again meanwhile. */
    void settle(Key key, long offers) {
        waiting.settled(key, offers);
    }

    /** Returns the longest-waiting object in the given slots. */
    Optional<WaitingObject> findOldest(KeySource keys, SlotSet slots) {
        return waiting.oldest(keys, slots);
    }

    int countReady() {
        return controller.metrics().ready();
    }

    @Override
    public void close() {
        controller.close();
    }
}
