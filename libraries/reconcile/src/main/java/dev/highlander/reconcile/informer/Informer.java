package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of a collection that follows its source. Its objects are shared: who wants to change one changes a copy.
 *
 * <p>Made by {@link Informers}, which also ends it. Thread-safe; reads never wait.
 *
 * @param <T> the kind of object
 */
public final class Informer<T extends HasMetadata> {
    private final LocalCopy<T> copy;
    private final Reflector<T> reflector;
    /** Null if it follows all of its collection. */
    private final @Nullable PartialListWatch<T> parts;
    private final Thread thread;

    /** @param parts where its objects come from, if that can be told which of them are wanted */
    Informer(String name, LocalCopy<T> copy, Reflector<T> reflector, @Nullable PartialListWatch<T> parts) {
        this.copy = copy;
        this.reflector = reflector;
        this.parts = parts;
        this.thread = Thread.ofVirtual().name("informer " + name).unstarted(reflector);
    }

    /** The object of that name, {@code namespace/name} or the name alone, as far as is known here. */
    public @Nullable T get(String key) {
        return copy.get(key);
    }

    /** All objects, in no order. */
    public List<T> list() {
        return copy.list();
    }

    /**
     * The objects that have a value in an index.
     *
     * @throws IllegalArgumentException the informer was not made with such an index
     */
    public List<T> byIndex(String index, String value) {
        return copy.byIndex(index, value);
    }

    /** The newest revision that this has come to, or null before the first list; never ahead of the objects that it shows. */
    public @Nullable String revision() {
        return copy.revision();
    }

    /** The last error, while the cache is stale until a list succeeds; otherwise empty. */
    public Optional<String> listFailure() {
        return reflector.listFailure();
    }

    /**
     * Gives {@code sink} the keys that changes concern, beginning with those of all objects that are here; for an informer that several
     * controllers share. See {@link Informers.Source#feedAll}.
     */
    public <K> void feed(Function<? super T, ? extends Collection<? extends K>> keys, Consumer<K> sink) {
        copy.add(new Feed<>(keys, sink));
    }

    /**
     * Follows another part of the collection from now on; what was in both is not read again. Returns at once. Objects that come to the part are shown to handlers as
     * added; those that leave it are forgotten without a word. A server that knows no parts sends everything, and then everything is here.
     *
     * @throws IllegalStateException the informer was not made with {@link Informers.Source#part}
     */
    public void follow(Part other) {
        parts().follow(other);
    }

    /**
     * Whether all objects of a part are here.
     *
     * @throws IllegalStateException the informer was not made with {@link Informers.Source#part}
     */
    public boolean holds(Part some) {
        return parts().holds(some);
    }

    private PartialListWatch<T> parts() {
        if (parts == null) {
            throw new IllegalStateException(thread.getName() + " follows all of its collection");
        }
        return parts;
    }

    /** Complete when the first list is here and has been shown to every handler. */
    CompletableFuture<Void> synced() {
        return reflector.synced();
    }

    void start() {
        thread.start();
    }

    void stop() {
        thread.interrupt();
    }

    /** Turns changes into keys. */
    record Feed<T, K>(Function<? super T, ? extends Collection<? extends K>> keys, Consumer<K> sink)
            implements
                ResourceEventHandler<T> {
        @Override
        public void onAdd(T added) {
            keys.apply(added).forEach(sink);
        }

        @Override
        public void onUpdate(T before, T after) {
            Collection<? extends K> former = keys.apply(before);
            Collection<? extends K> present = keys.apply(after);
            if (present.size() <= 1 && present.containsAll(former)) {
                present.forEach(sink);
                return;
            }
            LinkedHashSet<K> concerned = new LinkedHashSet<>(former);
            concerned.addAll(present);
            concerned.forEach(sink);
        }

        @Override
        public void onDelete(T last, boolean finalStateUnknown) {
            keys.apply(last).forEach(sink);
        }
    }
}
