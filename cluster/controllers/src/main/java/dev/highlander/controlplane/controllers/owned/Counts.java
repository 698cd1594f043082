package dev.highlander.controlplane.controllers.owned;

import org.jspecify.annotations.Nullable;

/** Converts status counters, in which zero is written as an absent field ({@code omitempty}). */
public final class Counts {
    private Counts() {}

    /** Maps null to 0. */
    public static int of(@Nullable Integer number) {
        return number == null ? 0 : number;
    }

    /** Maps 0 to null. */
    public static @Nullable Integer unlessNone(int count) {
        return count == 0 ? null : count;
    }
}
