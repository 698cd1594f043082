package dev.highlander.ownership.redis;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.Outage;
import dev.highlander.ownership.time.TimeSource;
import io.lettuce.core.api.AsyncCloseable;
import io.lettuce.core.resource.Delay;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one connection to Redis open.
 *
 * <p>Lettuce reconnects only after a first connection has succeeded. This class retries that first connection
 * indefinitely, and replaces a connection that leads to the wrong server.
 *
 * @param <C> the connection type
 */
final class Link<C extends AsyncCloseable> {
    private final Logger log;
    private final String what;
    private final Supplier<? extends CompletionStage<C>> connector;
    private final Consumer<C> opened;
    private final TimeSource time;
    private final Delay backoff;
    private final Outage outage;

    // Guarded by this.
    private CompletableFuture<C> current = new CompletableFuture<>();
    private boolean connecting;
    private CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
    private boolean closed;
    /** Whether the attempt in flight may have been directed to a server that is no longer the right one. */
    private boolean outdated;
    private long failures;
    private TimeSource.Cancellable retry = () -> {};

    /**
     * Creates a link, which connects when {@link #open} is called.
     *
     * @param what the connection's purpose and address, for messages
     * @param connector begins to connect
     * @param opened told of each new connection before anybody else gets it
     * @param time clock for the pauses between attempts
     * @param backoff how long these pauses are
     * @param log differs for optional connections, so that their warnings can be turned off
     */
    Link(String what, Supplier<? extends CompletionStage<C>> connector, Consumer<C> opened, TimeSource time,
            Delay backoff, Logger log) {
        this.log = log;
        this.what = what;
        this.connector = connector;
        this.opened = opened;
        this.time = time;
        this.backoff = backoff;
        this.outage = new Outage(time);
    }

    /** The connection: pending during the first attempt and one retry, then complete, or failed while attempts fail. */
    synchronized CompletionStage<C> current() {
        return current;
    }

    /** The connection if there is one now. */
    synchronized @Nullable C now() {
        return current.isDone() && !current.isCompletedExceptionally() ? current.join() : null;
    }

    /** Begins to connect unless that is under way. */
    void open() {
        synchronized (this) {
            if (closed || connecting) {
                return;
            }
            connecting = true;
            outdated = false;
            settled = new CompletableFuture<>();
        }
        CompletionStage<C> attempt;
        try {
            attempt = connector.get();
        } catch (RuntimeException e) {
            // Lettuce refuses some attempts at once, for example when no sentinel answers.
            attempt = CompletableFuture.failedFuture(e);
        }
        attempt.whenComplete((connection, failure) -> {
            if (failure == null) {
                succeeded(connection);
            } else {
                failed(failure);
            }
        });
    }

    /** Closes a connection that leads to the wrong server, and opens a new one. */
    void replace(C wrong) {
        synchronized (this) {
            if (closed || !wrong.equals(now())) {
                return;
            }
            current = CompletableFuture
                    .failedFuture(new LeaseStoreException(what + ": not connected, looking for another server"));
            retry = time.after(backoff.createDelay(++failures), this::open);
        }
        var ignored = wrong.closeAsync();
    }

    /** Replaces the present connection, or the one that is just being made. */
    void reconnect() {
        C present;
        synchronized (this) {
            outdated = true;
            present = now();
        }
        if (present != null) {
            replace(present);
        }
    }

    /**
     * Closes the connection, and stops reconnecting. Idempotent.
     *
     * @return completes when the connection and any attempt in flight have ended
     */
    CompletionStage<Void> close() {
        CompletableFuture<C> last;
        CompletableFuture<Void> attempt;
        synchronized (this) {
            attempt = settled;
            if (closed) {
                return attempt;
            }
            closed = true;
            retry.cancel();
            last = current;
            current = CompletableFuture.failedFuture(new LeaseStoreException(what + ": closed"));
        }
        last.completeExceptionally(new LeaseStoreException(what + ": closed"));
        return attempt.thenCompose(ignored -> last.isCompletedExceptionally()
                ? CompletableFuture.completedFuture(null)
                : last.join().closeAsync());
    }

    private void succeeded(C connection) {
        CompletableFuture<C> waiting;
        CompletableFuture<Void> done;
        synchronized (this) {
            connecting = false;
            done = settled;
            if (closed) {
                var _ = connection.closeAsync().whenComplete((_, _) -> done.complete(null));
                return;
            }
            failures = 0;
            outage.end();
            if (current.isDone()) {
                current = new CompletableFuture<>();
            }
            waiting = current;
        }
        try {
            opened.accept(connection);
        } catch (RuntimeException e) {
            // It has been closed already; Lettuce or the next request finds out.
            log.debug("store={} event=first-request-failed", what, e);
        }
        waiting.complete(connection);
        done.complete(null);
        if (isOutdated()) {
            replace(connection);
        }
    }

    private synchronized boolean isOutdated() {
        return outdated;
    }

    private void failed(Throwable failure) {
        LeaseStoreException reason = new LeaseStoreException(what + ": not connected: " + Causes.text(failure),
                failure);
        CompletableFuture<C> waiting;
        CompletableFuture<Void> done;
        boolean wasRetry;
        synchronized (this) {
            connecting = false;
            done = settled;
            if (closed) {
                done.complete(null);
                return;
            }
            waiting = current;
            if (current.isDone()) {
                current = CompletableFuture.failedFuture(reason);
            }
            wasRetry = ++failures > 1;
            if (wasRetry && outage.failed("not connected")) {
                log.warn("store={} event=not-connected reason='{}' next='trying again until it answers'", what,
                        Causes.text(failure));
            } else {
                log.debug("store={} event=connection-attempt-failed", what, failure);
            }
            Duration pause = backoff.createDelay(failures);
            retry = time.after(pause, this::open);
        }
        if (wasRetry) {
            waiting.completeExceptionally(reason);
        }
        done.complete(null);
    }
}
