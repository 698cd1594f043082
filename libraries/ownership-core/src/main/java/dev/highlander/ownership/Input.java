package dev.highlander.ownership;

import org.jspecify.annotations.Nullable;

/** An input of the {@link ElectorCore} state machine, such as a response from the store or a request to stop. */
sealed interface Input {
    /** The elector begins. */
    record Start() implements Input {}

    /** A timer went off, or somebody checked whether the ownership still stands. */
    record Tick() implements Input {}

    /** The store hints that the lease has become free. */
    record Woken() implements Input {}

    /** The store answered. */
    record Answered(long call, LeaseAnswer answer) implements Input {}

    /** A request failed. The store may or may not have executed it. */
    record Failed(long call, String reason) implements Input {}

    /** The fence has responded to a request to raise it. */
    record Raised(HolderId holder, Fence.Answer answer) implements Input {}

    /** The request to raise the fence has failed. */
    record RaiseFailed(HolderId holder, String reason) implements Input {}

    /** A fence has rejected a write, because it has seen this higher epoch. */
    record Refused(Epoch seen) implements Input {}

    /**
     * The application asks for a hand-over, optionally to a named successor. Its running actions finish by
     * {@code busyUntil}.
     */
    record HandOver(@Nullable String successor, long busyUntil) implements Input {}

    /**
     * The application asks the elector to release the lease and stop. Its running actions finish by {@code busyUntil}.
     */
    record Stop(long busyUntil) implements Input {}

    /** The listener has been told of the end of this ownership, and has returned. */
    record Told(HolderId holder) implements Input {}

    /** The listener has returned, and all of the ownership's actions have finished. */
    record Drained(HolderId holder) implements Input {}
}
