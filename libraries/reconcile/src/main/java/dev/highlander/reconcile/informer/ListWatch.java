package dev.highlander.reconcile.informer;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lists and watches a collection, like client-go's {@code ListerWatcher}.
 *
 * @param <T> the object type
 */
interface ListWatch<T> {
    /**
     * The result of a list.
     *
     * @param revision the resourceVersion to watch from
     * @param items the objects, in the server's order
     * @param isSelected whether the server applied the shard selector
     * @param unreadable the keys of objects that exist but do not fit their Java type
     */
    record Listed<T>(String revision, List<T> items, boolean isSelected, List<String> unreadable) {
        Listed(String revision, List<T> items, boolean isSelected) {
            this(revision, items, isSelected, List.of());
        }

        /** An unsharded list. */
        Listed(String revision, List<T> items) {
            this(revision, items, false);
        }
    }

    /** The type of a watch event. */
    enum Type {
        ADDED,
        MODIFIED,
        DELETED,
        BOOKMARK
    }

    /**
     * A watch event.
     *
     * @param object the new state, or the last state for a deletion; only a resourceVersion for a bookmark
     * @param readable false if the object does not fit its Java type, and only its identity was read
     */
    record Change<T>(Type type, T object, boolean readable) {
        Change(Type type, T object) {
            this(type, object, true);
        }
    }

    /** The resourceVersion is too old (410 Gone), so the caller must relist. */
    final class ExpiredException extends IOException {
        private static final long serialVersionUID = 1L;

        ExpiredException(String message) {
            super(message);
        }
    }

    /** The server does not serve the resource (404). Its CRD may be installed later. */
    final class UnknownKindException extends IOException {
        private static final long serialVersionUID = 1L;

        UnknownKindException(String message) {
            super(message);
        }
    }

    /** The connection failed or broke. The resourceVersion is still valid, so the watch may be resumed. */
    final class DisconnectedException extends IOException {
        private static final long serialVersionUID = 1L;

        DisconnectedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The server responded with an error. */
    final class RejectedException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int code;
        private final Duration retryAfter;

        RejectedException(String message, int code, Duration retryAfter) {
            super(message);
            this.code = code;
            this.retryAfter = retryAfter;
        }

        /** Whether the server is overloaded, which a relist would make worse. */
        boolean isThrottled() {
            return code == 429;
        }

        /** The server's Retry-After, or zero if it sent none. */
        Duration retryAfter() {
            return retryAfter;
        }
    }

    /** Lists all objects. */
    Listed<T> list() throws IOException, InterruptedException;

    /** Like {@link #list}, but may pass each object through {@code intern} as it arrives, so that it does not hold a second copy of a cache. */
    default Listed<T> relist(UnaryOperator<T> intern) throws IOException, InterruptedException {
        return list();
    }

    /**
     * Watches from a resourceVersion until the server ends the watch, which it does periodically.
     *
     * @param sink receives the events in order, on one thread at a time; an exception from it ends the watch
     * @throws ExpiredException if the resourceVersion is too old
     * @throws IOException if the server is unreachable or rejects the watch
     */
    void watch(String revision, Consumer<Change<T>> sink) throws IOException, InterruptedException;
}
