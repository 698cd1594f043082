package dev.highlander.app.doctor;

import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.resources.config.HighlanderConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Checks that Redis does not lose acknowledged writes.
 *
 * @param guardStore opens the store as {@code lock} and guards use it, which waits for replicas
 */
record RedisServerCheck(RedisLeaseStore store, Supplier<LeaseStore> guardStore,
        HighlanderConfig config) implements Check {
    @Override
    public List<Finding> run() throws InterruptedException {
        Map<String, String> info;
        try {
            info = StoreCalls.await(store::serverInfo);
        } catch (LeaseStoreException e) {
            return List.of(Finding.skip("INFO is refused: " + e.getMessage(), "ACL SETUSER <user> +info"));
        }
        List<Finding> problems = new ArrayList<>();
        if (!"1".equals(info.get("aof_enabled"))) {
            problems.add(Finding.warn(
                    "appendonly is off: a restart loses leases and run records, and there is no leader for one TTL",
                    "set `appendonly yes`"));
        }
        String policy = info.getOrDefault("maxmemory_policy", "noeviction");
        if (!policy.equals("noeviction")) {
            problems.add(Finding.warn("maxmemory-policy is " + policy + ": leases may be evicted",
                    "set `maxmemory-policy noeviction`"));
        }
        try (LeaseStore waiting = guardStore.get()) {
            // The access check has used this lease, so this write changes nothing.
            LeaseName lease = LeaseName.of(OwnershipStores.leaderLease(config.tenant()) + ":doctor");
            StoreCalls.await(() -> waiting.advance(lease, new Epoch(1)));
        } catch (LeaseStoreException e) {
            problems.add(Finding.warn("`lock`, guards and the libraries get no lease: " + e.getMessage(),
                    StoreCheck.remedy(config, e)));
        }
        return Finding.orOk(problems, "Redis " + info.get("redis_version") + ", appendonly, noeviction");
    }
}
