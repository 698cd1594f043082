package dev.highlander.ownership.session;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share one request. A caller always gets the response to a request that started <em>after</em>
 * its call, because an earlier response could be stale. Thread-safe; never blocks.
 *
 * @param <T> the response type
 */
final class Rounds<T> {
    private enum Phase {
        RESTING, GATHERING, ASKING
    }

    private final Supplier<CompletionStage<T>> request;
    private final TimeSource time;
    private final Duration window;
    private final Duration timeout;

    // Guarded by this.
    private Phase phase = Phase.RESTING;
    private CompletableFuture<T> next = new CompletableFuture<>();
    private boolean isAwaited;
    private boolean isPressing;
    private TimeSource.Cancellable gathering = () -> {};

    /**
     * Creates an idle instance.
     *
     * @param request sends the shared request; never called while one is awaited
     * @param window how long a caller that is not urgent waits for others to join
     * @param timeout the timeout of a request
     */
    Rounds(Supplier<CompletionStage<T>> request, TimeSource time, Duration window, Duration timeout) {
        this.request = request;
        this.time = time;
        this.window = window;
        this.timeout = timeout;
    }

    /**
     * Returns the response to the next request.
     *
     * @param isUrgent whether to send that request without waiting for the window
     */
    CompletionStage<T> ask(boolean isUrgent) {
        CompletableFuture<T> mine;
        boolean begins;
        synchronized (this) {
            mine = next;
            isAwaited = true;
            isPressing |= isUrgent || window.isZero();
            begins = phase != Phase.ASKING && isPressing;
            if (begins) {
                gathering.cancel();
                phase = Phase.ASKING;
            } else if (phase == Phase.RESTING) {
                gather();
            }
        }
        if (begins) {
            begin();
        }
        return mine;
    }

    /** Starts the window. The caller holds the lock. */
    private void gather() {
        phase = Phase.GATHERING;
        gathering = time.after(window, this::gathered);
    }

    private void gathered() {
        synchronized (this) {
            if (phase != Phase.GATHERING) {
                return;
            }
            phase = Phase.ASKING;
        }
        begin();
    }

    private void begin() {
        CompletableFuture<T> round;
        synchronized (this) {
            round = next;
            next = new CompletableFuture<>();
            isAwaited = false;
            isPressing = false;
        }
        TimeSource.Cancellable watch = time.after(timeout, () -> round.completeExceptionally(
                new LeaseStoreException("session: no answer within " + timeout.toMillis() + " ms")));
        var _ = round.whenComplete((_, _) -> {
            watch.cancel();
            ended();
        });
        CompletionStage<T> answer;
        try {
            answer = request.get();
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((found, failure) -> settle(round, found, failure));
    }

    private static <T> void settle(CompletableFuture<T> round, T found, @Nullable Throwable failure) {
        if (failure == null) {
            round.complete(found);
        } else {
            round.completeExceptionally(
                    failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure);
        }
    }

    private void ended() {
        boolean goesOn;
        synchronized (this) {
            goesOn = isPressing;
            if (goesOn) {
                phase = Phase.ASKING;
            } else if (isAwaited) {
                gather();
            } else {
                phase = Phase.RESTING;
            }
        }
        if (goesOn) {
            begin();
        }
    }
}
