package dev.highlander.ownership.session;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What this process holds in sessions, and since when its electors rely on it. Each hold has a claim of its own. So one that was once called over is
 * never relied upon again, and can be given back at any time, late and twice as well. Thread-safe.
 */
final class Holds {
    /** After which part of its long time, in per cent, the store is told again that a lease is to be kept: each lease at its own instant. */
    private static final int SOONEST = 45;
    private static final int SPREAD = 25;

    private final TimeSource time;
    private final ConcurrentMap<Key, Hold> holds = new ConcurrentHashMap<>();
    private final AtomicLong lastLook;
    private final AtomicLong numbers = new AtomicLong();

    private record Key(LeaseName lease, HolderId bare) {}

    Holds(TimeSource time) {
        this.time = time;
        this.lastLook = new AtomicLong(time.nanos());
    }

    /** An elector is about to ask for a lease: from now on nobody else may think that it is not relied upon. */
    Hold ask(LeaseName lease, HolderId bare, Session session, long asked) {
        return holds.compute(new Key(lease, bare), (ignored, known) -> known != null && known.session().equals(session)
                // What was said to be over must not be granted when it is asked for once more.
                ? known.isOver() || !known.epoch().equals(Epoch.NONE) ? known.reliedOn(asked) : known.askedAgain(asked)
                : Hold.asked(lease, session.claim(bare, numbers.incrementAndGet()), session, asked));
    }

    /**
     * Notes a grant; false if the claim is over.
     *
     * <p>Also one that is heard too late to be relied upon: its elector knows that, and asks again.
     */
    boolean granted(Hold asked, Epoch epoch) {
        Hold now = change(asked, known -> known.answered(epoch));
        return now != null && !now.isOver();
    }

    /** Notes that another has it. What else was asked under this claim may be granted still. */
    void refused(Hold asked) {
        change(asked, known -> {
            Hold left = known.answered(known.epoch());
            return left.tries() == 0 && left.epoch().equals(Epoch.NONE) ? null : left;
        });
    }

    /**
     * Notes that an elector relies on a lease for another time to live.
     *
     * @param session the one that was renewed for it
     * @param asked a reading from before that
     * @return the hold; null if the lease is lost
     */
    @Nullable
    Hold renew(LeaseName lease, HolderId bare, Epoch epoch, Session session, long asked) {
        Hold now = holds.computeIfPresent(new Key(lease, bare), (ignored, known) -> {
            if (!known.epoch().equals(epoch)) {
                return known;
            }
            Hold inTime = known.session().equals(session) ? endedIfLate(known) : known.over();
            return inTime.isOver() ? inTime : inTime.reliedOn(asked);
        });
        return now == null || now.isOver() || !now.epoch().equals(epoch) ? null : now;
    }

    boolean knows(LeaseName lease, HolderId bare) {
        return holds.containsKey(new Key(lease, bare));
    }

    /** Whether it is time to tell the store again that the lease is to be kept. */
    boolean isToBeWritten(Hold hold) {
        int part = SOONEST + Math.floorMod(hold.lease().hashCode(), SPREAD);
        long longTime = hold.session().ttl().toNanos() * SessionLeaseStore.LONG;
        return time.nanos() - hold.written() >= longTime / 100 * part;
    }

    void written(Hold hold, long sent) {
        change(hold, known -> known.writtenAt(sent));
    }

    /** An elector gives a lease up; null if it is not held in a session. */
    @Nullable
    Hold end(LeaseName lease, HolderId bare, Epoch epoch) {
        Hold now = holds.computeIfPresent(new Key(lease, bare),
                (ignored, known) -> known.epoch().equals(epoch) ? known.over() : known);
        return now == null || !now.epoch().equals(epoch) ? null : now;
    }

    /** A lease is taken from the elector of this process that has it under this claim; false if there is none. */
    boolean revoke(LeaseName lease, HolderId claim) {
        Hold now = holds.computeIfPresent(new Key(lease, Session.bare(claim)),
                (ignored, known) -> known.claim().equals(claim) ? known.over() : known);
        return now != null && now.claim().equals(claim);
    }

    /** The store knows that the claim is over. It is remembered as long as its elector may ask for it. */
    void returned(Hold hold) {
        change(hold, Hold::returned);
    }

    /** Changes a hold if it is there; null if it is not, or no more. */
    private @Nullable Hold change(Hold hold, Function<Hold, @Nullable Hold> step) {
        Hold now = holds.computeIfPresent(new Key(hold.lease(), Session.bare(hold.claim())),
                (ignored, known) -> known.claim().equals(hold.claim()) ? step.apply(known) : known);
        return now != null && now.claim().equals(hold.claim()) ? now : null;
    }

    /** For how long an elector of this process may still rely on a lease that is held under a claim; null if the claim is not known here. */
    @Nullable
    Duration left(LeaseName lease, HolderId claim) {
        Hold hold = holds.get(new Key(lease, Session.bare(claim)));
        return hold == null || !hold.claim().equals(claim) ? null : left(hold);
    }

    /**
     * The same for who wants the lease, which is held in the present session of this process. If nobody relies on it, nobody will: the claim is over,
     * and may be given back. That of a request which arrived after all was over is known to nobody.
     */
    Duration contest(LeaseName lease, HolderId claim) {
        Hold hold = holds.computeIfPresent(new Key(lease, Session.bare(claim)), (ignored, known) -> endedIfLate(known));
        return hold != null && hold.claim().equals(claim) ? left(hold) : Duration.ZERO;
    }

    private Duration left(Hold hold) {
        Duration left = hold.session().ttl().minus(time.since(hold.relied()));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** What nobody relies on any more; looked for four times in a time to live, nothing in between. */
    List<Hold> neglected(Duration ttl) {
        long last = lastLook.get();
        long now = time.nanos();
        if (now - last < ttl.toNanos() / 4 || !lastLook.compareAndSet(last, now)) {
            return List.of();
        }
        List<Hold> neglected = new ArrayList<>(0);
        for (Key key : holds.keySet()) {
            Hold hold = holds.computeIfPresent(key,
                    (ignored, known) -> isLate(known) && known.state() == Hold.State.RETURNED
                            ? null
                            : endedIfLate(known));
            if (hold != null && hold.state() == Hold.State.OVER && isLate(hold)) {
                neglected.add(hold);
            }
        }
        return neglected;
    }

    private Hold endedIfLate(Hold hold) {
        return isLate(hold) ? hold.over() : hold;
    }

    private boolean isLate(Hold hold) {
        return time.nanos() - hold.relied() >= hold.session().ttl().toNanos();
    }
}
