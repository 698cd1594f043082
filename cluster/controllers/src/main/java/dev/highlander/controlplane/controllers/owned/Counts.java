package dev.highlander.controlplane.controllers.owned;

import org.jspecify.annotations.Nullable;

/** Counts as they stand in a status: one that is left out is none, and none is left out. */
public final class Counts {
    private Counts() {}

    /** What a number in a status means. */
    public static int of(@Nullable Integer number) {
        return number == null ? 0 : number;
    }

    /** How a count is written. */
    public static @Nullable Integer unlessNone(int count) {
        return count == 0 ? null : count;
    }
}
