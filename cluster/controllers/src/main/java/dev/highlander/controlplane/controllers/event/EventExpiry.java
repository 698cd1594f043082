package dev.highlander.controlplane.controllers.event;

import dev.highlander.controlplane.controllers.loop.ControlLoop;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventList;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes Events whose TTL has expired. It lists them in pages without a cache, and lists again when the next one can
 * have expired.
 */
public final class EventExpiry implements ControlLoop {
    /** Kubernetes' default event TTL. */
    public static final Duration LIFE = Duration.ofHours(1);
    private static final Duration ROUND = Duration.ofMinutes(2);
    private static final long PAGE = 500;
    private static final String ONLY = "events";

    private final KubernetesClient client;
    private final Duration life;
    private final InstantSource clock;
    private final Controller<String> controller;

    /**
     * Creates the controller without starting it.
     *
     * @param life the TTL, counted from an event's last occurrence
     * @param clock the wall clock, which is compared with the events' timestamps
     */
    public EventExpiry(KubernetesClient client, Duration life, TimeSource time, InstantSource clock) {
        this.client = client;
        this.life = life;
        this.clock = clock;
        this.controller = Controller.named("event-expiry").reconciler(this::reconcile).time(time).build();
    }

    @Override
    public void start() {
        controller.start();
        controller.enqueue(ONLY);
    }

    @Override
    public void close() {
        controller.close();
    }

    private Outcome reconcile(String once) {
        Instant bound = clock.instant().minus(life);
        Instant oldestKept = bound.plus(life);
        String next = null;
        do {
            EventList page = client.v1().events().inAnyNamespace()
                    .list(new ListOptionsBuilder().withLimit(PAGE).withContinue(next).build());
            for (Event event : page.getItems()) {
                Instant last = last(event).orElse(Instant.MAX);
                if (last.isBefore(bound)) {
                    delete(event);
                } else if (last.isBefore(oldestKept)) {
                    oldestKept = last;
                }
            }
            next = page.getMetadata().getContinue();
        } while (next != null && !next.isEmpty());
        return Outcome.again(untilNextRound(oldestKept.plus(life), clock.instant()));
    }

    /**
     * Returns the delay until the next scan. Events created meanwhile expire later than any already seen, because their
     * creation time counts too.
     */
    static Duration untilNextRound(Instant firstExpiry, Instant now) {
        Duration left = Duration.between(now, firstExpiry);
        return left.compareTo(ROUND) > 0 ? left : ROUND;
    }

    /**
     * Returns the event's latest timestamp. If it has no valid one, the result is empty and the event never expires.
     */
    static Optional<Instant> last(Event event) {
        return Stream
                .of(event.getSeries() == null || event.getSeries().getLastObservedTime() == null
                        ? null
                        : event.getSeries().getLastObservedTime().getTime(), event.getLastTimestamp(),
                        event.getEventTime() == null ? null : event.getEventTime().getTime(),
                        event.getMetadata().getCreationTimestamp())
                .flatMap(text -> parse(text).stream()).max(Instant::compareTo);
    }

    private static Optional<Instant> parse(@Nullable String text) {
        try {
            return text == null ? Optional.empty() : Optional.of(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    private void delete(Event event) {
        var meta = event.getMetadata();
        try {
            // The resourceVersion precondition protects an event that has just recurred.
            client.raw("/api/v1/namespaces/" + meta.getNamespace() + "/events/" + meta.getName(), "DELETE",
                    new DeleteOptionsBuilder().withNewPreconditions().withUid(meta.getUid())
                            .withResourceVersion(meta.getResourceVersion())
                            .endPreconditions().build());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 404 && e.getCode() != 409) {
                throw e;
            }
        }
    }
}
