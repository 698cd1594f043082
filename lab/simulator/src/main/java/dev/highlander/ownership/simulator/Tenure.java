package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Ownership;

/**
 * One ownership as the invariant checker tracks it, from the gain until the loss has been reported and all its actions
 * have finished.
 */
final class Tenure {
    private final Machine machine;
    private final Ownership ownership;
    private boolean open = true;
    private int inFlight;
    private long busyUntil;

    Tenure(Machine machine, Ownership ownership) {
        this.machine = machine;
        this.ownership = ownership;
    }

    Machine machine() {
        return machine;
    }

    Ownership ownership() {
        return ownership;
    }

    /** Whether the owner, by its own clock, may act now or is still acting. A paused owner counts too. */
    boolean believes() {
        return (open || (inFlight > 0 && machine.nanos() - busyUntil < 0))
                && machine.nanos() - ownership.deadline() < 0;
    }

    boolean isOpen() {
        return open;
    }

    boolean isOver() {
        return !open && inFlight == 0;
    }

    void close() {
        open = false;
    }

    /** Records the start of an action that takes at most {@code bound} nanoseconds. */
    void begin(long bound) {
        busyUntil = inFlight == 0 ? machine.nanos() + bound : Math.max(busyUntil, machine.nanos() + bound);
        inFlight++;
    }

    void end() {
        inFlight--;
    }

    @Override
    public String toString() {
        return ownership.holder() + " with epoch " + ownership.epoch();
    }
}
