package dev.highlander.ownership.raft;

/**
 * Decides when a snapshot is due, from the entries and bytes applied since the last one. The log retains two such
 * intervals. Confined to the thread that applies entries.
 */
final class LogGrowth {
    /** About half an hour of entries at two renewals a second. */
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

    /**
     * Resets the counts after a snapshot of the given size. A large state is written less often, so that snapshots
     * write at most twice as many bytes as the log.
     */
    void restart(long snapshotBytes) {
        entries = 0;
        bytes = 0;
        mostBytes = Math.max(BYTES, snapshotBytes / 2);
    }
}
