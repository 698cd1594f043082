package dev.highlander.app.doctor;

import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.redis.RedisLeaseStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that Redis does not lose acknowledged writes.
 *
 * @param replicasAwaited {@code redis.replicas}
 */
record RedisServerCheck(RedisLeaseStore store, int replicasAwaited) implements Check {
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
        if (replicasAwaited == 0 && !info.getOrDefault("connected_slaves", "0").equals("0")) {
            problems.add(Finding.warn("writes do not wait for a replica: a failover may lose the last grant",
                    "set redis.replicas, if the controller may stop leading while the replicas are away"));
        }
        return Finding.orOk(problems, "Redis " + info.get("redis_version") + ", appendonly, noeviction");
    }
}
