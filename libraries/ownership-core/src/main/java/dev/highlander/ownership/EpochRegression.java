package dev.highlander.ownership;

/**
 * Reports that the store granted an epoch that is not higher than one already in use. It has lost data, so a stale
 * owner's epoch could be taken for a current one.
 *
 * <p>The elector holds the lease without acting for one TTL, after which every forgotten owner has stopped. Then it
 * raises the store's epoch ({@link LeaseStore#advance}), and the election continues.
 *
 * @param lease the lease's name
 * @param granted the epoch that the store granted
 * @param known the highest known epoch: from the fence, from a rejected write or from the store's earlier responses
 */
public record EpochRegression(LeaseName lease, Epoch granted, Epoch known) {
    /** Returns a one-line description of the data loss and of the elector's response. */
    public String message() {
        return "lease " + lease + ": the store granted epoch " + granted + " although epoch " + known
                + " is known; it has lost data. Waiting out one lease, then continuing above epoch " + known
                + ". If this repeats, check that the store persists its data and that all candidates use the same store";
    }
}
