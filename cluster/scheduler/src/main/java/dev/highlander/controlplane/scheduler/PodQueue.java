package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.rules.ClusterEvent;
import dev.highlander.reconcile.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling queue of pending pods. The monotonic time is passed in. Not thread-safe.
 *
 * <p>A pod is in one of four states:
 * <ul>
 * <li><em>Active</em>: ready for an attempt, ordered by priority and then by arrival.
 * <li><em>Backing off</em>: failed recently. The delay doubles from 1 s to 10 s.
 * <li><em>Unschedulable</em>: waits for a cluster event that may help, for at most five minutes.
 * <li><em>Gated</em>: has scheduling gates.
 * </ul>
 *
 * <p>An event does not shorten a backoff, except after the first attempt. Such failures are often brief, as when a new
 * node is about to become ready, and one immediate retry is cheap.
 */
final class PodQueue {
    static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), 2, Duration.ofSeconds(10), 0);
    static final Duration UNSCHEDULABLE_TIMEOUT = Duration.ofMinutes(5);

    private final Map<String, Waiting> pods = new HashMap<>();
    private final TreeSet<Waiting> active = new TreeSet<>(
            Comparator.comparingInt((Waiting w) -> -w.pod.priority()).thenComparingLong(w -> w.order));
    /** Backing-off and unschedulable pods, ordered by when they become active without an event. */
    private final TreeSet<Waiting> timed = new TreeSet<>(
            Comparator.comparingLong((Waiting w) -> w.due).thenComparingLong(w -> w.order));
    /** Unschedulable pods, in the order in which they failed. */
    private final Set<Waiting> stuck = new LinkedHashSet<>();
    /** The number of unschedulable pods waiting for each event type, to skip the many events that help none. */
    private final Map<ClusterEvent, Integer> waitersByEvent = new EnumMap<>(ClusterEvent.class);
    private final long origin;
    private long nextOrder;

    private enum State {
        ACTIVE, BACKING_OFF, UNSCHEDULABLE, GATED
    }

    /** A queued pod. Its sort keys change only while it is in none of the sets. */
    private static final class Waiting {
        private PodFacts pod;
        private final long order;
        private State state = State.GATED;
        private int tries;
        private long backoffEnds;
        /** When the current state times out, relative to the origin. */
        private long due;
        private Set<ClusterEvent> helpedBy = Set.of();

        Waiting(PodFacts pod, long order) {
            this.pod = pod;
            this.order = order;
        }
    }

    /**
     * A pod that was taken from the queue for a scheduling attempt.
     *
     * @param tries the number of attempts, including this one
     */
    record Attempt(PodFacts pod, int tries) {}

    /** The number of pods in each state. {@code stuck} counts the unschedulable ones. */
    record Counts(int active, int backingOff, int stuck, int gated) {}

    PodQueue(long now) {
        this.origin = now;
    }

    /** Adds or updates a pod. A change to its scheduling constraints requeues it. */
    void put(PodFacts pod, long now) {
        Waiting known = pods.get(pod.uid());
        if (known == null) {
            Waiting added = new Waiting(pod, nextOrder++);
            pods.put(pod.uid(), added);
            move(added, pod.gates().isEmpty() ? State.ACTIVE : State.GATED, now);
            return;
        }
        if (known.pod.wantsTheSameAs(pod)) {
            known.pod = pod;
            return;
        }
        leave(known);
        known.pod = pod;
        enter(known, pod.gates().isEmpty() ? ready(known, now) : State.GATED, now);
    }

    void remove(String uid) {
        Waiting known = pods.remove(uid);
        if (known != null) {
            leave(known);
        }
    }

    /** Takes the next active pod, or returns null. */
    @Nullable
    Attempt take(long now) {
        release(now);
        Waiting next = active.pollFirst();
        if (next == null) {
            return null;
        }
        pods.remove(next.pod.uid());
        return new Attempt(next.pod, next.tries + 1);
    }

    /** Requeues a pod as unschedulable, until one of the given events occurs. */
    void stuck(Attempt attempt, Set<ClusterEvent> helpedBy, long now) {
        Waiting back = back(attempt, now);
        back.helpedBy = helpedBy;
        move(back, State.UNSCHEDULABLE, now);
    }

    /** Requeues a pod with backoff after an error. */
    void failed(Attempt attempt, long now) {
        move(back(attempt, now), State.BACKING_OFF, now);
    }

    /**
     * Moves the unschedulable pods that an event may help to the active queue. A pod with several attempts finishes its
     * backoff first.
     *
     * @param helps a queueing hint, called only for pods that wait for this event type
     */
    void happened(ClusterEvent event, Predicate<PodFacts> helps, long now) {
        if (!waitersByEvent.containsKey(event)) {
            return;
        }
        List<Waiting> freed = new ArrayList<>();
        for (Waiting waiting : stuck) {
            if (waiting.helpedBy.contains(event) && helps.test(waiting.pod)) {
                freed.add(waiting);
            }
        }
        freed.forEach(waiting -> move(waiting, waiting.tries == 1 ? State.ACTIVE : ready(waiting, now), now));
    }

    /** Requeues one unschedulable pod without a cluster event. */
    void free(String uid, long now) {
        Waiting waiting = pods.get(uid);
        if (waiting != null && waiting.state == State.UNSCHEDULABLE) {
            move(waiting, ready(waiting, now), now);
        }
    }

    /** Returns the queued pod, or null. */
    @Nullable
    PodFacts find(String uid) {
        Waiting waiting = pods.get(uid);
        return waiting == null ? null : waiting.pod;
    }

    /** Returns when the next backoff or unschedulable timeout expires. */
    OptionalLong nextDue() {
        return timed.isEmpty() ? OptionalLong.empty() : OptionalLong.of(timed.first().due + origin);
    }

    boolean hasActive(long now) {
        release(now);
        return !active.isEmpty();
    }

    Counts counts() {
        Map<State, Integer> counts = new EnumMap<>(State.class);
        pods.values().forEach(waiting -> counts.merge(waiting.state, 1, Integer::sum));
        return new Counts(counts.getOrDefault(State.ACTIVE, 0), counts.getOrDefault(State.BACKING_OFF, 0),
                counts.getOrDefault(State.UNSCHEDULABLE, 0), counts.getOrDefault(State.GATED, 0));
    }

    private void release(long now) {
        while (!timed.isEmpty() && timed.first().due <= now - origin) {
            move(timed.first(), State.ACTIVE, now);
        }
    }

    private Waiting back(Attempt attempt, long now) {
        Waiting known = pods.get(attempt.pod.uid());
        if (known != null) {
            throw new IllegalStateException("pod " + attempt.pod.name() + " is already queued; requeue it only once");
        }
        Waiting back = new Waiting(attempt.pod, nextOrder++);
        back.tries = attempt.tries;
        back.backoffEnds = now - origin + BACKOFF.delay(attempt.tries, 0).toNanos();
        pods.put(attempt.pod.uid(), back);
        return back;
    }

    private State ready(Waiting waiting, long now) {
        return waiting.tries > 0 && waiting.backoffEnds > now - origin ? State.BACKING_OFF : State.ACTIVE;
    }

    private void move(Waiting waiting, State to, long now) {
        leave(waiting);
        enter(waiting, to, now);
    }

    private void leave(Waiting waiting) {
        switch (waiting.state) {
            case ACTIVE -> active.remove(waiting);
            case BACKING_OFF -> timed.remove(waiting);
            case UNSCHEDULABLE -> {
                timed.remove(waiting);
                if (stuck.remove(waiting)) {
                    waiting.helpedBy.forEach(
                            event -> waitersByEvent.computeIfPresent(event,
                                    (_, count) -> count == 1 ? null : count - 1));
                }
            }
            case GATED -> {
            }
        }
    }

    private void enter(Waiting waiting, State to, long now) {
        waiting.state = to;
        switch (to) {
            case ACTIVE -> active.add(waiting);
            case BACKING_OFF -> {
                waiting.due = waiting.backoffEnds;
                timed.add(waiting);
            }
            case UNSCHEDULABLE -> {
                waiting.due = now - origin + UNSCHEDULABLE_TIMEOUT.toNanos();
                timed.add(waiting);
                stuck.add(waiting);
                waiting.helpedBy.forEach(event -> waitersByEvent.merge(event, 1, Integer::sum));
            }
            case GATED -> {
            }
        }
    }
}
