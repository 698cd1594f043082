package dev.highlander.app.controller;

import dev.highlander.app.controller.console.WorkloadDetails;
import dev.highlander.console.model.EventView;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.workloads.controller.WorkloadController;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A tenant's recent events, cached for the console and passed to a listener. Thread-safe. */
public final class RecentEvents implements AutoCloseable {
    /** Applies separately to the workloads' events and to their pods' events. */
    private static final int LIMIT = 200;
    /** Kept in case their objects have yet to reach the controller's cache. */
    private static final int MAX_FOREIGN = 1000;
    private static final int MAX_OWN = 20_000;

    private final InstantSource clock;
    private final Instant begin;
    private final Consumer<EventView> listener;
    private final Scope scope;
    private final Informers informers = new Informers();
    private final Informer<Event> all;
    // The fields below are guarded by {@code recent}.
    private final Deque<Noted> recent = new ArrayDeque<>();
    private final Deque<Noted> recentOfPods = new ArrayDeque<>();
    private long arrivals;

    private record Noted(long arrival, EventView view) {}

    /** Selects the events of a tenant. */
    interface Scope {
        /** Selects all events. */
        Scope ALL = new Scope() {
            @Override
            public CompletionStage<Void> known() {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public boolean concerns(ObjectReference about) {
                return true;
            }
        };

        /** Completes when {@link #concerns} can be asked. */
        CompletionStage<Void> known();

        /** Whether an event about that object belongs to the tenant, as far as is known. */
        boolean concerns(ObjectReference about);

        /** Selects the events of a controller's tenant. */
        static Scope of(WorkloadController controller) {
            return new Scope() {
                @Override
                public CompletionStage<Void> known() {
                    return controller.queries().whenObjectsKnown();
                }

                @Override
                public boolean concerns(ObjectReference about) {
                    return controller.queries().concerns(about);
                }
            };
        }
    }

    /**
     * Watches the events of a cluster.
     *
     * @param scope selects the events to keep
     * @param listener receives new events; must not block
     */
    RecentEvents(KubernetesClient client, InstantSource clock, Scope scope, Consumer<EventView> listener) {
        this.scope = scope;
        this.clock = clock;
        // Event times have whole seconds, so events of the current second count as new.
        this.begin = clock.instant().minusSeconds(1);
        this.listener = listener;
        this.all = informers.watch(client, Event.class).limitAfter(scope.known())
                .limit(event -> !scope.concerns(event.getInvolvedObject()), MAX_FOREIGN).limit(_ -> true, MAX_OWN)
                .handler(new ResourceEventHandler<>() {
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
                        // expired events stay in the list
                    }
                }).start();
    }

    /** Follows all events of a cluster, and passes the new ones to a listener that must not block. */
    public static RecentEvents ofCluster(KubernetesClient client, InstantSource clock, Consumer<EventView> listener) {
        return new RecentEvents(client, clock, Scope.ALL, listener);
    }

    List<EventView> newestFirst() {
        synchronized (recent) {
            return Stream.concat(recent.stream(), recentOfPods.stream())
                    .sorted(Comparator.comparingLong(Noted::arrival).reversed()).map(Noted::view).toList();
        }
    }

    /** The events that the cluster still has about some objects, the newest first. */
    List<EventView> about(Predicate<ObjectReference> objects) {
        return about(all.list(), objects, clock);
    }

    /** Those of these events that are about some objects, the newest first. */
    public static List<EventView> about(List<Event> events, Predicate<ObjectReference> objects, InstantSource clock) {
        // Times are whole seconds; within one, the resource versions tell the order.
        Function<Event, String> version = event -> orEmpty(event.getMetadata().getResourceVersion());
        return EventView.firstOfEach(events.stream().filter(event -> objects.test(event.getInvolvedObject()))
                .sorted(Comparator.comparing((Event event) -> time(event, clock))
                        .thenComparing(version.andThen(String::length))
                        .thenComparing(version).reversed())
                .map(event -> WorkloadDetails.view(event, time(event, clock))).toList(), LIMIT);
    }

    @Override
    public void close() {
        informers.close();
    }

    private void take(Event event) {
        if (!scope.concerns(event.getInvolvedObject())) {
            return;
        }
        EventView view = view(event);
        synchronized (recent) {
            Deque<Noted> alike = view.own() ? recent : recentOfPods;
            alike.addFirst(new Noted(arrivals++, view));
            if (alike.size() > LIMIT) {
                alike.removeLast();
            }
        }
        if (!view.at().isBefore(begin)) {
            listener.accept(view);
        }
    }

    private EventView view(Event event) {
        return WorkloadDetails.view(event, time(event, clock));
    }

    private static Instant time(Event event, InstantSource clock) {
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
