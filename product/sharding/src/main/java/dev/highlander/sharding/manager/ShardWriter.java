package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardPhase;
import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.internal.InstanceConditions;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the specs of a config's shards by compare-and-swap, and records the responses in the {@link ShardCache}. */
final class ShardWriter {
    private static final Logger log = LoggerFactory.getLogger(ShardWriter.class);

    private final ShardStore store;
    private final ShardCache cache;
    private final int atOnce;
    private final ManagerListener listener;
    private final InstantSource clock;

    /**
     * Creates a writer.
     *
     * @param atOnce the number of concurrent writes; with 1, the calling thread writes
     * @param listener notified of each successful write
     */
    ShardWriter(ShardStore store, ShardCache cache, int atOnce, ManagerListener listener, InstantSource clock) {
        this.clock = clock;
        this.listener = listener;
        this.store = store;
        this.cache = cache;
        this.atOnce = atOnce;
    }

    /**
     * Applies a turn's writes. A conflicting write is skipped, and the next turn decides again.
     *
     * @throws KubernetesClientException if a write failed or its outcome is unknown; concurrent writes are still
     *     attempted
     */
    void write(Turn turn) throws InterruptedException {
        if (atOnce == 1 || turn.writes().size() == 1) {
            turn.writes().forEach(this::write);
            return;
        }
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        Semaphore places = new Semaphore(atOnce);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Turn.Write write : turn.writes()) {
                places.acquire();
                threads.execute(() -> {
                    try {
                        write(write);
                    } catch (RuntimeException e) {
                        failure.set(e);
                    } finally {
                        places.release();
                    }
                });
            }
        }
        RuntimeException first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    private void write(Turn.Write write) {
        ShardInstance at = cache.get(write.shard()).orElseThrow();
        if (put(at, write.spec())) {
            log.info("shard={} epoch={} {}", write.shard(), write.spec().epoch(), write.why());
            listener.decided(new ManagerListener.Decision(
                    Objects.requireNonNullElse(at.getMetadata().getNamespace(), ""), write.spec().config(),
                    write.shard(), write.spec().epoch(), write.why()));
            if (write.failed()) {
                fail(write.shard());
            }
        }
    }

    private boolean put(ShardInstance at, ShardInstanceSpec spec) {
        String name = at.getMetadata().getName();
        try {
            cache.put(store.update(at.with(spec)));
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() == ShardStore.CONFLICT || e.getCode() == ShardStore.GONE) {
                refresh(name);
                return false;
            }
            if (ShardStore.isUncertain(e)) {
                cache.unsettled(name);
            }
            throw e;
        }
    }

    private void refresh(String name) {
        ShardInstance present = store.get(name);
        if (present != null) {
            cache.put(present);
        }
        // The informer reports a deleted shard. Its slots are paused until then.
    }

    /**
     * Marks a shard as Failed after its lease expired. This only informs users and candidates; safety does not depend
     * on it.
     */
    private void fail(String name) {
        ShardInstance at = cache.get(name).orElseThrow();
        ShardInstanceStatus old = at.statusOrSilent();
        ShardInstanceStatus next = new ShardInstanceStatus(ShardPhase.Failed, old.epoch(), null, null, old.heartbeat(),
                0,
                old.lastHeartbeat(), 0, old.capacity(), 0, 0, List.of(), old.processed(), old.failed(),
                old.deadLetters(),
                InstanceConditions.of(ShardPhase.Failed, old.conditions(), clock.instant().toString()),
                old.deadLetterCount(), old.oldestWaiting(), "", null, List.of(), old.retries());
        try {
            cache.put(store.updateStatus(at.with(next)));
        } catch (KubernetesClientException e) {
            log.debug("shard={} is not shown as failed: {}", name, e.getMessage());
        }
    }

    /**
     * Fences writes whose outcome is unknown, by updating the same objects so that a delayed write would conflict.
     *
     * @param epochs the current term's allocator
     * @return whether there were any such writes
     */
    boolean settle(Epochs epochs) {
        List<String> names = cache.unsettled();
        for (String name : names) {
            refresh(name);
            ShardInstance at = cache.get(name).orElseThrow();
            ShardInstanceSpec old = at.getSpec();
            if (Epochs.term(old.epoch()) > Epochs.term(epochs.last()) || put(at, old.withEpoch(epochs.next()))) {
                cache.settled(name);
            }
        }
        return !names.isEmpty();
    }

    /** Deletes a shard that has no slots and no worker. */
    void remove(ShardInstance shard) {
        try {
            store.delete(shard);
            cache.remove(shard);
            log.info("shard={} is removed: it has no keys and no worker", shard.getMetadata().getName());
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT && e.getCode() != ShardStore.GONE) {
                throw e;
            }
            refresh(shard.getMetadata().getName());
        }
    }
}
