package dev.highlander.ownership;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of an elector's state, for display and metrics.
 *
 * @param state its state
 * @param ownership the current ownership; null if this process is not the owner
 * @param lastLease the lease in the store's latest response; null before the first response
 * @param trouble the latest error of the store or the fence; null if they respond
 * @param regression why it refuses to act although the lease was granted; null unless the store has lost data
 * @param gains how often it became the owner
 * @param losses how often it stopped being the owner
 * @param failures how many requests to the store failed or were not answered in time
 */
public record ElectorStatus(ElectorState state, @Nullable Ownership ownership, @Nullable Lease lastLease,
        @Nullable String trouble, @Nullable EpochRegression regression, long gains, long losses, long failures) {
    /**
     * Returns the lease's owner as last known to this elector, or null if the lease is free or its state is unknown.
     */
    public @Nullable HolderId owner() {
        if (ownership != null) {
            return ownership.holder();
        }
        return lastLease == null ? null : lastLease.holder();
    }
}
