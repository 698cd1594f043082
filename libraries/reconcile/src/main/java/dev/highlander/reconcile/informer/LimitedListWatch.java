package dev.highlander.reconcile.informer;

import dev.highlander.reconcile.NamespacedName;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * A {@link ListWatch} that drops the objects that exceed its {@link Limits}. It does so page by page, so a list needs
 * no more memory than its result.
 */
final class LimitedListWatch<T extends HasMetadata> implements ListWatch<T> {
    private final HttpListWatch<T> source;
    private final InformerCache<T> cache;
    private final Limits<T> limits;
    /** Released when the limits' predicates can be evaluated. */
    private final CountDownLatch ready;
    private final Consumer<? super T> dropped;

    LimitedListWatch(HttpListWatch<T> source, InformerCache<T> cache, Limits<T> limits, CountDownLatch ready,
            Consumer<? super T> dropped) {
        this.source = source;
        this.cache = cache;
        this.limits = limits;
        this.ready = ready;
        this.dropped = dropped;
    }

    @Override
    public Listed<T> list() throws IOException, InterruptedException {
        ready.await();
        limits.clear();
        Map<NamespacedName, T> kept = new LinkedHashMap<>();
        Listed<T> listed = source.list("", "", object -> {
            kept.put(NamespacedName.of(object), object);
            limits.admit(object).map(NamespacedName::of).ifPresent(kept::remove);
        });
        return new Listed<>(listed.revision(), List.copyOf(kept.values()));
    }

    @Override
    public void watch(String revision, Consumer<Change<T>> sink) throws IOException, InterruptedException {
        source.watch(revision, change -> {
            sink.accept(change);
            switch (change.type()) {
                case ADDED, MODIFIED -> limits.admit(change.object()).ifPresent(oldest -> {
                    cache.forget(oldest);
                    dropped.accept(oldest);
                });
                case DELETED -> limits.remove(change.object());
                case BOOKMARK -> {
                    // A bookmark carries no object.
                }
            }
        });
    }
}
