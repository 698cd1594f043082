package dev.highlander.bench.internal;

/** Warms a server and its client up before writes are measured. */
public final class WriteWarmUp {
    private WriteWarmUp() {}

    /** Runs a load for the time of one measurement. */
    @FunctionalInterface
    public interface Round<E extends Exception> {
        /** Returns the number of acknowledged writes. */
        long run() throws E, InterruptedException;
    }

    /** Repeats a load until so many writes are acknowledged, and returns false if one round gets none. */
    public static <E extends Exception> boolean run(long writes, Round<E> round) throws E, InterruptedException {
        long left = writes;
        while (left > 0) {
            long acknowledged = round.run();
            if (acknowledged == 0) {
                return false;
            }
            left -= acknowledged;
        }
        return true;
    }
}
