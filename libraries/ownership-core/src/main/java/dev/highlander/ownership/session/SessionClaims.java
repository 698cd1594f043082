package dev.highlander.ownership.session;

import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * Creates holder ids for session leases, and ends sessions that have expired.
 *
 * @param store the store of the session leases
 * @param holder this process's name, as shown in the store
 * @param random generates unique tokens; must be thread-safe
 */
record SessionClaims(LeaseStore store, String holder, RandomGenerator random) {
    HolderId next() {
        return HolderId.of(holder, Integer.toHexString(random.nextInt()));
    }

    /**
     * Ends an expired session by acquiring and releasing its lease, so that it can never be renewed.
     *
     * @return {@code Released} on success; {@code Held} if the session was renewed or another process has taken its
     *     lease
     */
    CompletionStage<LeaseAnswer> end(LeaseName session, Duration ttl) {
        HolderId claim = next();
        return store.acquire(session, claim, ttl)
                .thenCompose(answer -> answer instanceof LeaseAnswer.Granted granted
                        ? store.release(session, claim, granted.epoch())
                        : CompletableFuture.completedFuture(answer));
    }
}
