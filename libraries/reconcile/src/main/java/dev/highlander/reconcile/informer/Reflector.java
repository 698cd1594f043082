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
 * Keeps a local copy in step with its source: lists, watches from the list's revision, watches on from the last event when a watch
 * ends or its connection breaks, and lists again after any other error. Backs off, for at least as long as the source asks.
 * Tries for ever; only its thread's interruption ends it.
 *
 * <p>A broken watch is resumed only once. A server that stays away may come back from a snapshot, and then accepts a revision that it
 * has not reached, or has reached by other changes, without an error. A restarted API server has forgotten earlier revisions anyway.
 */
final class Reflector<T extends HasMetadata> implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Reflector.class);
    /** From 50 ms, so that a server's restart costs little, to 10 s, so that an outage costs it little. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), 2, Duration.ofSeconds(10), 0.5);

    /** A longer {@code Retry-After} would leave the cache stale for too long. */
    private static final Duration LONGEST_RETRY_AFTER = Duration.ofMinutes(5);

    /** Waits. */
    @FunctionalInterface
    interface Pause {
        void after(Duration delay) throws InterruptedException;
    }

    private final String name;
    private final ListWatch<T> source;
    private final LocalCopy<T> copy;
    private final Pause pause;
    private final BooleanSupplier resyncDue;
    private final CompletableFuture<Void> synced = new CompletableFuture<>();
    /** Failures in a row; zero again with the first event. Only the first list counts: its watch may fail every time. */
    private int failures;
    private boolean troubled;
    /** Whether the last attempt lost its connection, and no event has come since. */
    private boolean disconnected;
    /** Whether a watch has been tried yet. */
    private boolean watched;
    /** The denial that was logged last. */
    private Optional<MissingPermission> missing = Optional.empty();
    /** Where the next watch begins; null before the first list and when only another one helps. */
    private @Nullable String revision;
    private volatile Optional<String> listFailure = Optional.empty();

    /**
     * Wires one.
     *
     * @param name what the log calls the collection
     * @param resyncDue asked before each watch that resumes another; if it returns true, the collection is listed first
     */
    Reflector(String name, ListWatch<T> source, LocalCopy<T> copy, Pause pause, BooleanSupplier resyncDue) {
        this.name = name;
        this.source = source;
        this.copy = copy;
        this.pause = pause;
        this.resyncDue = resyncDue;
    }

    /** Complete when the copy holds the first list and every handler has been shown it. */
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
                turn();
            }
        } catch (InterruptedException ignored) {
            // That is how it ends.
        }
    }

    private void turn() throws InterruptedException {
        try {
            String from = revision;
            if (from == null) {
                from = replace(source.list());
            } else if (resyncDue.getAsBoolean()) {
                from = replace(source.relist(copy::intern));
            }
            watched = true;
            source.watch(from, this::take);
            disconnected = false;
            if (from.equals(revision)) {
                // It ended before anything happened. If that comes again and again, something is wrong with the source.
                rest(Duration.ZERO);
            }
        } catch (ListWatch.ExpiredException e) {
            log.debug("informer={} relists: {}", name, e.getMessage());
            if (revision == null) {
                // Expired while it was listed, page by page.
                failed(e);
            } else {
                revision = null;
                rest(Duration.ZERO);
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
        listed.unreadable().stream().map(copy::get).flatMap(Stream::ofNullable).forEach(items::add);
        copy.replace(items, listed.revision());
        revision = listed.revision();
        listFailure = Optional.empty();
        disconnected = false;
        if (!watched) {
            works();
        }
        synced.complete(null);
        return listed.revision();
    }

    private void take(ListWatch.Change<T> change) {
        T object = change.object();
        if (change.type() == ListWatch.Type.DELETED) {
            copy.remove(object, change.readable());
        } else if (change.type() == ListWatch.Type.BOOKMARK || !change.readable()) {
            copy.reached(object.getMetadata().getResourceVersion());
        } else {
            copy.put(object);
        }
        revision = object.getMetadata().getResourceVersion();
        disconnected = false;
        works();
    }

    private void works() {
        failures = 0;
        if (troubled) {
            troubled = false;
            missing = Optional.empty();
            log.info("informer={} has the API server again", name);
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
            troubled = true;
        } else if (!troubled) {
            troubled = true;
            if (failure instanceof ListWatch.UnknownKindException) {
                log.info("informer={} waits until the API server knows what it looks at: {}", name,
                        failure.getMessage());
            } else {
                log.warn("informer={} lost the API server and keeps trying: {}", name, failure.toString());
            }
        }
        rest(failure instanceof ListWatch.RejectedException rejected ? rejected.retryAfter() : Duration.ZERO);
    }

    /** Waits before the next try, the longer the more tries in a row were in vain. */
    private void rest(Duration retryAfter) throws InterruptedException {
        failures++;
        Duration backoff = BACKOFF.delay(failures, ThreadLocalRandom.current().nextDouble());
        pause.after(Collections.max(List.of(backoff, Collections.min(List.of(retryAfter, LONGEST_RETRY_AFTER)))));
    }
}
