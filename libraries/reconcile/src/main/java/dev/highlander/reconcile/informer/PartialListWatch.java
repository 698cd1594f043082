package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists and watches a shard of a collection. When the shard changes, only the gained objects are listed, at the watch's
 * current resourceVersion. A single watch of the new shard continues from there.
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
         * @param exactly the exact resourceVersion to list at; empty for the latest
         */
        Listed<T> list(String selector, String exactly) throws IOException, InterruptedException;

        /** Like {@link ListWatch#watch}, and returns as well when {@code enough} is complete. */
        void watch(String revision, String selector, Consumer<Change<T>> sink, CompletableFuture<?> enough)
                throws IOException, InterruptedException;
    }

    private final Source<T> source;
    private final InformerCache<T> cache;
    private volatile Wanted wanted;
    /** The shard that is cached; null for everything. Written only by the reflector's thread. */
    private volatile @Nullable Part held;
    /** Whether the last full list has been applied to the cache. */
    private volatile boolean begun;

    /**
     * The desired shard.
     *
     * @param over completes when another shard replaces it
     */
    private record Wanted(Part part, CompletableFuture<Void> over) {}

    PartialListWatch(Source<T> source, InformerCache<T> cache, Part first) {
        this.source = source;
        this.cache = cache;
        this.wanted = new Wanted(first, new CompletableFuture<>());
    }

    /** Switches to another shard. Returns immediately. */
    synchronized void follow(Part part) {
        Wanted before = wanted;
        if (!part.equals(before.part)) {
            wanted = new Wanted(part, new CompletableFuture<>());
            before.over.complete(null);
        }
    }

    /** Whether the cache holds the whole shard. */
    boolean holds(Part part) {
        Part now = held;
        return begun && (now == null || part.minus(now) == null);
    }

    @Override
    public Listed<T> list() throws IOException, InterruptedException {
        begun = false;
        Part part = wanted.part;
        Listed<T> listed = source.list(part.selector(), "");
        held = listed.isSelected() ? part : null;
        return held == null
                ? listed
                : new Listed<>(listed.revision(), listed.items().stream().filter(object -> part.has(uid(object)))
                        .toList(), true, listed.unreadable());
    }

    @Override
    public void watch(String revision, Consumer<Change<T>> sink) throws IOException, InterruptedException {
        // The reflector has applied the list by now.
        begun = true;
        Gate<T> gate = new Gate<>(revision, sink);
        boolean changed;
        do {
            Wanted now = wanted;
            adjust(now.part, gate.revision());
            gate.open(held);
            try {
                source.watch(gate.revision(), held == null ? "" : held.selector(), gate, now.over);
            } finally {
                gate.close();
            }
            changed = !now.equals(wanted);
        } while (changed);
    }

    /** Changes the cache's contents to another shard, at the cache's current resourceVersion. */
    private void adjust(Part part, String revision) throws IOException, InterruptedException {
        Part before = held;
        if (before == null || part.equals(before)) {
            return;
        }
        Part gained = part.minus(before);
        if (gained != null) {
            Listed<T> listed = source.list(gained.selector(), revision);
            cache.include(listed.items().stream().filter(object -> gained.has(uid(object))).toList());
        }
        cache.exclude(object -> !part.has(uid(object)));
        held = part;
    }

    private static String uid(HasMetadata object) {
        return Objects.requireNonNullElse(object.getMetadata().getUid(), "");
    }

    /** Forwards events only while open, so that late events of an ended watch do not interleave with the next watch. */
    private static final class Gate<T extends HasMetadata> implements Consumer<Change<T>> {
        private final Consumer<Change<T>> sink;
        /** The fields below are guarded by this. */
        private String revision;
        private boolean open;
        private @Nullable Part part;

        Gate(String revision, Consumer<Change<T>> sink) {
            this.revision = revision;
            this.sink = sink;
        }

        synchronized String revision() {
            return revision;
        }

        synchronized void open(@Nullable Part now) {
            part = now;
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
            if (change.type() == Type.BOOKMARK || part == null || part.has(uid(change.object()))) {
                sink.accept(change);
                revision = change.object().getMetadata().getResourceVersion();
            }
        }
    }
}
