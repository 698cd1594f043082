package dev.highlander.ownership.simulator;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Models the PostgreSQL lease protocol. Each request is one statement that locks one row.
 * <ol>
 * <li>A lease is a row with an epoch, a holder and an expiry time, based on the database's wall clock when the
 *     statement runs.
 * <li>The row references the holder's session, which holds an advisory lock while it lives. It also records the
 *     server's state when that session was last seen alive: the current run, the start time, and the counts of killed
 *     and abandoned sessions. (The session table is unlogged, so it is empty after a crash or a promotion.)
 * <li>A request without a live session is executed normally, but the row then references no session. The same applies
 *     to a repeated acquisition, and to a grant of an epoch that the process has seen before.
 * <li>A process whose session ends opens a new one, and rebinds its leases to it.
 * <li>A candidate that finds the advisory lock free waits for {@link #GRACE}, and until the server has counted the
 *     session's end and delisted it. If the row still references that session, the run is the same, no session was
 *     killed and one was abandoned, then the holder has exited, and the lease is free before it expires.
 * <li>A restart, a backend crash (which resets all sessions) or a kill by an administrator proves nothing about the
 *     holder, so its lease lasts for the full TTL.
 * <li>A session closed by a proxy or firewall looks like a process exit, unless the holder reconnects within the grace
 *     period. Only fencing protects the target in that case.
 * </ol>
 */
public class PostgresStatements extends ServerRules<PostgresStatements.LeaseRow> {
    /** How long a holder has to reconnect after its session ends. */
    static final Duration GRACE = Duration.ofMillis(50);

    private static final long MICRO = 1_000;

    PostgresStatements() {}

    /** A lease's row. Times are in microseconds. */
    static final class LeaseRow {
        final LeaseName lease;
        Epoch epoch = Epoch.NONE;
        @Nullable
        HolderId holder;
        boolean released;
        @Nullable
        String successor;
        long until;
        /** The holder's session, null if it has none. */
        @Nullable
        Session session;
        /** The server's state when the session was last seen alive. */
        long run;
        long restart;
        long kills;
        long abandoned;
        /** When the session's end was first noticed; 0 if it has not been. */
        long goneSince;

        LeaseRow(LeaseName lease) {
            this.lease = lease;
        }

        boolean isHeld(long micros) {
            return holder != null && !released && micros < until;
        }

        boolean isKept(long micros) {
            return released && successor != null && micros < until;
        }
    }

    @Override
    LeaseRow untouched(LeaseName lease) {
        return new LeaseRow(lease);
    }

    @Override
    LeaseRow copy(LeaseRow kept) {
        LeaseRow copy = new LeaseRow(kept.lease);
        copy.epoch = kept.epoch;
        copy.holder = kept.holder;
        copy.released = kept.released;
        copy.successor = kept.successor;
        copy.until = kept.until;
        copy.session = kept.session;
        copy.run = kept.run;
        copy.restart = kept.restart;
        copy.kills = kept.kills;
        copy.abandoned = kept.abandoned;
        copy.goneSince = kept.goneSince;
        return copy;
    }

    @Override
    LeaseAnswer acquire(LeaseRow row, LeaseRequest.Acquire request, long now, Session session) {
        long micros = micros(now, session);
        if (request.holder().equals(row.holder)) {
            if (row.released) {
                return new LeaseAnswer.Spent(read(row, now));
            }
            prolong(row, request.ttl(), micros, session);
            row.session = null;
            return new LeaseAnswer.Granted(row.epoch);
        }
        if (row.isHeld(micros)) {
            if (!isOrphaned(row, micros, session)) {
                return new LeaseAnswer.Held(untilGrace(row, now));
            }
            ((DatabaseServer<?>) session.server()).recordSessionTakeover(row.lease, row.session);
        } else if (row.isKept(micros) && !request.holder().name().equals(row.successor)) {
            return new LeaseAnswer.Held(read(row, now));
        }
        row.epoch = row.epoch.next();
        row.holder = request.holder();
        row.released = false;
        row.successor = null;
        row.until = micros;
        prolong(row, request.ttl(), micros, session);
        if (!row.epoch.isAfter(session.seen().getOrDefault(row.lease, Epoch.NONE))) {
            row.session = null;
        }
        return new LeaseAnswer.Granted(row.epoch);
    }

    @Override
    LeaseAnswer renew(LeaseRow row, LeaseRequest.Renew request, long now, Session session) {
        if (!belongsTo(row, request.holder(), request.epoch())) {
            return new LeaseAnswer.Lost(read(row, now));
        }
        prolong(row, request.ttl(), micros(now, session), session);
        return new LeaseAnswer.Renewed();
    }

    @Override
    LeaseAnswer release(LeaseRow row, LeaseRequest.Release request, long now, Session session) {
        if (!belongsTo(row, request.holder(), request.epoch())) {
            return new LeaseAnswer.Released(false);
        }
        row.released = true;
        row.successor = request.successor();
        row.until = Math.floorDiv(now, MICRO) + Math.ceilDiv(request.successorGracePeriod().toNanos(), MICRO);
        return new LeaseAnswer.Released(true);
    }

    @Override
    LeaseAnswer advance(LeaseRow row, LeaseRequest.Advance request, long now) {
        if (request.atLeast().isAfter(row.epoch)) {
            row.epoch = request.atLeast();
            row.released = true;
            row.successor = null;
        }
        return new LeaseAnswer.State(read(row, now));
    }

    @Override
    Lease read(LeaseRow row, long now) {
        long micros = Math.floorDiv(now, MICRO);
        HolderId holder = row.isHeld(micros) ? row.holder : null;
        String successor = row.isKept(micros) ? row.successor : null;
        long until = holder == null && successor == null ? micros : row.until;
        return new Lease(row.lease, row.epoch, holder, successor, Duration.ofNanos((until - micros) * MICRO));
    }

    @Override
    boolean bindsSessions() {
        return true;
    }

    /** With synchronous replication, a commit becomes visible only after the standby has it. */
    @Override
    boolean readsWhatIsReplicated() {
        return true;
    }

    /**
     * The lease as reported to a candidate. If the holder's session has ended, the remaining time is cut to the grace
     * period, so that the candidate retries then.
     */
    private Lease untilGrace(LeaseRow row, long now) {
        Lease lease = read(row, now);
        Duration grace = Duration.ofNanos((row.goneSince + grace()) * MICRO - now);
        return row.goneSince != 0 && grace.isPositive() && grace.compareTo(lease.remaining()) < 0
                ? new Lease(lease.name(), lease.epoch(), lease.holder(), lease.successor(), grace)
                : lease;
    }

    /** Whether the holder's process must have ended, as far as the server can tell. */
    private boolean isOrphaned(LeaseRow row, long micros, Session asking) {
        if (!seemsGone(row)) {
            row.goneSince = 0;
            return false;
        }
        if (row.goneSince == 0) {
            row.goneSince = micros;
        }
        return micros >= row.goneSince + grace() && provesDeath(row, (DatabaseServer<?>) asking.server());
    }

    /** Whether the advisory lock of the holder's session is free. */
    boolean seemsGone(LeaseRow row) {
        return row.session != null && !row.session.isOpen();
    }

    /** Whether the holder's session has left the server's list, which implies that its end has been counted. */
    boolean isGone(LeaseRow row) {
        return row.session != null && !row.session.isListed();
    }

    /** Whether the client abandoned the session, and no restart, reset or kill could have ended it instead. */
    boolean provesDeath(LeaseRow row, DatabaseServer<?> server) {
        return isGone(row) && row.run == server.run() && row.restart == server.lastRestart()
                && row.kills == server.killsCounted() && row.abandoned < server.abandonedCounted();
    }

    @Override
    void moved(LeaseRow row, Session from, Session to, long now) {
        if (row.session == from && row.isHeld(Math.floorDiv(now, MICRO))) {
            bind(row, to);
        }
    }

    /** The grace period, in microseconds. */
    long grace() {
        return GRACE.toNanos() / MICRO;
    }

    /** The time of the statement, not of a transaction that began before the request was sent. */
    long micros(long now, Session session) {
        return Math.floorDiv(now, MICRO);
    }

    private static boolean belongsTo(LeaseRow row, HolderId holder, Epoch epoch) {
        return !row.released && holder.equals(row.holder) && epoch.equals(row.epoch);
    }

    /** Extends the lease, never shortening it, and binds it to the holder's current session. */
    private static void prolong(LeaseRow row, Duration ttl, long micros, Session session) {
        row.until = Math.max(row.until, micros + Math.ceilDiv(ttl.toNanos(), MICRO));
        bind(row, session);
    }

    private static void bind(LeaseRow row, Session session) {
        DatabaseServer<?> server = (DatabaseServer<?>) session.server();
        row.session = server.keepsSessions() && session.isOpen() ? session : null;
        row.run = server.run();
        row.restart = server.lastRestart();
        row.kills = server.killsCounted();
        row.abandoned = server.abandonedCounted();
        row.goneSince = 0;
    }
}
