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
 * A cache of one resource, kept up to date by list and watch. Cached objects are shared, so copy one before modifying
 * it.
 *
 * <p>{@link Informers} creates and stops informers. Thread-safe; reads never block.
 *
 * @param <T> the object type
 */
public final class Informer<T extends HasMetadata> {
    private final InformerCache<T> cache;
    private final Reflector<T> reflector;
    /** Null unless the informer is sharded. */
    private final @Nullable PartialListWatch<T> parts;
    private final Thread thread;

    Informer(String name, InformerCache<T> cache, Reflector<T> reflector, @Nullable PartialListWatch<T> parts) {
        this.cache = cache;
        this.reflector = reflector;
        this.parts = parts;
        this.thread = Thread.ofVirtual().name("informer " + name).unstarted(reflector);
    }

    /** Returns the cached object, or null. The key is {@code namespace/name}, or the name if cluster-scoped. */
    public @Nullable T get(String key) {
        return cache.get(key);
    }

    /** Returns all cached objects, in no particular order. */
    public List<T> list() {
        return cache.list();
    }

    /**
     * Returns the objects that are indexed under a value.
     *
     * @throws IllegalArgumentException if the informer has no such index
     */
    public List<T> byIndex(String index, String value) {
        return cache.byIndex(index, value);
    }

    /**
     * Returns the last synced resourceVersion, or null before the first list. It is never ahead of the cached objects.
     */
    public @Nullable String revision() {
        return cache.revision();
    }

    /** Returns the last error while the cache is stale and needs a successful list; otherwise empty. */
    public Optional<String> listFailure() {
        return reflector.listFailure();
    }

    /**
     * Passes the keys affected by each change to {@code sink}, starting with those of all cached objects. Use it to
     * share an informer between controllers. See {@link Informers.Source#feedAll}.
     */
    public <K> void feed(Function<? super T, ? extends Collection<? extends K>> keys, Consumer<K> sink) {
        cache.add(new Feed<>(keys, sink));
    }

    /**
     * Switches to another shard of the collection, without relisting the overlap. Returns immediately. Handlers see
     * objects that enter the shard as added, and are not notified of those that leave it. If the server does not
     * support shard selectors, the cache holds all objects.
     *
     * @throws IllegalStateException if the informer was not built with {@link Informers.Source#part}
     */
    public void follow(Part other) {
        parts().follow(other);
    }

    /**
     * Returns whether the cache holds all objects of the given shard.
     *
     * @throws IllegalStateException if the informer was not built with {@link Informers.Source#part}
     */
    public boolean holds(Part some) {
        return parts().holds(some);
    }

    private PartialListWatch<T> parts() {
        if (parts == null) {
            throw new IllegalStateException(thread.getName() + " is not sharded; build it with part(...)");
        }
        return parts;
    }

    /** Completes when the initial list is cached and has been delivered to every handler. */
    CompletableFuture<Void> synced() {
        return reflector.synced();
    }

    void start() {
        thread.start();
    }

    void stop() {
        thread.interrupt();
    }

    /** An event handler that maps changed objects to work queue keys. */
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
