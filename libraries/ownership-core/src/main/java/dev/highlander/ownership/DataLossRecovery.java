package dev.highlander.ownership;

/**
 * What an elector does in the state {@link ElectorState#REGRESSED}: it was granted an epoch that is not above a known one, so the store has
 * lost data, and an owner that the store forgot may still be acting.
 *
 * <ol>
 * <li>Keep the lease without acting until that owner's deadline has passed, so that nobody else acts either.
 * <li>Keep it by repeating the acquisition, the first time at once. A store may tie a first grant or a renewal to this process, whose death
 * would then end the wait; a repeated acquisition lasts for its TTL in any case.
 * <li>Raise the store's epoch to the known one. That takes the lease from whoever holds it, so it is done only while the claim stands.
 * </ol>
 *
 * <p>Pure, with the instants of {@link ElectorCore}, which sends the requests and leaves the state. Not thread-safe.
 */
final class DataLossRecovery {
    private final ElectorRules rules;
    private final Claims claims;

    private long forgottenOwnerEnds = Agenda.NEVER;
    private long reacquireAt = Agenda.NEVER;
    private long advanceAt = Agenda.NEVER;

    DataLossRecovery(ElectorRules rules, Claims claims) {
        this.rules = rules;
        this.claims = claims;
    }

    /** Begins for the present claim, whose epoch is not above {@code known}. */
    void begin(Epoch known, long now) {
        claims.learn(known);
        forgottenOwnerEnds = now + rules.forgottenLeaseTime();
        advanceAt = forgottenOwnerEnds;
        reacquireAt = now;
    }

    /** What to report: the granted epoch, and the highest that is known by now. */
    EpochRegression regression() {
        return new EpochRegression(rules.config().lease(), claims.epoch(), claims.known());
    }

    /** When the next request is due. */
    long dueAt() {
        return Math.min(reacquireAt, advanceAt);
    }

    /** The request to send once {@link #dueAt} has come. */
    LeaseRequest request(long now) {
        ElectorConfig config = rules.config();
        return now >= advanceAt
                ? new LeaseRequest.Advance(config.lease(), claims.known())
                : new LeaseRequest.Acquire(config.lease(), claims.holder(), config.ttl());
    }

    /** The store has prolonged the claim on a request that left at {@code sent}. */
    void prolonged(long sent, long now) {
        reacquireAt = Math.max(now, rules.renewAt(sent));
    }

    /** A request has failed. */
    void retryAt(long again) {
        reacquireAt = again;
        advanceAt = Math.max(again, forgottenOwnerEnds);
    }

    /** Whether a new grant may be released. One that shows another loss of data is left to expire, so that nobody acts meanwhile. */
    boolean mayRelease(Epoch granted) {
        return granted.isAfter(claims.known());
    }
}
