package dev.highlander.sharding.simulator;

import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Permit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks the protocol's invariants with a global view of the simulation: no slot has two owners at once, no task starts
 * while another worker has one in the same slot, and no two processes use the same epoch for a slot.
 */
final class InvariantChecker {
    private static final int ENOUGH = 10;

    private final EventQueue events;
    private final Collection<SimulatedWorker> workers;
    private final List<String> violations = new ArrayList<>();
    /** The fenced resource's state: each slot's highest epoch, and the token that presented it. */
    private final long[] highest = new long[SlotSet.SLOTS];
    private final String[] shown = new String[SlotSet.SLOTS];
    private SlotSet fatalSlots = SlotSet.NONE;
    private long effects;
    private long refused;
    private long moves;

    InvariantChecker(EventQueue events, Collection<SimulatedWorker> workers) {
        this.events = events;
        this.workers = workers;
        Arrays.fill(shown, "");
    }

    /** Checks that no slot currently has two owners. */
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

    /** Returns the slots that currently have an owner with a valid lease. */
    SlotSet served() {
        return workers.stream().filter(InvariantChecker::acts).map(worker -> worker.tenure.owned())
                .reduce(SlotSet.NONE, SlotSet::plus);
    }

    /** Whether the worker is alive with a valid lease. A paused worker checks its lease before it resumes work. */
    static boolean acts(SimulatedWorker worker) {
        return !worker.machine.isDead() && worker.tenure.remaining().isPositive();
    }

    /** Checks a task's start: no other worker may be at work in the same slot. */
    void begins(SimulatedWorker by, Permit permit) {
        if (fatalSlots.contains(permit.slot())) {
            fatalSlots = fatalSlots.minus(SlotSet.of(IntStream.of(permit.slot())));
            if (!by.inheritedRecovering.contains(permit.slot())) {
                violate(by.name + " is not told that slot " + permit.slot() + " has killed a worker");
            }
        }
        for (SimulatedWorker other : workers) {
            if (other != by && other.working.keySet().stream()
                    .anyMatch(task -> task.slot() == permit.slot() && isAtWork(other, task))) {
                violate(by.name + " begins with slot " + permit.slot() + " on which " + other.name + " works still");
            }
        }
    }

    /** Once its lease has ended, a worker must have interrupted its tasks, unless it is paused and cannot. */
    private static boolean isAtWork(SimulatedWorker worker, Permit task) {
        return acts(worker)
                || !(worker.machine.isDead() || worker.machine.isPaused() || worker.interrupted.contains(task));
    }

    /** A task has killed its worker, so the slot's next task must know of that. */
    void killedBy(int slot) {
        fatalSlots = fatalSlots.plus(SlotSet.of(IntStream.of(slot)));
    }

    /** The slots that have had no task since one killed its worker. */
    SlotSet fatalSlots() {
        return fatalSlots;
    }

    /** Delivers a side effect to the fenced resource, which rejects stale epochs. */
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

    /** Counts the slots that a worker has gained. */
    void gains(SlotSet slots) {
        moves += slots.size();
    }

    /** Returns the total number of slot moves. */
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
