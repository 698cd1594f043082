package dev.highlander.bench.internal.faults;

/**
 * One start of a program, by its own records. Times are seconds since 1970.
 *
 * @param run the scheduled time in RFC 3339, or the name of a manual order; "-" for a worker
 * @param lastSeen the time of its last record; it writes one every second
 * @param overlapped whether it found its program's file lock taken
 */
record Copy(String program, String server, String release, String run, double started, double lastSeen, End end,
        boolean overlapped) {

    /** The last thing that a copy has recorded. */
    enum End {
        /** It is still running, or was killed. */
        NONE, TERMINATED, SUCCEEDED, FAILED
    }

    Copy seen(double time, End how) {
        return new Copy(program, server, release, run, started, time, how, overlapped);
    }

    Copy overlapping() {
        return new Copy(program, server, release, run, started, lastSeen, end, true);
    }

    boolean hasExited() {
        return end == End.SUCCEEDED || end == End.FAILED;
    }

    @Override
    public String toString() {
        return program + (run.equals("-") ? "" : " for " + run) + " on " + server + " (" + Evidence.format(started)
                + " to " + Evidence.format(lastSeen) + ")";
    }
}
