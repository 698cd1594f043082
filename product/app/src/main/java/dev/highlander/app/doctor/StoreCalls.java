package dev.highlander.app.doctor;

import dev.highlander.ownership.LeaseStoreException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Sends requests to a store, with retries. */
final class StoreCalls {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** A store's timeouts suit a warm process, so a JVM's first request may exceed them. */
    private static final int TRIES = 3;

    private StoreCalls() {}

    /**
     * Makes a request that may be repeated.
     *
     * @throws LeaseStoreException with the store's last error
     */
    static <T> T await(Supplier<CompletionStage<T>> request) throws InterruptedException {
        for (int tries = 1;; tries++) {
            try {
                return request.get().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                if (tries == TRIES) {
                    throw new LeaseStoreException(
                            String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
                }
            } catch (TimeoutException e) {
                throw new LeaseStoreException("no response within " + TIMEOUT.toSeconds() + " s", e);
            }
        }
    }
}
