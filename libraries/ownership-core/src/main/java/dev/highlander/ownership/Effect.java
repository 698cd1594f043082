package dev.highlander.ownership;

/**
 * An output of the {@link ElectorCore} state machine, such as sending a request or notifying the listener. The
 * {@link Elector} executes the effects in order.
 */
sealed interface Effect {
    /** Send a request to the store, and report its outcome under this call number. */
    record Send(long call, LeaseRequest request) implements Effect {}

    /** Raise the fence to this epoch, and report the outcome. */
    record Raise(HolderId holder, Epoch epoch) implements Effect {}

    /** Announce that this process is the owner. */
    record Gain(HolderId holder, Epoch epoch) implements Effect {}

    /** Announce that the ownership has ended, reject new actions, and report when the running ones have finished. */
    record Lose(Loss loss) implements Effect {}

    /** Announce that renewals are failing, although the lease is still held. */
    record Degrade(String reason) implements Effect {}

    /** Announce that renewals succeed again. */
    record Recover() implements Effect {}

    /** Announce that the store has lost data. */
    record Regress(EpochRegression regression) implements Effect {}

    /** The elector has stopped; nothing follows but best-effort releases. */
    record Stopped() implements Effect {}
}
