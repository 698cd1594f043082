package dev.highlander.ownership;

/**
 * A store granted an epoch that is not above one already known: it has lost data, and a stale owner's epoch could pass for new.
 *
 * <p>The elector keeps the lease without acting for one time to live, after which every owner that the store forgot has stopped. Then it
 * raises the store's epoch to the known one ({@link LeaseStore#advance}) and the election goes on.
 *
 * @param lease the lease
 * @param granted what the store gave
 * @param known the highest epoch known: from the fence, from a target's refusal or from the store's own earlier answers
 */
public record EpochRegression(LeaseName lease, Epoch granted, Epoch known) {
    /** What happened and what follows, in one line. */
    public String message() {
        return "lease " + lease + ": the store granted epoch " + granted + " although epoch " + known
                + " is known; it has lost data. Waiting out one lease, then continuing above epoch " + known
                + ". If this repeats, check that the store persists its data and that all candidates use the same store";
    }
}
