package dev.highlander.workloads.base.reasons;

import java.time.Duration;

/** Durations as people read them. */
public final class Durations {
    private Durations() {}

    /** Rounded to what matters at that size: {@code 340 ms}, {@code 2.4 s}, {@code 24 s}, {@code 6 min 21 s}, {@code 2 h 5 min}. */
    public static String readable(Duration duration) {
        long millis = duration.toMillis();
        if (millis > 0 && millis < 1000) {
            return millis + " ms";
        }
        long tenths = (millis + 50) / 100;
        if (tenths < 100 && tenths % 10 != 0) {
            return tenths / 10 + "." + tenths % 10 + " s";
        }
        long seconds = (millis + 500) / 1000;
        if (seconds < 60) {
            return seconds + " s";
        }
        return seconds < 3600 ? inTwoUnits(seconds, "min", "s") : inTwoUnits((seconds + 30) / 60, "h", "min");
    }

    private static String inTwoUnits(long amount, String large, String small) {
        return amount / 60 + " " + large + (amount % 60 == 0 ? "" : " " + amount % 60 + " " + small);
    }
}
