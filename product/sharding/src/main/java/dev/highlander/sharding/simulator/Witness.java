package dev.highlander.sharding.simulator;

import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Permit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Sees everything in true time, and notes what must not be: two workers that may work on one slot at one instant; a slot that begins to be worked on while
 * another's work on it is not over; and an epoch that two processes have shown for one slot.
 */
final class Witness {
    private static final int ENOUGH = 10;

    private final Events events;
    private final Collection<SimulatedWorker> workers;
    private final List<String> violations = new ArrayList<>();
    /** The target's memory: for each slot the highest epoch, and who showed it. */
    private final long[] highest = new long[SlotSet.SLOTS];
    private final String[] shown = new String[SlotSet.SLOTS];
    private SlotSet fatalSlots = SlotSet.NONE;
    private long effects;
    private long refused;
    private long moves;

    Witness(Events events, Collection<SimulatedWorker> workers) {
        this.events = events;
        this.workers = workers;
        Arrays.fill(shown, "");
    }

    /** Looks at who may work on what at this instant. */
    void look() {
        SlotSet taken = SlotSet.NONE;
        for (SimulatedWorker worker : workers) {
            if (acts(worker)) {
                SlotSet owned = worker.tenure.owned();
                if (taken.intersects(owned)) {
                    violate(worker.name + " owns what another owns, too: " + taken.and(owned).size() + " slots");
                }
                taken = taken.plus(owned);
            }
        }
    }

    /** Slots that somebody may work on at this instant. */
    SlotSet served() {
        return workers.stream().filter(Witness::acts).map(worker -> worker.tenure.owned())
                .reduce(SlotSet.NONE, SlotSet::plus);
    }

    /** One that stands still does nothing; when it goes on it looks at its clock first. */
    static boolean acts(SimulatedWorker worker) {
        return !worker.machine.isDead() && worker.tenure.remaining().isPositive();
    }

    /** A key comes into work: nobody else may have one of its slot in work still, but for those whose lease is over. */
    void begins(SimulatedWorker by, Permit permit) {
        if (fatalSlots.contains(permit.slot())) {
            fatalSlots = fatalSlots.minus(SlotSet.of(IntStream.of(permit.slot())));
            if (!by.inheritedRecovering.contains(permit.slot())) {
                violate(by.name + " is not told that slot " + permit.slot() + " has killed a worker");
            }
        }
        for (SimulatedWorker other : workers) {
            if (other != by && acts(other)
                    && other.working.keySet().stream().anyMatch(work -> work.slot() == permit.slot())) {
                violate(by.name + " begins with slot " + permit.slot() + " on which " + other.name + " works still");
            }
        }
    }

    /** A task has killed its worker, so the slot's next task must know of that. */
    void killedBy(int slot) {
        fatalSlots = fatalSlots.plus(SlotSet.of(IntStream.of(slot)));
    }

    /** The slots that have had no task since one killed its worker. */
    SlotSet fatalSlots() {
        return fatalSlots;
    }

    /** An effect reaches the target, which refuses an epoch that is lower than one that it has seen. */
    void effect(int slot, long epoch, String token) {
        effects++;
        if (epoch < highest[slot]) {
            refused++;
        } else if (epoch == highest[slot] && !shown[slot].equals(token)) {
            violate("epoch " + epoch + " of slot " + slot + " is shown by " + shown[slot] + " and by " + token);
        } else {
            highest[slot] = epoch;
            shown[slot] = token;
        }
    }

    /** A worker has come to own slots. */
    void gains(SlotSet slots) {
        moves += slots.size();
    }

    /** How often a slot has got a new owner. */
    long moves() {
        return moves;
    }

    void violate(String what) {
        if (violations.size() < ENOUGH) {
            violations.add("after " + events.now() / 1_000_000 + " ms: " + what);
        }
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    long effects() {
        return effects;
    }

    long refused() {
        return refused;
    }
}
