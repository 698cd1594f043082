package dev.highlander.ownership.raft;

import dev.highlander.ownership.internal.LibraryThreads;
import dev.highlander.ownership.raft.state.Command;
import dev.highlander.ownership.raft.state.Reply;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Puts concurrent writes to the map into one log entry, which costs about as much as an entry with a single write.
 * Thread-safe.
 *
 * <ol>
 * <li>A write is sent at once while fewer than {@value #PIPELINE} entries are in flight, so a lone writer never waits.
 * <li>Otherwise it waits until one of them is done, but no longer than {@link #LINGER}: an entry that hangs at a dead
 *     leader delays nobody.
 * </ol>
 */
final class WriteBatcher {
    static final int PIPELINE = 2;
    static final Duration LINGER = Duration.ofMillis(20);
    static final int MAX_WRITES = 128;
    /**
     * Fits {@link MessageLimits#ENTRY} at three bytes per character, with the overhead of {@link #MAX_WRITES} writes.
     */
    static final int MAX_CHARACTERS = 100_000;

    private record Write(int characters, Command command, CompletableFuture<Reply> reply) {}

    private final Function<List<Command>, CompletionStage<List<Reply>>> log;
    private final TimeSource time;
    // The following fields are guarded by this.
    private final Queue<Write> waiting = new ArrayDeque<>();
    private int inFlight;
    private boolean overdue;
    private boolean sending;
    private TimeSource.@Nullable Cancellable timer;

    /**
     * Batches for one group.
     *
     * @param log appends the commands as one entry; completes with a reply for each, or fails, within a bounded time
     */
    WriteBatcher(Function<List<Command>, CompletionStage<List<Reply>>> log, TimeSource time) {
        this.log = log;
        this.time = time;
    }

    /** Writes are sent in the order of these calls; {@code characters} counts key and value. */
    CompletionStage<Reply> write(Command command, int characters) {
        Write write = new Write(characters, command, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(write);
        }
        sendDue();
        return write.reply();
    }

    /** One thread sends at a time, without the lock; it also sends what becomes due meanwhile. */
    private void sendDue() {
        synchronized (this) {
            if (sending) {
                return;
            }
            sending = true;
        }
        for (List<Write> batch = next(); !batch.isEmpty(); batch = next()) {
            send(batch);
        }
    }

    /** Empty if nothing is due; the caller has then stopped sending. */
    private synchronized List<Write> next() {
        if (waiting.isEmpty()) {
            overdue = false;
            if (timer != null) {
                timer.cancel();
                timer = null;
            }
        } else if (inFlight < PIPELINE || overdue) {
            inFlight++;
            return take();
        } else if (timer == null) {
            timer = time.after(LINGER, () -> LibraryThreads.named("raft-batch").start(this::sendOverdue));
        }
        sending = false;
        return List.of();
    }

    private synchronized List<Write> take() {
        List<Write> batch = new ArrayList<>();
        int characters = 0;
        int replyBytes = MessageLimits.ENVELOPE;
        for (Write write : waiting) {
            characters += write.characters();
            replyBytes += MessageLimits.replyBytes(write.command());
            boolean tooLarge = characters > MAX_CHARACTERS || replyBytes > MessageLimits.REPLY;
            if (batch.size() == MAX_WRITES || (tooLarge && !batch.isEmpty())) {
                break;
            }
            batch.add(write);
        }
        batch.forEach(ignored -> waiting.remove());
        return batch;
    }

    private void sendOverdue() {
        synchronized (this) {
            overdue = true;
        }
        sendDue();
    }

    private void send(List<Write> batch) {
        // Composed, so that an exception fails the batch instead of ending the sender.
        CompletableFuture.completedStage(batch.stream().map(Write::command).toList()).thenCompose(log)
                .whenComplete((replies, failure) -> {
                    synchronized (this) {
                        inFlight--;
                    }
                    sendDue();
                    for (int i = 0; i < batch.size(); i++) {
                        if (failure == null) {
                            batch.get(i).reply().complete(replies.get(i));
                        } else {
                            batch.get(i).reply().completeExceptionally(failure);
                        }
                    }
                });
    }
}
