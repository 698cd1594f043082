package dev.highlander.ownership.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.RedisServer;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary dies and its replica takes its place, by sentinels and in a cluster. */
@Tag("integration")
class RedisFailoverTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration TTL = Duration.ofMinutes(5);

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    private final SystemTime time = new SystemTime("test-time");
    private final List<RedisServer> servers = new ArrayList<>();
    private final LeaseName lease = LeaseName.of("highlander-leader-lock:default");
    private final HolderId ann = HolderId.of("ann", "1");
    private final HolderId bob = HolderId.of("bob", "1");

    @AfterEach
    void close() {
        servers.forEach(RedisServer::close);
        time.close();
    }

    @Test
    @Tag("long")
    void sentinelsNameTheNewPrimaryAndLeaseEpochAndWakeUpsAreThere() {
        RedisServer primary = started(RedisServer.start(folder, "--repl-diskless-sync-delay", "0"));
        RedisServer replica = started(
                RedisServer.start(folder, "--replicaof", "127.0.0.1", Integer.toString(primary.port())));
        RedisServer sentinel = started(RedisServer.startSentinel(folder, primary.port()));
        awaitReplication(replica);
        String uri = "redis-sentinel://127.0.0.1:" + sentinel.port() + "#main";
        try (RedisLeaseStore store = RedisLeaseStore.open(RedisLeaseStoreConfig.builder(uri).replicas(1).build(),
                time)) {
            failsOver(store, () -> {
                // A sentinel knows the replica only after it has asked the primary.
                await().atMost(LONG).until(() -> sentinel.log().contains("+slave slave 127.0.0.1:" + replica.port()));
                primary.kill();
            });
            String role = replica.raw(raw -> raw.info("replication"));
            assertThat(role).contains("role:master");
        }
    }

    @Test
    @Tag("long")
    void inAClusterTheReplicaTakesTheSlotsAndLeaseEpochAndWakeUpsAreThere() {
        List<RedisServer> nodes = IntStream.range(0, 4).mapToObj(ignored -> started(RedisServer.startNode(folder)))
                .toList();
        for (int i = 0; i < 3; i++) {
            int[] slots = IntStream.range(16384 * i / 3, 16384 * (i + 1) / 3).toArray();
            nodes.get(i).raw(raw -> raw.clusterAddSlots(slots));
        }
        nodes.forEach(node -> node.raw(raw -> raw.clusterMeet("127.0.0.1", nodes.getFirst().port())));
        int owner = SlotHash.getSlot(lease.value()) * 3 / 16384;
        nodes.get(owner).raw(raw -> raw.configSet("repl-diskless-sync-delay", "0"));
        await().atMost(LONG).ignoreExceptions().untilAsserted(() -> {
            String primary = nodes.get(owner).raw(raw -> raw.clusterMyId());
            nodes.get(3).raw(raw -> raw.clusterReplicate(primary));
        });
        await().atMost(LONG).until(() -> nodes.stream().allMatch(node -> node.raw(raw -> raw.clusterInfo())
                .contains("cluster_state:ok")));
        awaitReplication(nodes.get(3));
        String uri = "redis-cluster://" + nodes.stream().map(node -> "127.0.0.1:" + node.port())
                .collect(Collectors.joining(","));
        try (RedisLeaseStore store = RedisLeaseStore.open(RedisLeaseStoreConfig.builder(uri).build(), time)) {
            failsOver(store, () -> {
                Waiting.pass(Duration.ofMillis(500));
                nodes.get(owner).kill();
            });
        }
    }

    @Test
    @Tag("long")
    void afterARoleSwapBehindOneAddressTheStoreLeavesTheOldPrimary() throws IOException {
        RedisServer first = started(RedisServer.start(folder, "--repl-diskless-sync-delay", "0"));
        RedisServer second = started(RedisServer.start(folder, "--repl-diskless-sync-delay", "0", "--replicaof",
                "127.0.0.1", Integer.toString(first.port())));
        awaitReplication(second);
        try (Forwarder address = new Forwarder(first.port());
                RedisLeaseStore store = RedisLeaseStore.open(RedisLeaseStoreConfig.of(address.uri()), time)) {
            awaitGranted(store);
            await().atMost(LONG).until(() -> second.raw(raw -> raw.exists(lease.value())) == 1);

            second.raw(raw -> raw.replicaofNoOne());
            first.raw(raw -> raw.replicaof("127.0.0.1", second.port()));
            address.direct(second.port());

            awaitRenewed(store);
        }
    }

    @Test
    @Tag("long")
    void aSwitchBySentinelsIsFollowedThoughTheOldPrimaryStillAcceptsWrites() {
        // The sentinel is not allowed to demote it, as if it could not reach it.
        RedisServer old = started(RedisServer.start(folder, "--repl-diskless-sync-delay", "0", "--rename-command",
                "SLAVEOF", "", "--rename-command", "REPLICAOF", ""));
        RedisServer promoted = started(
                RedisServer.start(folder, "--replicaof", "127.0.0.1", Integer.toString(old.port())));
        awaitReplication(promoted);
        RedisServer sentinel = started(RedisServer.startSentinel(folder, old.port(), "requirepass watcher-word",
                "sentinel down-after-milliseconds main 30000"));
        RedisURI asAdmin = RedisURI.builder().withHost("127.0.0.1").withPort(sentinel.port())
                .withPassword("watcher-word".toCharArray()).build();
        RedisLeaseStoreConfig config = RedisLeaseStoreConfig
                .builder("redis-sentinel://127.0.0.1:" + sentinel.port() + "#main")
                .sentinelCredentials(null, "watcher-word").build();
        try (RedisLeaseStore store = RedisLeaseStore.open(config, time)) {
            awaitGranted(store);
            await().atMost(LONG).until(() -> promoted.raw(raw -> raw.exists(lease.value())) == 1);
            await().atMost(LONG).until(() -> RedisServer.raw(asAdmin, raw -> raw.clientList()).contains(" sub=1 "));

            // Refused until the sentinel has asked the replica how it stands.
            await().atMost(LONG).ignoreExceptions().until(() -> RedisServer.raw(asAdmin,
                    raw -> raw.dispatch(CommandType.SENTINEL, new StatusOutput<>(StringCodec.UTF8),
                            new CommandArgs<>(StringCodec.UTF8).add("FAILOVER").add("main")))
                    .equals("OK"));
            await().atMost(LONG).until(() -> sentinel.log().contains("+switch-master"));
            promoted.raw(raw -> raw.hset("{" + lease + "}:epoch", "epoch", "7"));

            await().atMost(LONG).ignoreExceptions().untilAsserted(
                    () -> assertThat(Waiting.getOrThrow(store.read(lease)).epoch()).isEqualTo(new Epoch(7)));
            assertThat(old.<String>raw(raw -> raw.info("replication"))).contains("role:master");
        }
    }

    @Test
    void aPromotedReplicaThatLacksAGrantGrantsNothingForOneTtl() throws IOException {
        RedisServer first = started(RedisServer.start(folder, "--repl-diskless-sync-delay", "0"));
        RedisServer second = started(
                RedisServer.start(folder, "--replicaof", "127.0.0.1", Integer.toString(first.port())));
        awaitReplication(second);
        try (Forwarder address = new Forwarder(first.port());
                RedisLeaseStore store = RedisLeaseStore.open(RedisLeaseStoreConfig.of(address.uri()), time)) {
            second.raw(raw -> raw.replicaofNoOne());
            awaitGranted(store);
            address.direct(second.port());
            first.kill();

            assertThat(await().atMost(LONG).ignoreExceptions()
                    .until(() -> Waiting.getOrThrow(store.acquire(lease, bob, TTL)), Objects::nonNull))
                    .isInstanceOf(LeaseAnswer.Held.class);
        }
        second.raw(raw -> raw.pexpire(ScanIterator.scan(raw, ScanArgs.Builder.matches("highlander-failover:*")).next(),
                Duration.ofDays(3649)));
        try (RedisLeaseStore later = RedisLeaseStore.open(RedisLeaseStoreConfig.of(second.uri()), time)) {
            awaitGranted(later);
        }
    }

    @Test
    @Tag("long")
    void aConnectionWhosePacketsAreDroppedIsReplaced() throws IOException {
        RedisServer server = started(RedisServer.start(folder));
        try (Forwarder address = new Forwarder(server.port());
                RedisLeaseStore store = RedisLeaseStore.open(
                        RedisLeaseStoreConfig.builder(address.uri()).commandTimeout(Duration.ofMillis(250)).build(),
                        time)) {
            awaitGranted(store);
            address.dropPackets();

            assertThatThrownBy(() -> Waiting.getOrThrow(store.read(lease)))
                    .hasCauseInstanceOf(LeaseStoreException.class);
            awaitRenewed(store);
        }
    }

    @Test
    @Tag("long")
    void aServerThatIsLoadingIsReportedAndItsLeasesAreThereAfterwards() {
        // While it loads, the server looks at its connections after every 2 MiB.
        RedisServer server = started(
                RedisServer.start(folder, "--key-load-delay", "500000", "--rdbcompression", "no"));
        try (RedisLeaseStore store = RedisLeaseStore.open(
                RedisLeaseStoreConfig.builder(server.uri()).connectTimeout(Duration.ofSeconds(20))
                        .commandTimeout(Duration.ofSeconds(20)).build(),
                time)) {
            awaitGranted(store);
            server.raw(raw -> IntStream.range(0, 64).mapToLong(i -> raw.setrange("filler-" + i, 1 << 20, "x")).sum());
            server.raw(raw -> raw.save());
            server.kill();
            server.start();

            await().atMost(LONG).untilAsserted(() -> assertThatThrownBy(
                    () -> Waiting.getOrThrow(store.acquire(lease, bob, TTL))).hasMessageContaining("LOADING"));
            assertThat(store.isConnected()).isFalse();

            // The delay cannot be changed while it loads.
            server.kill();
            started(RedisServer.startOn(server.port(), folder));
            awaitRenewed(store);
            assertThat(store.isConnected()).isTrue();
        }
    }

    private void awaitGranted(RedisLeaseStore store) {
        await().atMost(LONG).ignoreExceptions().untilAsserted(() -> assertThat(
                Waiting.getOrThrow(store.acquire(lease, ann, TTL))).isEqualTo(new LeaseAnswer.Granted(new Epoch(1))));
    }

    private void awaitRenewed(RedisLeaseStore store) {
        await().atMost(LONG).ignoreExceptions().untilAsserted(() -> assertThat(
                Waiting.getOrThrow(store.renew(lease, ann, new Epoch(1), TTL))).isEqualTo(new LeaseAnswer.Renewed()));
    }

    private void failsOver(RedisLeaseStore store, Runnable failover) {
        AtomicInteger woken = new AtomicInteger();
        store.changes(List.of(lease), ignored -> woken.incrementAndGet());
        awaitGranted(store);
        long start = System.nanoTime();
        failover.run();
        await().atMost(LONG).pollInterval(Duration.ofMillis(50)).ignoreExceptions().untilAsserted(() -> assertThat(
                Waiting.getOrThrow(store.acquire(lease, bob, TTL))).isInstanceOf(LeaseAnswer.Held.class));
        System.out.printf("failover: answers again after %d ms%n", (System.nanoTime() - start) / 1_000_000);

        await().atMost(LONG).until(store::isSubscribed);
        // What WAIT needs has died with the primary, so this is carried out without being answered where replicas are asked for.
        int before = woken.get();
        await().atMost(LONG).ignoreExceptions().untilAsserted(() -> {
            var ignored = store.release(lease, ann, new Epoch(1)).toCompletableFuture();
            assertThat(Waiting.getOrThrow(store.read(lease)).isFree()).isTrue();
        });
        await().atMost(LONG).until(() -> woken.get() > before);
        assertThat(Waiting.get(store.read(lease)).epoch()).isEqualTo(new Epoch(1));
    }

    private static void awaitReplication(RedisServer replica) {
        await().atMost(LONG).until(() -> replica.raw(raw -> raw.info("replication")).contains("master_link_status:up"));
    }

    private RedisServer started(RedisServer server) {
        servers.add(server);
        return server;
    }
}
