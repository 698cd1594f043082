package dev.highlander.ownership.session;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;

/**
 * The state of one lease that this process holds, or has requested, within a {@link Session}.
 *
 * @param lease the lease's name
 * @param claim the holder id in the store, which is unique to this hold
 * @param session the session that keeps the lease alive
 * @param epoch the granted epoch; {@link Epoch#NONE} until the grant arrives
 * @param tries the number of acquisitions without a response so far
 * @param relied the monotonic time from which the elector may rely on the lease for one TTL
 * @param written the monotonic time just before the lease was last extended in the store
 * @param state whether the lease is in use, is to be released, or has been released
 */
record Hold(LeaseName lease, HolderId claim, Session session, Epoch epoch, int tries, long relied, long written,
        State state) {
    enum State {
        /** The lease is in use. */
        KEPT,
        /** The lease is no longer renewed, and must be released. */
        OVER,
        /** The lease has been released in the store. */
        RETURNED
    }

    static Hold asked(LeaseName lease, HolderId claim, Session session, long now) {
        return new Hold(lease, claim, session, Epoch.NONE, 1, now, now, State.KEPT);
    }

    boolean isOver() {
        return state != State.KEPT;
    }

    Hold askedAgain(long since) {
        return new Hold(lease, claim, session, epoch, tries + 1, later(since), written, state);
    }

    Hold answered(Epoch granted) {
        return new Hold(lease, claim, session, granted, tries - 1, relied, written, state);
    }

    Hold reliedOn(long since) {
        return new Hold(lease, claim, session, epoch, tries, later(since), written, state);
    }

    Hold writtenAt(long instant) {
        return new Hold(lease, claim, session, epoch, tries, relied, instant, state);
    }

    Hold over() {
        return isOver() ? this : in(State.OVER);
    }

    Hold returned() {
        return in(State.RETURNED);
    }

    private Hold in(State next) {
        return new Hold(lease, claim, session, epoch, tries, relied, written, next);
    }

    private long later(long since) {
        return since - relied > 0 ? since : relied;
    }
}
