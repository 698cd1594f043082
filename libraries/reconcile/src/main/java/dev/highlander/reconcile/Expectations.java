package dev.highlander.reconcile;

import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a reconciler's writes until its informer cache reflects them, so that it does not act twice on stale data.
 *
 * <p>It checks the cache instead of counting watch events, which may arrive before the write's response. A write is
 * observed when the cached object, or the cache as a whole, has reached the write's resourceVersion (resourceVersions
 * form one increasing sequence). A deletion is observed when the object is gone, replaced, or has a deletionTimestamp.
 * Expectations expire after a timeout, so that a lost event cannot block a controller forever. Thread-safe.
 *
 * @param <K> the reconciler's key type
 */
public final class Expectations<K> {
    private final Function<NamespacedName, @Nullable HasMetadata> find;
    private final Supplier<@Nullable String> revision;
    private final TimeSource time;
    private final Duration timeout;
    /** Holds only keys with pending writes. */
    private final ConcurrentHashMap<K, Pending> pending = new ConcurrentHashMap<>();

    /** A key's pending writes, as an immutable linked list, so that adding one takes constant time. */
    private record Pending(Awaited one, @Nullable Pending others) {}

    private sealed interface Awaited {
        long since();

        record Written(NamespacedName object, long version, long since) implements Awaited {}

        record Deleted(NamespacedName object, String uid, long since) implements Awaited {}
    }

    /**
     * Creates expectations that are checked against the given cache.
     *
     * @param find looks up a cached object; returns null if it is absent
     * @param revision returns the cache's latest resourceVersion, or null before the first list
     * @param timeout the timeout after which an unobserved write expires
     */
    public Expectations(Function<NamespacedName, @Nullable HasMetadata> find, Supplier<@Nullable String> revision,
            TimeSource time,
            Duration timeout) {
        this.find = find;
        this.revision = revision;
        this.time = time;
        this.timeout = timeout;
    }

    /** Records a create or update for {@code key}. {@code answer} is the object that the API server returned. */
    public void written(K key, HasMetadata answer) {
        written(key, NamespacedName.of(answer), answer.getMetadata().getResourceVersion());
    }

    /** Records a create or update by the name and resourceVersion in the response. */
    public void written(K key, NamespacedName object, String resourceVersion) {
        add(key, new Awaited.Written(object, version(resourceVersion), time.nanos()));
    }

    /** Records a delete request for {@code object}. */
    public void deleted(K key, HasMetadata object) {
        add(key, new Awaited.Deleted(NamespacedName.of(object), object.getMetadata().getUid(), time.nanos()));
    }

    /**
     * Returns whether all expectations of {@code key} are satisfied or expired. If not, the reconciler should wait for
     * the next event.
     */
    public boolean met(K key) {
        if (pending.isEmpty()) {
            return true;
        }
        // Read the resourceVersion before the objects, so that it is never newer than they are.
        long reached = version(revision.get());
        return pending.computeIfPresent(key, (ignored, awaited) -> {
            Pending left = null;
            for (Pending at = awaited; at != null; at = at.others) {
                if (!seen(at.one, reached) && time.since(at.one.since()).compareTo(timeout) < 0) {
                    left = new Pending(at.one, left);
                }
            }
            return left;
        }) == null;
    }

    /** Discards the expectations of {@code key}, for example because its object was deleted. */
    public void forget(K key) {
        pending.remove(key);
    }

    private void add(K key, Awaited awaited) {
        pending.compute(key, (ignored, known) -> new Pending(awaited, known));
    }

    private boolean seen(Awaited awaited, long reached) {
        return switch (awaited) {
            case Awaited.Written(var name, long version, var ignored) -> {
                HasMetadata cached = reached >= version ? null : find.apply(name);
                yield reached >= version
                        || (cached != null && version(cached.getMetadata().getResourceVersion()) >= version);
            }
            case Awaited.Deleted(var name, String uid, var ignored) -> {
                HasMetadata cached = find.apply(name);
                yield cached == null || !uid.equals(cached.getMetadata().getUid())
                        || cached.getMetadata().getDeletionTimestamp() != null;
            }
        };
    }

    /** Parses a resourceVersion. A missing or non-numeric one counts as the oldest. */
    private static long version(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return 0;
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException ignored) {
            return 0;
        }
    }
}
