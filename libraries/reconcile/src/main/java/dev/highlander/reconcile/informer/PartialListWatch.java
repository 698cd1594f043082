package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A part of a collection, which may change. What is kept is not listed again: what comes to the part is listed at the revision that the watch has come to, and
 * one watch of the new part goes on from there.
 *
 * <p>A server that does not know parts sends everything, and says so by not naming the selector in its list. Then everything is kept, and the part is no matter.
 */
final class PartialListWatch<T extends HasMetadata> implements ListWatch<T> {
    /** A collection of which parts can be asked for; an empty selector means all of it. */
    interface Source<T> {
        /**
         * Lists.
         *
         * @param exactly at which revision; empty for the newest
         */
        Listed<T> list(String selector, String exactly) throws IOException, InterruptedException;

        /** Like {@link ListWatch#watch}, and returns as well when {@code enough} is complete. */
        void watch(String revision, String selector, Consumer<Change<T>> sink, CompletableFuture<?> enough)
                throws IOException, InterruptedException;
    }

    private final Source<T> source;
    private final LocalCopy<T> copy;
    private volatile Wanted wanted;
    /** What the copy holds; null for everything. Written by the reflector's thread alone. */
    private volatile @Nullable Part held;
    /** Whether the last whole list is in the copy. */
    private volatile boolean begun;

    /**
     * A part that is wanted.
     *
     * @param over complete when another one is
     */
    private record Wanted(Part part, CompletableFuture<Void> over) {}

    PartialListWatch(Source<T> source, LocalCopy<T> copy, Part first) {
        this.source = source;
        this.copy = copy;
        this.wanted = new Wanted(first, new CompletableFuture<>());
    }

    /** From now on another part is followed. Returns at once. */
    synchronized void follow(Part part) {
        Wanted before = wanted;
        if (!part.equals(before.part)) {
            wanted = new Wanted(part, new CompletableFuture<>());
            before.over.complete(null);
        }
    }

    /** Whether the copy holds all of a part. */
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
        // The list is in the copy by now.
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

    /** Brings the copy, which has come to a revision, from the part that it holds to another one at that revision. */
    private void adjust(Part part, String revision) throws IOException, InterruptedException {
        Part before = held;
        if (before == null || part.equals(before)) {
            return;
        }
        Part gained = part.minus(before);
        if (gained != null) {
            Listed<T> listed = source.list(gained.selector(), revision);
            copy.include(listed.items().stream().filter(object -> gained.has(uid(object))).toList());
        }
        copy.exclude(object -> !part.has(uid(object)));
        held = part;
    }

    private static String uid(HasMetadata object) {
        return Objects.requireNonNullElse(object.getMetadata().getUid(), "");
    }

    /** Lets changes through while it is open: what an ended watch has still to say must not come between those of the next. */
    private static final class Gate<T extends HasMetadata> implements Consumer<Change<T>> {
        private final Consumer<Change<T>> sink;
        /** All below is guarded by this. */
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
