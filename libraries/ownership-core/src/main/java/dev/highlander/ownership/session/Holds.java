package dev.highlander.ownership.session;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leases that this process holds within sessions, and when their electors last renewed them.
 *
 * <p>Each {@link Hold} has a unique holder id, and is never used again once it has ended. So it is safe to release it
 * late, or twice. Thread-safe.
 */
final class Holds {
    /**
     * A lease is extended in the store after 45 to 70 percent of its stored duration, depending on its name, to spread
     * the writes.
     */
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

    /** Records that an elector is about to request a lease, so that the lease is not released as unused. */
    Hold ask(LeaseName lease, HolderId bare, Session session, long asked) {
        return holds.compute(new Key(lease, bare), (ignored, known) -> known != null && known.session().equals(session)
                // What was said to be over must not be granted when it is asked for once more.
                ? known.isOver() || !known.epoch().equals(Epoch.NONE) ? known.reliedOn(asked) : known.askedAgain(asked)
                : Hold.asked(lease, session.claim(bare, numbers.incrementAndGet()), session, asked));
    }

    /**
     * Records a grant, and returns false if the hold has already ended. A grant that arrives after the elector's
     * deadline is recorded too, because the elector requests it again.
     */
    boolean granted(Hold asked, Epoch epoch) {
        Hold now = change(asked, known -> known.answered(epoch));
        return now != null && !now.isOver();
    }

    /** Records that another holder has the lease. Other pending requests of this hold may still be granted. */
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

    /** Whether the lease is due to be extended in the store. */
    boolean isToBeWritten(Hold hold) {
        int part = SOONEST + Math.floorMod(hold.lease().hashCode(), SPREAD);
        long longTime = hold.session().ttl().toNanos() * SessionLeaseStore.LONG;
        return time.nanos() - hold.written() >= longTime / 100 * part;
    }

    void written(Hold hold, long sent) {
        change(hold, known -> known.writtenAt(sent));
    }

    /** Ends and returns the hold of a lease that its elector releases; null if there is none. */
    @Nullable
    Hold end(LeaseName lease, HolderId bare, Epoch epoch) {
        Hold now = holds.computeIfPresent(new Key(lease, bare),
                (ignored, known) -> known.epoch().equals(epoch) ? known.over() : known);
        return now == null || !now.epoch().equals(epoch) ? null : now;
    }

    /** Ends the hold with this claim, and returns false if there is none. */
    boolean revoke(LeaseName lease, HolderId claim) {
        Hold now = holds.computeIfPresent(new Key(lease, Session.bare(claim)),
                (ignored, known) -> known.claim().equals(claim) ? known.over() : known);
        return now != null && now.claim().equals(claim);
    }

    /**
     * Records that the lease has been released in the store. The hold is kept while its elector may still request it.
     */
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
     * Returns the remaining time of a lease in this process's session, for a candidate that wants it. A hold that has
     * expired is ended, so that it can be released. A delayed request may also have left a claim that is unknown here.
     */
    Duration contest(LeaseName lease, HolderId claim) {
        Hold hold = holds.computeIfPresent(new Key(lease, Session.bare(claim)), (ignored, known) -> endedIfLate(known));
        return hold != null && hold.claim().equals(claim) ? left(hold) : Duration.ZERO;
    }

    private Duration left(Hold hold) {
        Duration left = hold.session().ttl().minus(time.since(hold.relied()));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /**
     * Returns the holds that are no longer renewed. It searches at most four times per TTL, and otherwise returns none.
     */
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
        return Collections.unmodifiableList(neglected);
    }

    private Hold endedIfLate(Hold hold) {
        return isLate(hold) ? hold.over() : hold;
    }

    private boolean isLate(Hold hold) {
        return time.nanos() - hold.relied() >= hold.session().ttl().toNanos();
    }
}
