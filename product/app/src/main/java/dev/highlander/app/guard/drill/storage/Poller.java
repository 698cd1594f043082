package dev.highlander.app.guard.drill.storage;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.schema.Spans;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits for the steps of a drill, and tells the user what a slow one is waiting for. */
final class Poller {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration SLOW = Duration.ofSeconds(20);

    private final TimeSource time;
    private final Duration timeout;
    private final Consumer<String> out;
    private volatile boolean cancelled;

    Poller(TimeSource time, Duration timeout, Consumer<String> out) {
        this.time = time;
        this.timeout = timeout;
        this.out = out;
    }

    /** Aborts the current and all later waits. Unlike an interrupt, it leaves no request in flight that could overtake the clean-up. */
    void cancel() {
        cancelled = true;
    }

    void await(String what, BooleanSupplier condition) {
        await(what, condition, () -> "");
    }

    /**
     * Waits for a condition. A failed request is retried, as the cut can disturb the API server too.
     *
     * @param obstacle why the condition does not hold yet, or an empty string
     * @throws DrillAborted after the timeout
     */
    void await(String what, BooleanSupplier condition, Supplier<String> obstacle) {
        long began = time.nanos();
        Set<String> reported = new HashSet<>();
        while (true) {
            abortIfCancelled();
            String reason;
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
                reason = obstacle.get();
            } catch (KubernetesClientException e) {
                reason = String.valueOf(e.getMessage());
            }
            if (time.since(began).compareTo(timeout) >= 0) {
                throw new DrillAborted(
                        "waited " + Spans.format(timeout) + " for " + what + (reason.isEmpty() ? "" : ": " + reason));
            }
            if (!reason.isEmpty() && time.since(began).compareTo(SLOW) >= 0 && reported.add(reason)) {
                out.accept("Waiting:   for " + what + ": " + reason);
            }
            sleep(INTERVAL);
        }
    }

    /** Retries a request until it succeeds. */
    <T> T read(String what, Supplier<T> request) {
        List<T> results = new ArrayList<>();
        await(what, () -> results.add(request.get()));
        return results.getFirst();
    }

    void sleep(Duration duration) {
        long began = time.nanos();
        Semaphore elapsed = new Semaphore(0);
        while (time.since(began).compareTo(duration) < 0) {
            abortIfCancelled();
            time.after(INTERVAL, elapsed::release);
            elapsed.acquireUninterruptibly();
        }
    }

    private void abortIfCancelled() {
        if (cancelled) {
            throw new DrillAborted("the drill was interrupted");
        }
    }
}
