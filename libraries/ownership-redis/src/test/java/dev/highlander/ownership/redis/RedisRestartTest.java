package dev.highlander.ownership.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Highlander;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.RedisServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The wait on a server that has just started. */
@Tag("integration")
class RedisRestartTest {
    private static final LeaseName LEASE = LeaseName.of("order/17");
    private static final Duration HOURS = Duration.ofHours(2);

    @AutoClose
    private final SystemTime time = new SystemTime("test-time");

    @Test
    void aLockWaitsUntilTheServerHasBeenUpForItsTtl(@TempDir Path folder) throws Exception {
        Duration ttl = Duration.ofSeconds(2);
        long beforeStart = time.nanos();
        try (RedisServer server = RedisServer.start(folder);
                Highlander highlander = Highlander.builder().restartWait(true).ttl(ttl).connect(server.uri())) {
            assertThat(highlander.tryLock("order/17")).isPresent();
            assertThat(time.since(beforeStart)).isGreaterThanOrEqualTo(ttl);
        }
    }

    @Test
    void aRestartIsWaitedOutEvenWithAnAppendOnlyFile(@TempDir Path folder) {
        try (RedisServer server = RedisServer.start(folder, "--appendonly", "yes", "--appendfsync", "always")) {
            // With this key, 0.10.0 trusts the file.
            server.raw(raw -> raw.psetex("highlander-failover:first-start", HOURS.toMillis(), "mark"));
            server.kill();
            server.start();
            try (RedisLeaseStore store = open(server)) {
                assertWaits(store);
            }
        }
    }

    @Test
    void theUptimeIsNeverOverstated() {
        assertThat(Promotions.uptime(Map.of("uptime_in_seconds", "3", "server_time_usec", "1700000000250000")))
                .isEqualTo(Duration.ofMillis(2250));
        assertThat(Promotions.uptime(Map.of("uptime_in_seconds", "0", "server_time_usec", "1700000000999000")))
                .isZero();
    }

    private RedisLeaseStore open(RedisServer server) {
        return RedisLeaseStore.open(RedisLeaseStoreConfig.builder(server.uri()).restartWait(true).build(), time);
    }

    private static void assertWaits(RedisLeaseStore store) {
        assertThat(acquire(store)).isInstanceOfSatisfying(LeaseAnswer.Held.class, held -> {
            assertThat(held.lease().successor()).isEqualTo("store-restart");
            assertThat(held.lease().remaining()).isBetween(Duration.ofMinutes(4), Duration.ofMinutes(5));
        });
    }

    /** The first response once the store has connected. */
    private static LeaseAnswer acquire(RedisLeaseStore store) {
        return await().ignoreExceptions().until(() -> Waiting.get(store.acquire(LEASE, HolderId.of("ann", "1"), HOURS)),
                Objects::nonNull);
    }
}
