package dev.highlander.ownership;

/**
 * Repairs a store that has lost data, while the elector is in the state {@link ElectorState#REGRESSED}.
 *
 * <p>The elector notices the loss when it is granted an epoch that is not higher than one it already knows. An owner
 * that the store has forgotten may still be working, so the elector proceeds as follows:
 *
 * <ol>
 * <li>It holds the lease without acting until that owner's deadline has passed. This keeps other candidates out too.
 * <li>It extends the lease by acquiring it again instead of renewing it, the first time immediately. A store may free a
 *     newly granted or renewed lease when this process dies, which would cut the wait short. A repeated acquisition
 *     always lasts for its TTL.
 * <li>It raises the store's epoch to the known one. That revokes the lease from its holder, so the elector does it only
 *     while it is that holder.
 * </ol>
 *
 * <p>This class only decides. {@link ElectorCore} supplies the time and sends the requests. Not thread-safe.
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

    /** Records that the store extended the lease, in response to a request that was sent at {@code sent}. */
    void prolonged(long sent, long now) {
        reacquireAt = Math.max(now, rules.renewAt(sent));
    }

    /** Schedules the retry of a failed request. */
    void retryAt(long again) {
        reacquireAt = again;
        advanceAt = Math.max(again, forgottenOwnerEnds);
    }

    /** Whether a new grant may be released. One that shows another loss of data is left to expire, so that nobody acts meanwhile. */
    boolean mayRelease(Epoch granted) {
        return granted.isAfter(claims.known());
    }
}
