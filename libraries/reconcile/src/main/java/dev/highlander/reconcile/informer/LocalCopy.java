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
 * The objects of a collection by name and by index, and who is told of their changes.
 *
 * <p>Thread-safe. Changes and the handlers they are shown to go one after the other; reads never wait, not even for a handler, so
 * handlers may read any copy.
 */
final class LocalCopy<T extends HasMetadata> {
    private static final Logger log = LoggerFactory.getLogger(LocalCopy.class);

    private final Map<String, T> objects = new ConcurrentHashMap<>();
    private final Map<String, Index<T>> indexes = new HashMap<>();
    private final ReentrantLock changing = new ReentrantLock();
    /** The newest revision that the objects show; set before handlers hear of it. */
    private volatile @Nullable String revision;
    /** Guarded by the lock. */
    private final List<ResourceEventHandler<? super T>> handlers = new ArrayList<>();

    /** A copy with these indexes: each gives the values under which an object is found. */
    LocalCopy(Map<String, Function<T, List<String>>> indexes) {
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

    /** The newest revision that this has come to, or null before the first list. Never ahead of the objects. */
    @Nullable
    String revision() {
        return revision;
    }

    /** Nothing has changed up to that revision. */
    void reached(@Nullable String newest) {
        revision = newest;
    }

    /** Adds a handler, and shows it all objects that are there. */
    void add(ResourceEventHandler<? super T> handler) {
        changing.lock();
        try {
            handlers.add(handler);
            objects.values().forEach(object -> quietly(() -> handler.onAdd(object)));
        } finally {
            changing.unlock();
        }
    }

    /** The object is there, be it new or changed. */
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

    /** The object is gone; {@code last} is its last state. If that was unreadable, handlers get the cached one. */
    void remove(T last, boolean readable) {
        changing.lock();
        try {
            remove(key(last), readable ? last : null, !readable, revision(last));
        } finally {
            changing.unlock();
        }
    }

    /** The collection is this and nothing else, at that revision; changes that nobody told of are told now. */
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

    /** These belong to the collection, too, as it is at its present revision. */
    void include(Collection<T> others) {
        changing.lock();
        try {
            others.forEach(object -> put(object, revision));
        } finally {
            changing.unlock();
        }
    }

    /** Some are of no interest any more. They are not gone, so no handler is told. */
    void exclude(Predicate<T> unwanted) {
        changing.lock();
        try {
            list().stream().filter(unwanted).forEach(this::forget);
        } finally {
            changing.unlock();
        }
    }

    /** The same for one. */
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
            // One handler's fault must not cost the others the change.
            log.error("a handler of changes failed", e);
        }
    }

    private static String key(HasMetadata object) {
        return NamespacedName.of(object).toString();
    }

    private static @Nullable String revision(HasMetadata object) {
        return object.getMetadata().getResourceVersion();
    }

    /** Written under the copy's lock only. */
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
