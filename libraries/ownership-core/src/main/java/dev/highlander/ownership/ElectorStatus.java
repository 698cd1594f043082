package dev.highlander.ownership;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of an elector's state, for display and metrics.
 *
 * @param state its state
 * @param ownership what it holds; null if nothing
 * @param lastLease the lease as the store last described it, null before that; its holder is who owned it then
 * @param trouble the latest error of the store or the fence; null if they respond
 * @param regression why it refuses to act although the lease was granted; null unless the store has lost data
 * @param gains how often it became the owner
 * @param losses how often it stopped being the owner
 * @param failures how many requests to the store failed or were not answered in time
 */
public record ElectorStatus(ElectorState state, @Nullable Ownership ownership, @Nullable Lease lastLease,
        @Nullable String trouble, @Nullable EpochRegression regression, long gains, long losses, long failures) {
    /** The lease's owner as last known to this elector; null if the lease is free or its state is unknown. */
    public @Nullable HolderId owner() {
        if (ownership != null) {
            return ownership.holder();
        }
        return lastLease == null ? null : lastLease.holder();
    }
}
