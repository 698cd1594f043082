package dev.highlander.bench.election;

import dev.highlander.bench.election.witness.WitnessLink;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;

/**
 * The owner's workload: a thread that writes to the witness, checking the ownership before each write, until it is
 * closed or a write is rejected.
 */
final class EffectWriter implements AutoCloseable {
    /** Receives the writer's events. */
    @FunctionalInterface
    interface EventSink {
        void report(ContenderEvent.Kind kind, Epoch epoch, String detail);
    }

    private final ContenderOptions options;
    private final Ownership ownership;
    private final WitnessLink witness;
    private final TimeSource time;
    private final EventSink events;
    private final Runnable failed;
    private final Thread thread;

    private EffectWriter(ContenderOptions options, Ownership ownership, WitnessLink witness, TimeSource time,
            EventSink events, Runnable failed) {
        this.options = options;
        this.ownership = ownership;
        this.witness = witness;
        this.time = time;
        this.events = events;
        this.failed = failed;
        this.thread = Thread.ofPlatform().name("effects-" + ownership.epoch()).unstarted(this::run);
    }

    /**
     * Starts writing.
     *
     * @param events notified of a rejected or failed write
     * @param failed runs if the witness is unreachable, which invalidates the test
     */
    static EffectWriter start(ContenderOptions options, Ownership ownership, WitnessLink witness, TimeSource time,
            EventSink events, Runnable failed) {
        EffectWriter writer = new EffectWriter(options, ownership, witness, time, events, failed);
        writer.thread.start();
        return writer;
    }

    private void run() {
        long sequence = 1;
        long due = time.nanos();
        try {
            while (!Thread.currentThread().isInterrupted() && act(sequence++)) {
                due += options.every().toNanos();
                Waiting.pause(time, Duration.ofNanos(due - time.nanos()));
                // Do not catch up on writes missed during a pause.
                due = Math.max(due, time.nanos());
            }
        } catch (InterruptedException e) {
            // The ownership has ended, which the listener reports.
        } catch (IOException e) {
            events.report(ContenderEvent.Kind.FAILED, ownership.epoch(), String.valueOf(e.getMessage()));
            failed.run();
        }
    }

    /** Attempts one write. Returns false once the ownership has ended or the witness has rejected a write. */
    private boolean act(long sequence) throws IOException {
        Fence.Answer answer;
        try (Ownership.Permit _ = ownership.begin(options.bound())) {
            think();
            answer = witness.effect(ownership.lease(), ownership.holder(), ownership.epoch(), sequence);
        } catch (OwnershipLostException e) {
            // Too little lease time remains for a write. Continue if the lease can still be renewed.
            return !e.isOver();
        }
        if (!answer.accepted()) {
            events.report(ContenderEvent.Kind.REFUSED, ownership.epoch(), "epoch " + answer.highest());
        }
        return answer.accepted();
    }

    /** Waits uninterruptibly, like a request that is already in flight. */
    private void think() {
        long end = time.nanos() + options.think().toNanos();
        boolean interrupted = false;
        while (end - time.nanos() > 0) {
            try {
                Waiting.pause(time, Duration.ofNanos(end - time.nanos()));
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the thread, and waits for it to exit. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
