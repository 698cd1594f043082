package dev.highlander.ownership.redis.internal;

import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.internal.LeaseStoreProvider;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.TimeSource;
import java.util.Optional;

/**
 * Opens a Redis lease store when {@code Highlander.connect} gets a {@code redis://} or {@code valkey://} URL, or its
 * variant for TLS, Sentinel or Cluster.
 */
public final class RedisProvider implements LeaseStoreProvider {
    /** The prefix is the store's own, as in the Spring Boot starter, so the two can share leases. */
    @Override
    public Optional<LeaseStore> open(String url, String keyPrefix, boolean restartWait, TimeSource time) {
        return url.startsWith("redis") || url.startsWith("valkey")
                ? Optional
                        .of(RedisLeaseStore.open(RedisLeaseStoreConfig.builder(url).keyPrefix(keyPrefix)
                                .restartWait(restartWait).build(), time))
                : Optional.empty();
    }
}
