package dev.highlander.guard.server;

/** What came of an attempt to take a lock. */
public sealed interface LockResult {
    /** The program may start once, with this number as its fencing token. */
    record Taken(long number) implements LockResult {}

    /** It may not start yet. */
    record Waiting(String cause) implements LockResult {}

    /** That pod has done its work. */
    record Completed(String byPod) implements LockResult {}
}
