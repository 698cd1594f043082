package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists and watches a shard ({@link Part}) of a collection. When the shard changes, only the gained objects are listed,
 * at the watch's current resourceVersion. A single watch of the new shard continues from there.
 *
 * <p>A server without shard selectors sends everything, and does not echo the selector in its list. In that case all
 * objects are cached and the shard is ignored.
 */
final class PartialListWatch<T extends HasMetadata> implements ListWatch<T> {
    /** Lists and watches with a shard selector. An empty selector selects everything. */
    interface Source<T> {
        /**
         * Lists the selected objects.
         *
         * @param revision the exact resourceVersion to list at; empty for the latest
         */
        Listed<T> list(String selector, String revision) throws IOException, InterruptedException;

        /** Like {@link ListWatch#watch}, and returns as well when {@code stop} is complete. */
        void watch(String revision, String selector, Consumer<Change<T>> sink, CompletableFuture<?> stop)
                throws IOException, InterruptedException;
    }

    private final Source<T> source;
    private final InformerCache<T> cache;
    private volatile DesiredShard desired;
    /** Null if the whole collection is cached. Written only by the reflector's thread. */
    private volatile @Nullable Part cachedShard;
    /** Whether the last full list has been applied to the cache. */
    private volatile boolean synced;

    /**
     * The shard to cache.
     *
     * @param replaced completes when another shard replaces it
     */
    private record DesiredShard(Part shard, CompletableFuture<Void> replaced) {}

    PartialListWatch(Source<T> source, InformerCache<T> cache, Part initialShard) {
        this.source = source;
        this.cache = cache;
        this.desired = new DesiredShard(initialShard, new CompletableFuture<>());
    }

    /** Switches to another shard. Returns immediately. */
    synchronized void follow(Part shard) {
        DesiredShard previous = desired;
        if (!shard.equals(previous.shard)) {
            desired = new DesiredShard(shard, new CompletableFuture<>());
            previous.replaced.complete(null);
        }
    }

    /** Whether the cache holds the whole shard. */
    boolean holds(Part shard) {
        Part cached = cachedShard;
        return synced && (cached == null || shard.minus(cached) == null);
    }

    @Override
    public Listed<T> list() throws IOException, InterruptedException {
        synced = false;
        Part shard = desired.shard;
        Listed<T> listed = source.list(shard.selector(), "");
        if (!listed.isSelected()) {
            cachedShard = null;
            return listed;
        }
        cachedShard = shard;
        return new Listed<>(listed.revision(), selectMembers(listed, shard), true, listed.unreadable());
    }

    @Override
    public void watch(String revision, Consumer<Change<T>> sink) throws IOException, InterruptedException {
        // The reflector has applied the list by now.
        synced = true;
        EventFilter<T> events = new EventFilter<>(revision, sink);
        DesiredShard watched;
        do {
            watched = desired;
            switchCacheTo(watched.shard, events.revision());
            Part shard = cachedShard;
            events.open(shard);
            try {
                String selector = shard == null ? "" : shard.selector();
                source.watch(events.revision(), selector, events, watched.replaced);
            } finally {
                events.close();
            }
        } while (!watched.equals(desired));
    }

    /** Changes the cache's contents to another shard, at the cache's current resourceVersion. */
    private void switchCacheTo(Part shard, String revision) throws IOException, InterruptedException {
        Part previous = cachedShard;
        if (previous == null || shard.equals(previous)) {
            return;
        }
        Part gained = shard.minus(previous);
        if (gained != null) {
            Listed<T> listed = source.list(gained.selector(), revision);
            cache.include(selectMembers(listed, gained));
        }
        cache.exclude(object -> !shard.has(uid(object)));
        cachedShard = shard;
    }

    /** A shard's selector may select more than the shard. */
    private List<T> selectMembers(Listed<T> listed, Part shard) {
        return listed.items().stream().filter(object -> shard.has(uid(object))).toList();
    }

    private static String uid(HasMetadata object) {
        return Objects.requireNonNullElse(object.getMetadata().getUid(), "");
    }

    /** Forwards events only while open, so that late events of an ended watch do not interleave with the next watch. */
    private static final class EventFilter<T extends HasMetadata> implements Consumer<Change<T>> {
        private final Consumer<Change<T>> sink;
        /** The fields below are guarded by this. */
        private String revision;
        private boolean open;
        private @Nullable Part shard;

        EventFilter(String revision, Consumer<Change<T>> sink) {
            this.revision = revision;
            this.sink = sink;
        }

        synchronized String revision() {
            return revision;
        }

        synchronized void open(@Nullable Part watched) {
            shard = watched;
            open = true;
        }

        synchronized void close() {
            open = false;
        }

        @Override
        public synchronized void accept(Change<T> change) {
            if (!open) {
                return;
            }
            if (change.type() == Type.BOOKMARK || shard == null || shard.has(uid(change.object()))) {
                sink.accept(change);
                revision = change.object().getMetadata().getResourceVersion();
            }
        }
    }
}
