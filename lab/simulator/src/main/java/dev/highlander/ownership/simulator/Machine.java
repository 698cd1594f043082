package dev.highlander.ownership.simulator;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A simulated process and its host. It can pause, crash, and restart as a new incarnation, and its clock drifts.
 *
 * <p>It is the {@link TimeSource} of the code that runs on it. Clock readings are exact. Timers never fire early, and
 * usually fire slightly late.
 */
final class Machine implements TimeSource {
    /** Addresses an event to whichever incarnation is running. */
    static final int ANY = -1;

    private static final long MILLION = 1_000_000;
    private static final long WALL_ORIGIN = 1_700_000_000_000_000_000L;
    private static final long TIMER_LATENESS = 1_000_000;

    private final World world;
    private final String name;
    private final long drift;
    private long origin;
    /** The error of the wall clock. */
    private long wallOffset;
    private final List<EventQueue.Event> deferred = new ArrayList<>(0);
    private int incarnation;
    private boolean up = true;
    private boolean wasSuspended;
    private long pausedUntil;
    /** How far the monotonic clock will have fallen behind when a suspended machine resumes. */
    private long clockLoses;
    private long slowness;

    /**
     * Creates a running machine.
     *
     * @param drift how fast its clock runs ahead, in parts per million
     * @param wallOffset how far its wall clock is ahead, in nanoseconds
     */
    Machine(World world, String name, long drift, long wallOffset) {
        this.world = world;
        this.name = name;
        this.drift = drift;
        this.wallOffset = wallOffset;
        // A random origin exposes any code that compares monotonic readings across machines.
        this.origin = world.between(-1_000_000_000_000L, 1_000_000_000_000L);
    }

    String name() {
        return name;
    }

    int incarnation() {
        return incarnation;
    }

    boolean isUp() {
        return up;
    }

    /** Whether an event can run now. If the machine is paused, the event is deferred until it resumes. */
    boolean admits(EventQueue.Event event) {
        if (!up || (event.incarnation != incarnation && event.incarnation != ANY)) {
            return false;
        }
        if (world.now() < pausedUntil) {
            deferred.add(event);
            return false;
        }
        return true;
    }

    void pause(long duration) {
        pausedUntil = Math.max(pausedUntil, world.now() + duration);
        world.scheduleGlobal(duration, () -> {
            if (world.now() >= pausedUntil) {
                resume();
            }
        });
    }

    /**
     * Pauses the machine and its monotonic clock, like a suspended host. Time-based guarantees no longer hold for its
     * existing leases.
     */
    void suspend(long duration) {
        wasSuspended = true;
        clockLoses += duration;
        pause(duration);
    }

    /** Delays each later timer and disk write by between half of this delay and all of it, as on an overloaded host. */
    void slowDown(long delay) {
        slowness = delay;
    }

    /** Draws the overload delay of one timer or disk write. */
    long lateness() {
        return slowness == 0 ? 0 : world.between(slowness / 2, slowness);
    }

    /** Whether this incarnation's clock was ever suspended. */
    boolean wasSuspended() {
        return wasSuspended;
    }

    void resume() {
        pausedUntil = world.now();
        origin -= clockLoses;
        clockLoses = 0;
        deferred.forEach(world::again);
        deferred.clear();
    }

    /** Crashes the process, and drops its pending events. */
    void crash() {
        up = false;
        incarnation++;
        wasSuspended = false;
        clockLoses = 0;
        pausedUntil = 0;
        deferred.clear();
    }

    void start() {
        up = true;
    }

    /** Runs an action after a delay in simulated time, unless this incarnation has ended by then. */
    EventQueue.Event later(long delay, Runnable action) {
        return world.schedule(world.now() + delay, this, incarnation, action);
    }

    @Override
    public long nanos() {
        return reading(world.now());
    }

    /** The wall clock, in nanoseconds. It drifts like the monotonic clock, and can also be stepped. */
    long wall() {
        return WALL_ORIGIN + world.now() + world.now() * drift / MILLION + wallOffset;
    }

    /** Sets the wall clock ahead, or back if negative. */
    void jump(long ahead) {
        wallOffset += ahead;
    }

    @Override
    public Cancellable after(Duration delay, Runnable action) {
        long due = trueTime(nanos() + Math.max(0, delay.toNanos()));
        EventQueue.Event event = world.schedule(due + world.between(0, TIMER_LATENESS) + lateness(), this,
                incarnation, action);
        return event::cancel;
    }

    private long reading(long time) {
        return origin + time + time * drift / MILLION;
    }

    /** The earliest simulated time at which the monotonic clock reaches this reading. */
    private long trueTime(long reading) {
        // Estimate in floating point, which cannot overflow, and then step to the exact value.
        long passed = reading - origin;
        long time = (long) (passed / (1 + (double) drift / MILLION)) - (passed >> 50) - 2;
        while (reading(time) < reading) {
            time++;
        }
        return time;
    }
}
