package dev.highlander.ownership.raft;

/**
 * Says when a snapshot is due, by the entries and bytes that were applied since the last. The log keeps two such intervals. Of the thread that
 * applies entries.
 */
final class LogGrowth {
    /** Half an hour's at two renewals a second. */
    private static final long ENTRIES = 4_096;
    private static final long BYTES = 4L << 20;

    private long entries;
    private long bytes;
    private long mostBytes = BYTES;

    /** Counts an entry; returns whether a snapshot is due. */
    boolean add(int size) {
        entries++;
        bytes += size;
        return entries >= ENTRIES || bytes >= mostBytes;
    }

    /** A snapshot of this size is taken. A large state is written less often, so that snapshots cost at most twice what the log does. */
    void restart(long snapshotBytes) {
        entries = 0;
        bytes = 0;
        mostBytes = Math.max(BYTES, snapshotBytes / 2);
    }
}
