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
 * Models the Redis lease protocol of {@code lease.lua}. Each request is one atomic script.
 * <ol>
 * <li>A lease's state is one hash without a TTL: the latest epoch, its holder, whether it was released, the successor,
 *     and the expiry in whole milliseconds of the server's wall clock. The real store's expiring key, which shows the
 *     lease to other clients, adds no information.
 * <li>A candidate gets the next epoch if the lease is neither held nor reserved. A repeated request from the same claim
 *     extends the same grant.
 * <li>A renewal after the expiry fails and ends the claim, because a client that ignores epochs may have held the key
 *     in between.
 * <li>A released or lost claim cannot acquire the lease again.
 * </ol>
 */
public class RedisScripts extends ServerRules<RedisScripts.Hash> {
    private static final long MILLI = 1_000_000;

    RedisScripts() {}

    /** The hash of one lease. */
    static final class Hash {
        final LeaseName lease;
        Epoch epoch = Epoch.NONE;
        @Nullable
        HolderId holder;
        boolean released;
        @Nullable
        String successor;
        /**
         * The last millisecond in which the lease is held or, after a release, the first in which it is no longer
         * reserved.
         */
        long until = Long.MIN_VALUE;

        Hash(LeaseName lease) {
            this.lease = lease;
        }

        boolean isHeld(long millis) {
            return holder != null && !released && millis <= until;
        }

        boolean isKept(long millis) {
            return released && successor != null && millis < until;
        }
    }

    @Override
    Hash untouched(LeaseName lease) {
        return new Hash(lease);
    }

    @Override
    Hash copy(Hash kept) {
        Hash copy = new Hash(kept.lease);
        copy.epoch = kept.epoch;
        copy.holder = kept.holder;
        copy.released = kept.released;
        copy.successor = kept.successor;
        copy.until = kept.until;
        return copy;
    }

    @Override
    LeaseAnswer acquire(Hash hash, LeaseRequest.Acquire request, long now, Session session) {
        long millis = millis(now);
        if (request.holder().equals(hash.holder)) {
            if (hash.released) {
                return new LeaseAnswer.Spent(read(hash, now));
            }
            prolong(hash, millis, request.ttl());
            return new LeaseAnswer.Granted(hash.epoch);
        }
        if (hash.isHeld(millis) || (hash.isKept(millis) && !request.holder().name().equals(hash.successor))) {
            return new LeaseAnswer.Held(read(hash, now));
        }
        return grant(hash, request, millis);
    }

    LeaseAnswer grant(Hash hash, LeaseRequest.Acquire request, long millis) {
        hash.epoch = hash.epoch.next();
        hash.holder = request.holder();
        hash.released = false;
        hash.successor = null;
        hash.until = millis + ceiling(request.ttl());
        return new LeaseAnswer.Granted(hash.epoch);
    }

    @Override
    LeaseAnswer renew(Hash hash, LeaseRequest.Renew request, long now, Session session) {
        long millis = millis(now);
        if (!belongsTo(hash, request.holder(), request.epoch())) {
            return new LeaseAnswer.Lost(read(hash, now));
        }
        if (!hash.isHeld(millis)) {
            hash.released = true;
            hash.successor = null;
            hash.until = millis;
            return new LeaseAnswer.Lost(read(hash, now));
        }
        prolong(hash, millis, request.ttl());
        return new LeaseAnswer.Renewed();
    }

    @Override
    LeaseAnswer release(Hash hash, LeaseRequest.Release request, long now, Session session) {
        if (!belongsTo(hash, request.holder(), request.epoch())) {
            return new LeaseAnswer.Released(false);
        }
        hash.released = true;
        hash.successor = request.successor();
        hash.until = millis(now) + ceiling(request.successorGracePeriod());
        return new LeaseAnswer.Released(true);
    }

    @Override
    LeaseAnswer advance(Hash hash, LeaseRequest.Advance request, long now) {
        if (request.atLeast().isAfter(hash.epoch)) {
            hash.epoch = request.atLeast();
            hash.released = true;
            hash.successor = null;
            hash.until = millis(now);
        }
        return new LeaseAnswer.State(read(hash, now));
    }

    @Override
    Lease read(Hash hash, long now) {
        long millis = millis(now);
        if (hash.isHeld(millis)) {
            return new Lease(hash.lease, hash.epoch, hash.holder, null,
                    Duration.ofMillis(Math.max(1, hash.until - millis)));
        }
        return hash.isKept(millis)
                ? new Lease(hash.lease, hash.epoch, null, hash.successor, Duration.ofMillis(hash.until - millis))
                : new Lease(hash.lease, hash.epoch, null, null, Duration.ZERO);
    }

    @Override
    boolean bindsSessions() {
        return false;
    }

    /** {@code WAIT} waits for what this connection has written, not for what it has read. */
    @Override
    boolean readsWhatIsReplicated() {
        return false;
    }

    private static boolean belongsTo(Hash hash, HolderId holder, Epoch epoch) {
        return !hash.released && holder.equals(hash.holder) && epoch.equals(hash.epoch);
    }

    /** Extends the lease but never shortens it, since requests may be reordered. */
    private static void prolong(Hash hash, long millis, Duration ttl) {
        hash.until = Math.max(hash.until, millis + ceiling(ttl));
    }

    static long millis(long now) {
        return Math.floorDiv(now, MILLI);
    }

    static long ceiling(Duration duration) {
        return Math.ceilDiv(duration.toNanos(), MILLI);
    }
}
