package dev.highlander.workloads.guard.internal;

import java.time.Duration;

/** Writes how long an outage took. */
public final class ReadableDuration {
    private ReadableDuration() {}

    /** Such as {@code 0.4 s}, {@code 24 s}, {@code 6 min 21 s} or {@code 1 h 5 min}. */
    public static String format(Duration duration) {
        long tenths = Math.round(Math.max(0, duration.toMillis()) / 100.0);
        if (tenths < 100) {
            return tenths / 10 + "." + tenths % 10 + " s";
        }
        long seconds = Math.round(duration.toMillis() / 1000.0);
        if (seconds < 60) {
            return seconds + " s";
        }
        return seconds < 3600 ? parts(seconds, "min", "s") : parts(Math.round(seconds / 60.0), "h", "min");
    }

    private static String parts(long amount, String large, String small) {
        return amount / 60 + " " + large + (amount % 60 == 0 ? "" : " " + amount % 60 + " " + small);
    }
}
