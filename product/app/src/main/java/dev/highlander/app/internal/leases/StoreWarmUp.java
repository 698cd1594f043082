package dev.highlander.app.internal.leases;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a store's first request, for a command that gives up after one failure.
 *
 * <p>The first request also loads the client's classes and opens its connection. On a busy machine that can take longer than the request's timeout,
 * although the store is healthy.
 */
public final class StoreWarmUp {
    private static final Logger log = LoggerFactory.getLogger(StoreWarmUp.class);
    /** An earlier failure is no timeout: the store has refused the connection or the password, for example. */
    private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    private final TimeSource time;
    private final long began;
    private final CompletableFuture<Boolean> responded = new CompletableFuture<>();

    /** Call this before opening the store, whose connection can time out before any request. */
    public StoreWarmUp(TimeSource time) {
        this.time = time;
        this.began = time.nanos();
    }

    /** Waits up to 5 s until a lease can be read. If the store keeps failing, the command's own request reports the error. */
    public void await(LeaseStore store, LeaseName name) {
        boolean _ = start(store, name).join();
    }

    /** Completes with whether the lease was read. */
    CompletableFuture<Boolean> start(LeaseStore store, LeaseName name) {
        time.after(LIMIT, () -> responded.complete(false));
        read(store, name);
        return responded;
    }

    private void read(LeaseStore store, LeaseName name) {
        if (responded.isDone()) {
            return;
        }
        store.read(name).whenComplete((_, failure) -> {
            if (failure == null) {
                responded.complete(true);
                return;
            }
            log.debug("the store's first request failed: lease={}", name, failure);
            if (time.since(began).compareTo(SHORTEST_TIMEOUT) < 0) {
                responded.complete(false);
            } else {
                time.after(RETRY_DELAY, () -> read(store, name));
            }
        });
    }
}
