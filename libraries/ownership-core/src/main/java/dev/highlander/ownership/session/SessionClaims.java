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
 * This process's claims on the leases that serve as sessions.
 *
 * @param store where they are
 * @param holder the name of this process, for people who look at the store
 * @param random makes claims unlike any other; thread-safe
 */
record SessionClaims(LeaseStore store, String holder, RandomGenerator random) {
    HolderId next() {
        return HolderId.of(holder, Integer.toHexString(random.nextInt()));
    }

    /**
     * Ends a session that has expired, by taking its lease and giving it up: it can never be renewed again.
     *
     * @return released if that was done; held if it goes on after all, or is another's by now
     */
    CompletionStage<LeaseAnswer> end(LeaseName session, Duration ttl) {
        HolderId claim = next();
        return store.acquire(session, claim, ttl)
                .thenCompose(answer -> answer instanceof LeaseAnswer.Granted granted
                        ? store.release(session, claim, granted.epoch())
                        : CompletableFuture.completedFuture(answer));
    }
}
