package dev.highlander.reconcile.informer;

import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An informer's cache: objects by key and by index, and the handlers to notify of changes.
 *
 * <p>Thread-safe. Updates and handler calls are serialized. Reads never block, even on a handler, so handlers may read
 * any cache.
 */
final class InformerCache<T extends HasMetadata> {
    private static final Logger log = LoggerFactory.getLogger(InformerCache.class);

    private final Map<String, T> objects = new ConcurrentHashMap<>();
    private final Map<String, Index<T>> indexes = new HashMap<>();
    private final ReentrantLock changing = new ReentrantLock();
    /** The last synced resourceVersion. Set before handlers are notified. */
    private volatile @Nullable String revision;
    /** Guarded by the lock. */
    private final List<ResourceEventHandler<? super T>> handlers = new ArrayList<>();

    /** Creates a cache. Each index function returns the values to index an object under. */
    InformerCache(Map<String, Function<T, List<String>>> indexes) {
        indexes.forEach((name, values) -> this.indexes.put(name, new Index<>(values)));
    }

    @Nullable
    T get(String key) {
        return objects.get(key);
    }

    /** The cached instance if it has this object's resourceVersion, else the object. */
    T intern(T object) {
        T cached = objects.get(key(object));
        return cached != null && Objects.equals(revision(cached), revision(object)) ? cached : object;
    }

    List<T> list() {
        return List.copyOf(objects.values());
    }

    List<T> byIndex(String name, String value) {
        Index<T> index = indexes.get(name);
        if (index == null) {
            throw new IllegalArgumentException("there is no index " + name + "; there are " + indexes.keySet());
        }
        return index.find(value);
    }

    /** The last synced resourceVersion, or null before the first list. Never ahead of the objects. */
    @Nullable
    String revision() {
        return revision;
    }

    /** Advances the resourceVersion without changing any object. */
    void reached(@Nullable String newest) {
        revision = newest;
    }

    /** Adds a handler and replays all cached objects to it. */
    void add(ResourceEventHandler<? super T> handler) {
        changing.lock();
        try {
            handlers.add(handler);
            objects.values().forEach(object -> quietly(() -> handler.onAdd(object)));
        } finally {
            changing.unlock();
        }
    }

    /** Adds or updates an object. */
    void put(T object) {
        changing.lock();
        try {
            put(object, revision(object));
        } finally {
            changing.unlock();
        }
    }

    private void put(T object, @Nullable String newest) {
        String key = key(object);
        T before = objects.put(key, object);
        indexes.values().forEach(index -> index.move(key, before, object));
        revision = newest;
        if (before == null) {
            handlers.forEach(handler -> quietly(() -> handler.onAdd(object)));
        } else if (!Objects.equals(revision(before), revision(object))) {
            handlers.forEach(handler -> quietly(() -> handler.onUpdate(before, object)));
        }
    }

    /**
     * Removes a deleted object. Handlers get its final state {@code last}, or the cached state if that was unreadable.
     */
    void remove(T last, boolean readable) {
        changing.lock();
        try {
            remove(key(last), readable ? last : null, !readable, revision(last));
        } finally {
            changing.unlock();
        }
    }

    /** Replaces the contents with the result of a list, and notifies handlers of the differences. */
    void replace(Collection<T> present, @Nullable String listed) {
        changing.lock();
        try {
            Map<String, T> wanted = HashMap.newHashMap(present.size());
            present.forEach(object -> wanted.put(key(object), object));
            for (String key : List.copyOf(objects.keySet())) {
                if (!wanted.containsKey(key)) {
                    remove(key, null, true, revision);
                }
            }
            present.forEach(object -> put(object, revision));
            revision = listed;
        } finally {
            changing.unlock();
        }
    }

    /** Adds objects that were listed at the cache's current resourceVersion. */
    void include(Collection<T> others) {
        changing.lock();
        try {
            others.forEach(object -> put(object, revision));
        } finally {
            changing.unlock();
        }
    }

    /** Evicts matching objects. They were not deleted, so handlers are not notified. */
    void exclude(Predicate<T> unwanted) {
        changing.lock();
        try {
            list().stream().filter(unwanted).forEach(this::forget);
        } finally {
            changing.unlock();
        }
    }

    /** Evicts one object without notifying handlers. */
    void forget(T object) {
        changing.lock();
        try {
            String key = key(object);
            T before = objects.remove(key);
            indexes.values().forEach(index -> index.move(key, before, null));
        } finally {
            changing.unlock();
        }
    }

    private void remove(String key, @Nullable T last, boolean finalStateUnknown, @Nullable String newest) {
        T before = objects.remove(key);
        if (before != null) {
            indexes.values().forEach(index -> index.move(key, before, null));
        }
        revision = newest;
        if (before == null) {
            return;
        }
        T shown = last == null ? before : last;
        handlers.forEach(handler -> quietly(() -> handler.onDelete(shown, finalStateUnknown)));
    }

    private static void quietly(Runnable handling) {
        try {
            handling.run();
        } catch (RuntimeException e) {
            // A failing handler must not keep the event from the others.
            log.error("an informer's event handler failed", e);
        }
    }

    private static String key(HasMetadata object) {
        return NamespacedName.of(object).toString();
    }

    private static @Nullable String revision(HasMetadata object) {
        return object.getMetadata().getResourceVersion();
    }

    /** Modified only under the cache's lock. */
    private static final class Index<T extends HasMetadata> {
        private final Function<T, List<String>> values;
        private final Map<String, Map<String, T>> found = new ConcurrentHashMap<>();

        Index(Function<T, List<String>> values) {
            this.values = values;
        }

        List<T> find(String value) {
            Map<String, T> objects = found.get(value);
            return objects == null ? List.of() : List.copyOf(objects.values());
        }

        private List<String> valuesOf(T object) {
            try {
                return values.apply(object);
            } catch (RuntimeException e) {
                log.error("event=object-not-indexed object={}", key(object), e);
                return List.of();
            }
        }

        void move(String key, @Nullable T before, @Nullable T after) {
            List<String> now = after == null ? List.of() : valuesOf(after);
            // Added first: a reader that no longer finds an object under its old value finds it under the new one.
            if (after != null) {
                now.forEach(
                        value -> found.computeIfAbsent(value, ignored -> new ConcurrentHashMap<>()).put(key, after));
            }
            if (before != null) {
                for (String value : valuesOf(before)) {
                    if (!now.contains(value)) {
                        found.computeIfPresent(value, (ignored, objects) -> {
                            objects.remove(key);
                            return objects.isEmpty() ? null : objects;
                        });
                    }
                }
            }
        }
    }
}
