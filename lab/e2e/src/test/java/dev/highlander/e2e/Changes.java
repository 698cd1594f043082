package dev.highlander.e2e;

import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** Every state of some objects from now on, with the time at which a watch delivered it. The API's own timestamps are whole seconds. */
final class Changes<T> implements AutoCloseable {
    private final List<Change<T>> changes = new CopyOnWriteArrayList<>();
    private final SharedIndexInformer<T> informer;

    record Change<T>(Instant time, T object, boolean removed) {}

    Changes(Informable<T> objects, InstantSource clock) {
        informer = objects.inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(T object) {
                changes.add(new Change<>(clock.instant(), object, false));
            }

            @Override
            public void onUpdate(T before, T object) {
                onAdd(object);
            }

            @Override
            public void onDelete(T object, boolean stale) {
                changes.add(new Change<>(clock.instant(), object, true));
            }
        });
    }

    List<Change<T>> all() {
        return List.copyOf(changes);
    }

    Optional<Instant> first(Instant after, Predicate<Change<T>> condition) {
        return changes.stream().filter(change -> change.time.isAfter(after)).filter(condition).map(Change::time)
                .findFirst();
    }

    @Override
    public void close() {
        informer.close();
    }
}
