package dev.highlander.ownership;

import org.jspecify.annotations.Nullable;

/**
 * The diagnostics that an elector reports in its {@link ElectorStatus}, such as the latest error. The protocol does not
 * depend on them.
 */
final class Findings {
    /** The lease in the store's latest response; null before the first. */
    @Nullable
    Lease lease;
    /** The latest error of the store or the fence; null while they respond. */
    @Nullable
    String trouble;
    /** Why it refuses to act; null unless the store has lost data. */
    @Nullable
    EpochRegression regression;
    /** The number of requests that failed or timed out. */
    long failures;
}
