package dev.highlander.workloads.injected.label;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the concurrent reviews of one webhook. A review takes a permit of its caller's namespace, one of its caller and one of the webhook, each in the order
 * of arrival. So neither one caller, nor one namespace behind the API server, can take all. Thread-safe.
 */
final class ReviewQueue {
    static final int PER_NAMESPACE = 2;
    static final int PER_CALLER = 4;
    private static final int IN_ALL = 6;

    private final Duration timeout;
    private final Map<List<String>, Permits> permits = new ConcurrentHashMap<>();

    /** Kept for as long as a review holds or awaits one. */
    private record Permits(Semaphore semaphore, int users) {}

    /** {@code timeout} is the longest wait for a permit. */
    ReviewQueue(Duration timeout) {
        this.timeout = timeout;
    }

    /** Runs a review when it is its turn. Empty if that does not come in time. */
    <T> Optional<T> run(String caller, String namespace, Supplier<T> review) {
        // Virtual threads are not preempted, so reviews on them could delay the controller's lease renewals.
        Supplier<Optional<T>> onPlatformThread = () -> Optional.of(
                CompletableFuture.supplyAsync(review, Thread.ofPlatform().daemon().name("review")::start).join());
        return holding(List.of(caller, namespace), PER_NAMESPACE,
                () -> holding(List.of(caller), PER_CALLER, () -> holding(List.of(), IN_ALL, onPlatformThread)));
    }

    private <T> Optional<T> holding(List<String> key, int limit, Supplier<Optional<T>> work) {
        Semaphore semaphore = permits.merge(key, new Permits(new Semaphore(limit, true), 1),
                (present, _) -> new Permits(present.semaphore, present.users + 1)).semaphore;
        try {
            if (!semaphore.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return Optional.empty();
            }
            try {
                return work.get();
            } finally {
                semaphore.release();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            permits.computeIfPresent(key,
                    (_, present) -> present.users == 1 ? null : new Permits(semaphore, present.users - 1));
        }
    }
}
