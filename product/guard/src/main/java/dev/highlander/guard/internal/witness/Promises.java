package dev.highlander.guard.internal.witness;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A witness's side of the protocol, for any number of Leases. It keeps nothing on disk. Thread-safe.
 *
 * <ul>
 * <li>Rule 3: a witness that vouches clears nobody for one lease. It refuses a version at or below one that it has cleared.
 * <li>Rule 6: it never vouches under the id of an earlier start, and clears for that id once it has run for one lease.
 * <li>It refuses a holder whose Lease it has seen deleted, restored, taken or asked to hand over, and one with a lower epoch than it has seen.
 * <li>It vetoes a takeover of an earlier version or epoch than it knows, until the later one's holder has been silent for one lease.
 * <li>It tells its own process when it has last heard a holder, and whether that holder has announced its release.
 * </ul>
 */
public final class Promises {
    /** No holder outlives its Lease for longer. */
    private static final Duration LONGEST_TOLERANCE = Duration.ofDays(1);

    private final Witness self;
    private final TimeSource time;
    private final long startedAt;
    /** Guarded by this. */
    private final Map<String, Claim> claims = new HashMap<>();
    private volatile boolean retiring;

    /** What is known of the latest claim to one Lease. */
    private static final class Claim {
        final Terms terms;
        /** The Lease's. */
        final String uid;
        long epoch;
        long version;
        /** When that version arrived. */
        OptionalLong renewedAt = OptionalLong.empty();
        long cleared = Long.MIN_VALUE;
        /** The last version for which this witness has declined a heartbeat, because it retires. */
        long declined = Long.MIN_VALUE;
        boolean deposed;
        OptionalLong deletedAt = OptionalLong.empty();
        OptionalLong promisedAt = OptionalLong.empty();
        /** The version for which the last promise was made, and when it was asked for by the holder's clock. */
        long promisedVersion;
        long askedAt;
        boolean listed;
        String releaseHashes = "";
        Optional<String> releaseProof = Optional.empty();

        Claim(Terms terms, String uid) {
            this.terms = terms;
            this.uid = uid;
        }

        /** A Lease that was created again may count from a lower epoch. */
        boolean precedes(WitnessedLease other) {
            LeaseRecord record = other.record();
            return record.epoch() > epoch
                    || (other.version() > version && (record.epoch() == epoch || !record.uid().equals(uid)));
        }
    }

    /** Call this only when no earlier process in the same place can respond any more. */
    public Promises(Witness self, TimeSource time) {
        this.self = self;
        this.time = time;
        this.startedAt = time.nanos();
    }

    /** The witness that makes these promises. */
    public Witness self() {
        return self;
    }

    /** From now on it declines pings, so that holders take it off their lists. It goes on vouching and clearing. */
    public void retire() {
        retiring = true;
    }

    /** Whether a holder, or whoever takes over from it, may still need this witness. */
    public synchronized boolean isListed() {
        return claims.values().stream().anyMatch(claim -> claim.listed && !claim.deposed);
    }

    /** Takes the versions of a Lease in the order of a watch; empty for a deletion. */
    public synchronized void observe(String lease, Optional<LeaseRecord> record) {
        Claim known = claims.get(lease);
        if (record.isEmpty()) {
            if (known != null) {
                known.deposed = true;
                known.deletedAt = OptionalLong.of(time.nanos());
            }
            claims.values().removeIf(claim -> hasPassed(claim.deletedAt, LONGEST_TOLERANCE));
            return;
        }
        WitnessedLease seen = new WitnessedLease(record.get());
        Optional<Terms> terms = seen.terms().filter(_ -> seen.wantsWitnesses());
        if (terms.isPresent() && (known == null || (!known.terms.equals(terms.get()) && known.precedes(seen)))) {
            known = new Claim(terms.get(), record.get().uid());
            claims.put(lease, known);
        }
        if (known == null) {
            return;
        }
        known.deletedAt = OptionalLong.empty();
        boolean current = terms.equals(Optional.of(known.terms)) && seen.version() >= known.version
                && !record.get().isRestored();
        if (current) {
            if (seen.version() > known.version) {
                known.renewedAt = OptionalLong.of(time.nanos());
            }
            known.epoch = Math.max(known.epoch, record.get().epoch());
            known.version = seen.version();
            known.listed = seen.witnesses().contains(self);
            known.releaseHashes = record.get().get(Field.RELEASE_HASHES);
        }
        known.deposed = !current || seen.isForced() || record.get().get(Field.HOLDER).isEmpty()
                || !record.get().get(Field.SWITCHOVER).isEmpty();
    }

