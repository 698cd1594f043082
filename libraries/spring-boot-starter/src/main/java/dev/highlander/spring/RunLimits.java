package dev.highlander.spring;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The limits that a {@link RunOnce} annotation sets for each run of its method.
 *
 * @param timeout null if there is none
 * @param warnAfter null for the default
 */
record RunLimits(@Nullable Duration timeout, @Nullable Duration warnAfter, int maxCrashes) {
    private static final int MOST_CRASHES = 127;

    RunLimits {
        requirePositive("timeout", timeout);
        requirePositive("warnAfter", warnAfter);
        if (maxCrashes < 1 || maxCrashes > MOST_CRASHES) {
            throw new IllegalArgumentException("maxCrashes: " + maxCrashes + ", expected 1 to " + MOST_CRASHES);
        }
    }

    private static void requirePositive(String name, @Nullable Duration value) {
        if (value != null && !value.isPositive()) {
            throw new IllegalArgumentException(name + ": " + value + ", expected more than zero");
        }
    }
}
