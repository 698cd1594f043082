package dev.highlander.guard.agent;

/** Keeps the heap near what is live. The serial collector would rather grow it to its limit, which has to allow for a large pod. Not thread-safe. */
final class HeapTrimmer {
    private static final long SLACK = 512 << 10;

    private long trimmed;

    /** Collects if the heap has grown since the last time. */
    void trim() {
        if (Runtime.getRuntime().totalMemory() > trimmed + SLACK) {
            System.gc();
            trimmed = Runtime.getRuntime().totalMemory();
        }
    }
}