    /** The key with which such requests about a Lease are authenticated. A snapshot has the uid of the present Lease, but not its holder's key. */
    public synchronized Optional<String> key(Request.Kind kind, String lease) {
        return Optional.ofNullable(claims.get(lease))
                .map(claim -> kind == Request.Kind.CHECK ? claim.uid : claim.terms.key()).filter(key -> !key.isEmpty());
    }

    /** Responds to an authentic request. Empty if this witness has nothing to say, so that a taker does not mistake that for a promise. */
    public synchronized Optional<Boolean> respond(Request request) {
        Claim claim = claims.get(request.lease());
        if (claim == null || !key(request.kind(), request.lease()).equals(Optional.of(request.key()))
                || !request.place().equals(self.place())) {
            return Optional.empty();
        }
        // An earlier version than one seen here is a restored copy, whose list may be out of date.
        if (request.kind() == Request.Kind.CLEAR && request.version() < claim.version) {
            return Optional.empty();
        }
        boolean ownId = request.id().equals(self.id());
        return Optional.of(switch (request.kind()) {
            case PING -> ownId && !retiring;
            case VOUCH -> ownId && vouch(claim, request);
            case CLEAR -> (ownId || time.since(startedAt).compareTo(claim.terms.lease()) >= 0)
                    && clear(claim, request.version());
            case CHECK -> check(claim, request.version(), request.epoch());
            case RELEASE -> release(claim, request.proof());
        });
    }

    /** Whether the holder of a Lease runs on this witness's promise: it has asked within one lease, and no renewal has been seen since. */
    public synchronized boolean isVouching(String lease) {
        Claim claim = claims.get(lease);
        return claim != null && isBound(claim) && claim.version <= claim.promisedVersion;
    }

    /** The time since this witness has last vouched for the holder that a record names; empty if it never has, or that holder has released it. */
    public synchronized Optional<Duration> silence(String lease, LeaseRecord record) {
        return claimOf(lease, record).filter(claim -> claim.promisedAt.isPresent() && claim.releaseProof.isEmpty())
                .map(claim -> time.since(claim.promisedAt.getAsLong()));
    }

    /** The record that frees a Lease, if its holder has announced its release to this witness. */
    public synchronized Optional<LeaseRecord> released(String lease, LeaseRecord record, Instant now) {
        return claimOf(lease, record).filter(_ -> !record.isRestored()).flatMap(claim -> claim.releaseProof)
                .flatMap(proof -> ReleaseSecret.release(new WitnessedLease(record).shortened(), proof, now));
    }

    private Optional<Claim> claimOf(String lease, LeaseRecord record) {
        return Optional.ofNullable(claims.get(lease))
                .filter(claim -> Terms.of(record).equals(Optional.of(claim.terms)));
    }

    private static boolean release(Claim claim, String proof) {
        boolean proven = ReleaseSecret.isProof(proof, claim.releaseHashes);
        if (proven) {
            claim.releaseProof = Optional.of(proof);
        }
        return proven;
    }

    private boolean vouch(Claim claim, Request request) {
        if (claim.deposed || claim.releaseProof.isPresent() || request.version() <= claim.cleared) {
            return false;
        }
        // A holder whose heartbeats succeed may send no pings. Declining one after each write makes it ping, and costs only a retry during an outage.
        if (retiring && request.version() > claim.declined) {
            claim.declined = request.version();
            return false;
        }
        if (claim.promisedAt.isPresent() && request.sentAt() - claim.askedAt <= 0) {
            // A retransmission is covered by its promise. A replay must not keep a dead holder's lease.
            return request.sentAt() == claim.askedAt;
        }
        claim.promisedAt = OptionalLong.of(time.nanos());
        claim.promisedVersion = Math.max(claim.version, request.version());
        claim.askedAt = request.sentAt();
        return true;
    }

    /** The version alone does not tell: an earlier holder that releases a restored Lease raises it. */
    private boolean check(Claim claim, long version, long epoch) {
        long latest = Math.max(claim.version, claim.promisedVersion);
        return (version >= latest && epoch >= claim.epoch)
                || (hasPassed(claim.renewedAt, claim.terms.lease()) && clear(claim, latest));
    }

    private boolean clear(Claim claim, long version) {
        if (isBound(claim)) {
            return false;
        }
        claim.cleared = Math.max(claim.cleared, version);
        return true;
    }

    private boolean isBound(Claim claim) {
        return claim.promisedAt.isPresent() && !hasPassed(claim.promisedAt, claim.terms.lease());
    }

    private boolean hasPassed(OptionalLong since, Duration span) {
        return since.isPresent() && time.since(since.getAsLong()).compareTo(span) >= 0;
    }
}
