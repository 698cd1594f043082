package dev.highlander.ownership.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A time source that rounds timers up to a grid, so that a process with thousands of them wakes rarely. Thread-safe.
 *
 * <p>With a grain of 5 ms the timer thread wakes at most 200 times a second, and the requests of timers that fire
 * together can be batched.
 *
 * <p>A timer fires up to one grain late, and never early. One that is due within ten grains is exact. A cancelled timer
 * keeps a few bytes until it would have fired.
 */
public final class CoarseTime implements TimeSource {
    private static final Logger log = LoggerFactory.getLogger(CoarseTime.class);
    private static final int EXACT_GRAINS = 10;

    private final TimeSource time;
    private final long grain;
    /**
     * The timers for each point of the grid. Until a list is removed, it is changed only within the map's atomic
     * operations.
     */
    private final ConcurrentMap<Long, List<Timer>> due = new ConcurrentHashMap<>();

    /**
     * Wraps a time source.
     *
     * @param time the exact time source, which the caller closes
     * @param grain the timer resolution, from 1 ms to 1 s
     * @throws IllegalArgumentException if the resolution is out of range
     */
    public CoarseTime(TimeSource time, Duration grain) {
        if (grain.compareTo(Duration.ofMillis(1)) < 0 || grain.compareTo(Duration.ofSeconds(1)) > 0) {
            throw new IllegalArgumentException("grain: " + grain + ", expected 1 ms to 1 s");
        }
        this.time = time;
        this.grain = grain.toNanos();
    }

    @Override
    public long nanos() {
        return time.nanos();
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        long nanos = delay.toNanos();
        if (nanos < EXACT_GRAINS * grain) {
            return time.after(delay, action);
        }
        long now = time.nanos();
        long point = Math.ceilDiv(now + nanos, grain);
        Timer timer = new Timer(action);
        due.compute(point, (ignored, others) -> {
            timer.first = others == null;
            List<Timer> together = others == null ? new ArrayList<>(4) : others;
            together.add(timer);
            return together;
        });
        if (timer.first) {
            time.after(Duration.ofNanos(point * grain - now), () -> run(point));
        }
        return () -> timer.set(null);
    }

    private void run(long point) {
        List<Timer> together = due.remove(point);
        if (together == null) {
            return;
        }
        for (Timer timer : together) {
            timer.run();
        }
    }

    /** An action that is still to be run; null once it has been, or was called off. */
    @SuppressWarnings("serial") // never serialised
    private static final class Timer extends AtomicReference<@Nullable Runnable> {
        /** Whether nobody has set a timer for this point of the grid yet. */
        boolean first;

        Timer(Runnable action) {
            super(action);
        }

        void run() {
            Runnable action = getAndSet(null);
            if (action == null) {
                return;
            }
            try {
                action.run();
            } catch (RuntimeException e) {
                log.error("timer action failed", e);
            }
        }
    }
}
