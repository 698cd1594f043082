package dev.highlander.ownership.simulator;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The simulation's event loop, with its clock and random source. It is single-threaded, and fully determined by the
 * seed.
 *
 * <p>Times are nanoseconds since the start of the schedule.
 */
final class World {
    /** The number of trace lines to keep: enough to explain a violation, without holding a whole run in memory. */
    private static final int MAX_HISTORY = 4000;

    private final SplittableRandom random;
    private final EventQueue queue = new EventQueue();
    private final Tally tally = new Tally();
    private final ArrayDeque<String> history = new ArrayDeque<>();
    private final boolean recording;
    private long now;

    World(long seed, boolean recording) {
        this.random = new SplittableRandom(seed);
        this.recording = recording;
    }

    long now() {
        return now;
    }

    SplittableRandom random() {
        return random;
    }

    Tally tally() {
        return tally;
    }

    void count(Occurrence occurrence) {
        tally.add(occurrence, 1);
    }

    /** Adds a line to the trace, if one is being recorded. */
    void note(Supplier<String> line) {
        if (recording) {
            if (history.size() == MAX_HISTORY) {
                history.removeFirst();
            }
            history.addLast(String.format(Locale.ROOT, "%12.6f %s", now / 1e9, line.get()));
        }
    }

    List<String> history() {
        return new ArrayList<>(history);
    }

    EventQueue.Event schedule(long time, @Nullable Machine machine, int incarnation, Runnable action) {
        EventQueue.Event event = new EventQueue.Event(machine, incarnation, action);
        queue.add(event, Math.max(now, time), random.nextInt());
        return event;
    }

    /** Schedules an action that belongs to no machine, so pauses and crashes do not affect it. */
    void scheduleGlobal(long delay, Runnable action) {
        schedule(now + delay, null, 0, action);
    }

    /** Requeues a deferred event for now, with a new random tie-breaker. */
    void again(EventQueue.Event event) {
        queue.add(event, now, random.nextInt());
    }

    /** Runs all events that are due by {@code end}. */
    void runUntil(long end) {
        for (EventQueue.Event event = queue.next(end); event != null; event = queue.next(end)) {
            now = event.time();
            Machine machine = event.machine;
            if (event.isCancelled() || (machine != null && !machine.admits(event))) {
                continue;
            }
            count(Occurrence.EVENTS);
            event.action.run();
        }
        now = end;
    }

    /** True with this probability. */
    boolean chance(double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }

    /** A uniformly distributed value from {@code from} to {@code to}, inclusive. */
    long between(long from, long to) {
        return from >= to ? from : random.nextLong(from, to + 1);
    }

    /**
     * A log-uniformly distributed value from {@code from} to {@code to}. It uses StrictMath, so that a seed gives the
     * same result on every platform.
     */
    long logUniform(long from, long to) {
        return from >= to ? from : (long) (from * StrictMath.pow((double) to / from, random.nextDouble()));
    }
}
