package dev.highlander.workloads.controller;

import dev.highlander.workloads.controller.Rollout.State;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Judges from a workload's successive rollouts whether an order or an edit has taken effect. No I/O; not thread-safe. */
final class OrderProgress {
    /** How long a program must stay ready, since a broken release is often ready for a moment. */
    static final Duration MIN_READY = Duration.ofSeconds(5);
    /** How long the leader gets to save a failed attempt's output. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(3);
    private static final int LAST_LINES = 20;

    private final String order;
    private final Rollout before;
    private final Set<String> failedAttempts = new HashSet<>();
    private State state = State.Pending;
    private String attempts = "";
    private boolean wasReady;
    private boolean wasKilled;
    private Duration since = Duration.ZERO;
    private String message = "the controller has not seen the order yet";
    private List<String> output = List.of();

    /** {@code before} is the rollout just before the order. */
    OrderProgress(String order, Rollout before) {
        this.order = order;
        this.before = before;
    }

    /** Takes the rollout at a time since the order, and returns whether the result is final. */
    boolean observe(Rollout rollout, Duration now) {
        wasKilled |= !rollout.killedPod().isEmpty() && !rollout.killedPod().equals(before.killedPod());
        if (!hasFailed()) {
            advance(rollout, now);
        }
        return switch (state) {
            case Pending -> false;
            case Done -> true;
            case Ready -> now.minus(since).compareTo(MIN_READY) >= 0;
            case Failed -> takeOutput(rollout) || now.minus(since).compareTo(OUTPUT_TIMEOUT) >= 0;
        };
    }

    /** Notes that the rollout could not be read. */
    void unknown(String why) {
        if (!hasFailed()) {
            state = State.Pending;
            message = why;
        }
    }

    boolean hasFailed() {
        return state == State.Failed;
    }

    String message() {
        return message;
    }

    /** Whether the old program had to be killed since the order. */
    boolean wasKilled() {
        return wasKilled;
    }

    /** Why the result is not final. */
    String obstacle() {
        return state == State.Ready ? "it has not stayed ready for " + MIN_READY.toSeconds() + " s" : message;
    }

    /** The last lines of the failed attempt. */
    List<String> output() {
        return output;
    }

    private void advance(Rollout rollout, Duration now) {
        if (rollout.suspended() != order.equals("suspend")
                || (order.equals("restart") && rollout.restartedAt().equals(before.restartedAt()))) {
            unknown("the controller has not seen the order, or another has replaced it");
            return;
        }
        // A program can fail and be running again between two polls.
        Optional<Rollout.Failure> crash = rollout.failures().stream()
                .filter(failure -> before.failures().stream().noneMatch(old -> old.id().equals(failure.id())))
                .findFirst();
        State next = crash.isPresent() && rollout.state() != State.Done ? State.Failed : rollout.state();
        if (next != state || !rollout.attempts().equals(attempts)) {
            since = now;
        }
        state = next;
        attempts = rollout.attempts();
        message = next == rollout.state() ? rollout.message() : crash.orElseThrow().message();
        // A worker that recycles itself is never ready for long. Only an exit since the order tells of the present.
        if (wasReady && !hasFailed() && !rollout.recycled().isEmpty()
                && !rollout.recycled().equals(before.recycled())) {
            state = State.Done;
            message = "has exited with 0, and starts again";
        }
        wasReady |= state == State.Ready;
    }

    private boolean takeOutput(Rollout rollout) {
        rollout.failures().forEach(failure -> failedAttempts.add(failure.id()));
        if (!failedAttempts.contains(rollout.lastExit().id())) {
            return failedAttempts.isEmpty();
        }
        // Each line begins with its time.
        List<String> lines = Stream.of(rollout.lastExit().log().split("\n", -1)).filter(line -> !line.isEmpty())
                .map(line -> line.substring(line.indexOf(' ') + 1)).toList();
        output = lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
        return true;
    }
}
