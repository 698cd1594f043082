package dev.highlander.app.doctor;

import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.clusters.ActiveCluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Checks that this user may acquire, renew and release a test lease, and use the leases that select the active cluster.
 */
record StoreAccessCheck(LeaseStore store, HighlanderConfig config) implements Check {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final int SUBSCRIBE_SECONDS = 5;

    @Override
    public List<Finding> run() throws InterruptedException {
        try {
            StoreCalls.await(() -> store.read(ActiveCluster.right(config.tenant())));
            StoreCalls.await(() -> store.read(LeaseName.of("highlander-cluster-claim:" + config.tenant())));
            return List.of(write(LeaseName.of(OwnershipStores.leaderLease(config.tenant()) + ":doctor")));
        } catch (LeaseStoreException e) {
            String error = String.valueOf(e.getMessage());
            return List.of(Finding.fail(error, StoreCheck.remedy(config, e)));
        }
    }

    private Finding write(LeaseName lease) throws InterruptedException {
        HolderId holder = HolderId.of("doctor", UUID.randomUUID().toString());
        if (!(StoreCalls.await(() -> store.acquire(lease, holder, TTL)) instanceof LeaseAnswer.Granted(Epoch epoch))) {
            return Finding.skip("lease " + lease + " is held by another doctor",
                    "run this again in " + TTL.toSeconds() + " s");
        }
        StoreCalls.await(() -> store.renew(lease, holder, epoch, TTL));
        CountDownLatch woken = new CountDownLatch(1);
        try (LeaseStore.Subscription _ = store.changes(List.of(lease), _ -> woken.countDown())) {
            // Only the first try publishes, so only its error tells of a refused channel.
            store.release(lease, holder, epoch).toCompletableFuture().join();
            if (store instanceof RedisLeaseStore && !woken.await(SUBSCRIBE_SECONDS, TimeUnit.SECONDS)) {
                return Finding.warn("a release is not announced, so standbys notice it only when they poll",
                        RedisRemedies.channel(OwnershipStores.redisSettings(config)));
            }
        } catch (CompletionException e) {
            throw new LeaseStoreException(String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        }
        return Finding.ok("a lease can be taken, renewed and released");
    }
}
