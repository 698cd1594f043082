package dev.highlander.reconcile.informer;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A collection of objects at its source.
 *
 * @param <T> the kind of object
 */
interface ListWatch<T> {
    /**
     * The collection at one revision.
     *
     * @param revision from where on a watch continues the list
     * @param items the objects, in the order of the source
     * @param isSelected whether the source knows parts of collections, and sent what it was asked for
     * @param unreadable the keys of objects that exist, but do not fit their Java type
     */
    record Listed<T>(String revision, List<T> items, boolean isSelected, List<String> unreadable) {
        Listed(String revision, List<T> items, boolean isSelected) {
            this(revision, items, isSelected, List.of());
        }

        /** A whole collection. */
        Listed(String revision, List<T> items) {
            this(revision, items, false);
        }
    }

    /** What can happen to an object, or to nothing but the revision ({@code BOOKMARK}). */
    enum Type {
        ADDED,
        MODIFIED,
        DELETED,
        BOOKMARK
    }

    /**
     * One event of a watch.
     *
     * @param object the object after the change; before it if it was deleted; with a bookmark nothing but a revision
     * @param readable false if the object does not fit its Java type, and only its identity was read
     */
    record Change<T>(Type type, T object, boolean readable) {
        Change(Type type, T object) {
            this(type, object, true);
        }
    }

    /** The source no longer knows the changes since the revision asked for: only a new list helps. */
    final class ExpiredException extends IOException {
        private static final long serialVersionUID = 1L;

        ExpiredException(String message) {
            super(message);
        }
    }

    /** The source does not know such objects, or not yet: their definition may still come. */
    final class UnknownKindException extends IOException {
        private static final long serialVersionUID = 1L;

        UnknownKindException(String message) {
            super(message);
        }
    }

    /** The connection failed or broke off. That says nothing against the revision: the next watch may begin where this one ended. */
    final class DisconnectedException extends IOException {
        private static final long serialVersionUID = 1L;

        DisconnectedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The source has answered with an error. */
    final class RejectedException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int code;
        private final Duration retryAfter;

        RejectedException(String message, int code, Duration retryAfter) {
            super(message);
            this.code = code;
            this.retryAfter = retryAfter;
        }

        /** Whether the source is overloaded, which a new list would make worse. */
        boolean isThrottled() {
            return code == 429;
        }

        /** How long the source wants to be left alone; zero if it does not say. */
        Duration retryAfter() {
            return retryAfter;
        }
    }

    /** Everything that is there. */
    Listed<T> list() throws IOException, InterruptedException;

    /** Like {@link #list}, but may pass each object through {@code intern} as it arrives, so that it does not hold a second copy of a cache. */
    default Listed<T> relist(UnaryOperator<T> intern) throws IOException, InterruptedException {
        return list();
    }

    /**
     * Follows the changes after a revision, and returns when the source ends the watch, as it does now and then.
     *
     * @param sink told of each change, in order, by one thread at a time; what it throws ends the watch
     * @throws ExpiredException the changes after that revision are not known any more
     * @throws IOException the source cannot be reached or refuses
     */
    void watch(String revision, Consumer<Change<T>> sink) throws IOException, InterruptedException;
}
