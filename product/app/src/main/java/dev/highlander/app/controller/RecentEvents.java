package dev.highlander.app.controller;

import dev.highlander.console.model.EventView;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.WorkloadController;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A tenant's events as they come: kept for the console, and told to whoever prints them. Thread-safe. */
public final class RecentEvents implements AutoCloseable {
    private static final int LIMIT = 200;

    private final InstantSource clock;
    private final Instant begin;
    private final Consumer<EventView> listener;
    private final Scope scope;
    private final Informers informers = new Informers();
    private final Informer<Event> all;
    // Guarded by itself.
    private final Deque<Noted> recent = new ArrayDeque<>();

    /** An event, and whether it was known to be the tenant's business when it came. */
    private record Noted(ObjectReference about, EventView view, boolean certain) {}

    /** Whose business events are. */
    interface Scope {
        /** Everybody's. */
        Scope ALL = new Scope() {
            @Override
            public boolean known() {
                return true;
            }

            @Override
            public boolean concerns(ObjectReference about) {
                return true;
            }
        };

        /** Whether enough is known to tell. */
        boolean known();

        /** Whether an event about that object is the tenant's business, as far as is known. */
        boolean concerns(ObjectReference about);

        /** The business of a controller's tenant. */
        static Scope of(WorkloadController controller) {
            return new Scope() {
                @Override
                public boolean known() {
                    return controller.synced();
                }

                @Override
                public boolean concerns(ObjectReference about) {
                    return controller.concerns(about);
                }
            };
        }
    }

    /**
     * Follows the events of a cluster.
     *
     * @param scope which of them matter; of those that come before that is known it is asked again later
     * @param listener told of events since this moment; must not block
     */
    RecentEvents(KubernetesClient client, InstantSource clock, Scope scope, Consumer<EventView> listener) {
        this.scope = scope;
        this.clock = clock;
        // Events tell whole seconds, so those of the present one count as new.
        this.begin = clock.instant().minusSeconds(1);
        this.listener = listener;
        this.all = informers.watch(client, Event.class).handler(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Event event) {
                take(event);
            }

            @Override
            public void onUpdate(Event before, Event event) {
                take(event);
            }

            @Override
            public void onDelete(Event event, boolean finalStateUnknown) {
                // an event that has expired has still happened
            }
        }).start();
    }

    List<EventView> newestFirst() {
        synchronized (recent) {
            return recent.stream().filter(noted -> noted.certain || scope.concerns(noted.about)).map(Noted::view)
                    .toList();
        }
    }

    /** The events that the cluster still has about some objects, the newest first. */
    List<EventView> about(Predicate<ObjectReference> objects) {
        // Times are whole seconds; within one, the resource versions tell the order.
        Function<Event, String> version = event -> orEmpty(event.getMetadata().getResourceVersion());
        return all.list().stream().filter(event -> objects.test(event.getInvolvedObject()))
                .sorted(Comparator.comparing(this::time).thenComparing(version.andThen(String::length))
                        .thenComparing(version).reversed())
                .limit(LIMIT).map(this::view).toList();
    }

    @Override
    public void close() {
        informers.close();
    }

    private void take(Event event) {
        boolean certain = scope.known();
        if (certain && !scope.concerns(event.getInvolvedObject())) {
            return;
        }
        EventView view = view(event);
        synchronized (recent) {
            recent.addFirst(new Noted(event.getInvolvedObject(), view, certain));
            while (recent.size() > LIMIT) {
                recent.removeLast();
            }
        }
        if (certain && !view.at().isBefore(begin)) {
            listener.accept(view);
        }
    }

    private EventView view(Event event) {
        ObjectReference about = event.getInvolvedObject();
        String place = about.getNamespace() == null || about.getNamespace().isEmpty() ? "" : about.getNamespace() + "/";
        int count = event.getCount() == null ? 1 : Math.max(1, event.getCount());
        return new EventView(time(event), "Warning".equals(event.getType()), orEmpty(event.getReason()),
                orEmpty(about.getKind()) + " " + place + orEmpty(about.getName()), orEmpty(event.getMessage()), count);
    }

    private Instant time(Event event) {
        return Stream.of(orEmpty(event.getLastTimestamp()),
                event.getEventTime() == null ? "" : orEmpty(event.getEventTime().getTime()),
                orEmpty(event.getMetadata().getCreationTimestamp()))
                .flatMap(text -> parsed(text).stream())
                .findFirst()
                .orElseGet(clock::instant);
    }

    private static Optional<Instant> parsed(String text) {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
