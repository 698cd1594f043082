package dev.highlander.ownership.session;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;

/**
 * A lease that this process holds in a session, or has asked for.
 *
 * @param lease which lease
 * @param claim made for this hold alone, in its session
 * @param session in which it is held
 * @param epoch with which it was granted; {@link Epoch#NONE} until that is heard
 * @param tries how many times it was asked for without an answer so far
 * @param relied since when the elector relies on it for a time to live: a reading of the monotonic clock
 * @param written a reading from before the store was last told to keep it
 * @param state what is to become of it
 */
record Hold(LeaseName lease, HolderId claim, Session session, Epoch epoch, int tries, long relied, long written,
        State state) {
    enum State {
        /** Its elector may rely on it. */
        KEPT,
        /** It will never be renewed again, and is to be given back. */
        OVER,
        /** The store knows that, too. */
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
