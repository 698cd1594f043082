package dev.highlander.ownership;

/**
 * Tracks an elector's current claim, which is the {@link HolderId} under which it requests the lease, and the epoch
 * that this claim was granted. It also remembers the highest epoch of any other claim, to detect a store that has lost
 * data.
 */
final class Claims {
    private final ElectorRules rules;
    private int number = 1;
    private HolderId holder;
    private Epoch epoch = Epoch.NONE;
    private Epoch known;

    Claims(ElectorRules rules) {
        this.rules = rules;
        this.known = rules.highestSeen();
        this.holder = rules.claim(number);
    }

    HolderId holder() {
        return holder;
    }

    /** Returns the current claim's epoch, or {@link Epoch#NONE} before it is granted. */
    Epoch epoch() {
        return epoch;
    }

    Epoch known() {
        return known;
    }

    /** Starts a new claim. The old claim's epoch now counts as another holder's. */
    void next() {
        learn(epoch);
        epoch = Epoch.NONE;
        holder = rules.claim(++number);
    }

    /**
     * Records a grant. Returns false if its epoch is not above the known one, which means that the store has lost data.
     */
    boolean grant(Epoch granted) {
        epoch = granted;
        rules.observe(granted);
        return granted.isAfter(known);
    }

    /** Notes that an epoch exists that is not the present claim's. */
    void learn(Epoch other) {
        known = known.max(other);
        rules.observe(other);
    }

    /**
     * Whether a request belongs to the current claim. Responses to older claims must be ignored, because they may
     * report the current claim as another holder.
     */
    boolean isOurs(Calls.Call call) {
        return switch (call.request()) {
            case LeaseRequest.Acquire acquire -> acquire.holder().equals(holder);
            case LeaseRequest.Renew renew -> renew.holder().equals(holder);
            case LeaseRequest.Release release -> release.holder().equals(holder);
            case LeaseRequest.Read ignored -> true;
            case LeaseRequest.Advance ignored -> true;
        };
    }
}
