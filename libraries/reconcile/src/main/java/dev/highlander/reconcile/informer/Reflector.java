package dev.highlander.reconcile.informer;

import dev.highlander.reconcile.Backoff;
import dev.highlander.reconcile.MissingPermission;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an informer cache in sync, like client-go's reflector. It lists, watches from the list's resourceVersion,
 * resumes a watch that ends or disconnects, and relists after other errors. It retries with backoff, honouring
 * Retry-After, until its thread is interrupted.
 *
 * <p>A disconnected watch is resumed only once. After a longer outage the server may have been restored from a
 * snapshot, and would silently accept a resourceVersion that it has not reached, or has reached with a different
 * history. A restarted API server has lost its watch history anyway.
 */
final class Reflector<T extends HasMetadata> implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Reflector.class);
    /** Starts at 50 ms to recover quickly from a server restart, and grows to 10 s to limit load in an outage. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), 2, Duration.ofSeconds(10), 0.5);

    /** A longer {@code Retry-After} would leave the cache stale for too long. */
    private static final Duration LONGEST_RETRY_AFTER = Duration.ofMinutes(5);

    /** Sleeps; replaceable in tests. */
    @FunctionalInterface
    interface Pause {
        void after(Duration delay) throws InterruptedException;
    }

    private final String name;
    private final ListWatch<T> source;
    private final InformerCache<T> cache;
    private final Pause pause;
    private final BooleanSupplier resyncDue;
    private final CompletableFuture<Void> synced = new CompletableFuture<>();
    /**
     * Consecutive failures. A watch event or the initial list resets the count. A relist does not, because the watch
     * after it may fail every time.
     */
    private int failures;
    private boolean failing;
    /** Whether the last attempt lost its connection, and no event has come since. */
    private boolean disconnected;
    /** Whether a watch has been tried yet. */
    private boolean watched;
    /** The denial that was logged last. */
    private Optional<MissingPermission> missing = Optional.empty();
    /** The resourceVersion for the next watch; null if a list is needed first. */
    private @Nullable String revision;
    private volatile Optional<String> listFailure = Optional.empty();

    /**
     * Creates a reflector.
     *
     * @param name the informer's name in logs
     * @param resyncDue checked before a watch is resumed; if it returns true, the reflector relists first
     */
    Reflector(String name, ListWatch<T> source, InformerCache<T> cache, Pause pause, BooleanSupplier resyncDue) {
        this.name = name;
        this.source = source;
        this.cache = cache;
        this.pause = pause;
        this.resyncDue = resyncDue;
    }

    /** Completes when the initial list is cached and has been delivered to every handler. */
    CompletableFuture<Void> synced() {
        return synced;
    }

    /** See {@link Informer#listFailure}. */
    Optional<String> listFailure() {
        return listFailure;
    }

    @Override
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                listAndWatch();
            }
        } catch (InterruptedException ignored) {
            // Interruption is the normal way to stop.
        }
    }

    private void listAndWatch() throws InterruptedException {
        try {
            String from = revision;
            if (from == null) {
                from = replace(source.list());
            } else if (resyncDue.getAsBoolean()) {
                from = replace(source.relist(cache::intern));
            }
            watched = true;
            source.watch(from, this::take);
            disconnected = false;
            if (from.equals(revision)) {
                // The watch ended without an event. Back off, in case the server keeps doing that.
                backOff(Duration.ZERO);
            }
        } catch (ListWatch.ExpiredException e) {
            log.debug("informer={} relists: {}", name, e.getMessage());
            if (revision == null) {
                // The continue token expired during a paginated list.
                failed(e);
            } else {
                revision = null;
                backOff(Duration.ZERO);
            }
        } catch (IOException | RuntimeException e) {
            boolean resumable = e instanceof ListWatch.DisconnectedException
                    ? !disconnected
                    : e instanceof ListWatch.RejectedException rejected && rejected.isThrottled();
            disconnected = e instanceof ListWatch.DisconnectedException;
            if (!resumable) {
                // The same watch might fail for ever: the revision is ahead of a restored server, or an event cannot be read.
                revision = null;
            }
            failed(e);
        }
    }

    private String replace(ListWatch.Listed<T> listed) {
        // An unreadable object is not deleted, so its last readable version stays.
        List<T> items = new ArrayList<>(listed.items());
        listed.unreadable().stream().map(cache::get).flatMap(Stream::ofNullable).forEach(items::add);
        cache.replace(items, listed.revision());
        revision = listed.revision();
        listFailure = Optional.empty();
        disconnected = false;
        if (!watched) {
            succeeded();
        }
        synced.complete(null);
        return listed.revision();
    }

    private void take(ListWatch.Change<T> change) {
        T object = change.object();
        if (change.type() == ListWatch.Type.DELETED) {
            cache.remove(object, change.readable());
        } else if (change.type() == ListWatch.Type.BOOKMARK || !change.readable()) {
            cache.reached(object.getMetadata().getResourceVersion());
        } else {
            cache.put(object);
        }
        revision = object.getMetadata().getResourceVersion();
        disconnected = false;
        succeeded();
    }

    private void succeeded() {
        failures = 0;
        if (failing) {
            failing = false;
            missing = Optional.empty();
            log.info("informer={} reconnected to the API server", name);
        }
    }

    private void failed(Exception failure) throws InterruptedException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedException();
        }
        Optional<MissingPermission> denied = MissingPermission.in(failure);
        if (revision == null) {
            listFailure = Optional.of(denied.map(MissingPermission::toString).orElseGet(failure::toString));
        }
        if (denied.isPresent()) {
            if (!denied.equals(missing)) {
                log.warn("informer={} {}", name, denied.get());
            }
            missing = denied;
            failing = true;
        } else if (!failing) {
            failing = true;
            if (failure instanceof ListWatch.UnknownKindException) {
                log.info("informer={} is waiting for the API server to serve the resource: {}", name,
                        failure.getMessage());
            } else {
                log.warn("informer={} failed to list or watch; retrying: {}", name, failure.toString());
            }
        }
        backOff(failure instanceof ListWatch.RejectedException rejected ? rejected.retryAfter() : Duration.ZERO);
    }

    /** Sleeps for the backoff, or for Retry-After if that is longer. */
    private void backOff(Duration retryAfter) throws InterruptedException {
        failures++;
        Duration backoff = BACKOFF.delay(failures, ThreadLocalRandom.current().nextDouble());
        pause.after(Collections.max(List.of(backoff, Collections.min(List.of(retryAfter, LONGEST_RETRY_AFTER)))));
    }
}
