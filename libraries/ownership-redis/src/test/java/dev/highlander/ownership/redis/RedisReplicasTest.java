package dev.highlander.ownership.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.ElectorContext;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.server.RedisServer;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default settings on a primary with replicas and a sentinel. These reach the primary through a link that can be cut. */
@Tag("integration")
class RedisReplicasTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT_TTL = Duration.ofSeconds(2);
    private static final String COUNT = "highlander-replicas";
    private static final LeaseName LEASE = LeaseName.of("highlander-test");
    private static final HolderId ANN = HolderId.of("ann", "1");

    private final Path folder;
    private final SystemTime time = new SystemTime("test-time");
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final RedisServer primary;
    private final Forwarder link;

    RedisReplicasTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        primary = closing(RedisServer.start(Files.createDirectory(folder.resolve("primary")),
                "--repl-diskless-sync-delay", "0", "--repl-backlog-ttl", "1", "--dbfilename", "primary.rdb"));
        link = closing(new Forwarder(primary.port()));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
        time.close();
    }

    @Test
    void aLeaderThatIsCutOffWithThePrimaryStopsBeforeItsSuccessorStarts() throws Exception {
        RedisServer sentinel = sentinelOf(List.of(replica()));
        Elector cutOff = elector(open(primary.uri()), "cut-off");
        assertThat(cutOff.await(LONG)).isPresent();
        Elector successor = elector(open(uriOf(sentinel)), "successor");

        link.close();
        detectFailuresQuickly(sentinel);

        assertThat(successor.await(LONG)).isPresent();
        assertThat(cutOff.isOwner()).isFalse();
        assertRefusesGrants(open(primary.uri()));
    }

    @Test
    @Tag("long")
    void aPrimaryThatIsCutOffGrantsNothingPastItsBacklogAndThroughRestarts() throws IOException {
        RedisServer sentinel = sentinelOf(List.of(replica()));
        RedisLeaseStore running = open(primary.uri());
        assertGrants(running);
        String replicationId = replicationId();
        // Only while there is a backlog does a snapshot have the id, which Redis 7 then takes for its second one.
        primary.raw(raw -> raw.save());

        link.close();
        detectFailuresQuickly(sentinel);
        await().atMost(LONG).until(() -> sentinel.log().contains("+switch-master"));
        await().atMost(LONG).until(() -> !replicationId().equals(replicationId));
        assertRefusesGrants(open(primary.uri()));

        primary.kill();
        primary.start();
        assertRefusesGrants(open(primary.uri()));

        primary.kill();
        Files.delete(folder.resolve("primary/primary.rdb"));
        primary.start();
        await("the running store writes the count back").atMost(LONG)
                .until(() -> primary.raw(raw -> raw.exists(COUNT)) == 1);
        assertRefusesGrants(running);
        assertRefusesGrants(open(primary.uri()));
    }

    @Test
    void theOnlyReplicaGrantsOnceItIsPromoted() throws Exception {
        RedisServer replica = replica();
        RedisServer sentinel = sentinelOf(List.of(replica));
        RedisLeaseStore store = open(uriOf(sentinel));
        assertGrants(store);
        assertThat(replica.<String>raw(raw -> raw.get(COUNT))).startsWith("1 ");

        primary.kill();
        link.close();
        detectFailuresQuickly(sentinel);

        assertThat(elector(store, "successor").await(LONG)).isPresent();
        assertThat(replica.<String>raw(raw -> raw.get(COUNT))).startsWith("0 ");
    }

    @Test
    void theLossOfOneOfTwoReplicasStopsNoRenewal() throws IOException {
        List<RedisServer> replicas = List.of(replica(), replica());
        RedisLeaseStore store = open(uriOf(sentinelOf(replicas)));
        assertGrants(store);
        await().atMost(LONG).until(() -> primary.raw(raw -> raw.get(COUNT)).startsWith("2 "));

        replicas.getFirst().kill();

        assertThat(Waiting.get(store.renew(LEASE, ANN, new Epoch(1), LONG)))
                .isEqualTo(new LeaseAnswer.Renewed());
    }

    @Test
    void theLossOfTheOnlyReplicaStopsRenewalsAndTheErrorNamesRemediesThatWork() throws IOException {
        RedisServer replica = replica();
        String uri = uriOf(sentinelOf(List.of(replica)));
        RedisLeaseStore store = open(uri);
        assertGrants(store);

        replica.kill();

        assertThatThrownBy(() -> Waiting.getOrThrow(store.renew(LEASE, ANN, new Epoch(1), LONG)))
                .hasMessageContainingAll("expected 1 of the 1", "replicas are down", "`replicas: 0`", COUNT);
        assertGrants(closing(RedisLeaseStore.open(settings(uri).replicas(0).build(), time)));
        assertThat(Waiting.get(store.release(LEASE, ANN, new Epoch(1)))).as("a release does not wait")
                .isEqualTo(new LeaseAnswer.Released(true));
        primary.raw(raw -> raw.del(COUNT));
        await().atMost(LONG).ignoreExceptions().until(() -> Waiting
                .getOrThrow(store.acquire(LEASE, HolderId.of("bob", "1"), LONG)) instanceof LeaseAnswer.Granted);
    }

    @Test
    void aPrimaryThatNeverHadAReplicaGetsNoWaitAndNoKey() {
        assertGrants(open(uriOf(sentinelOf(List.of()))));

        assertThat(primary.<String>raw(raw -> raw.info("commandstats"))).doesNotContain("cmdstat_wait");
        assertThat(primary.<Long>raw(raw -> raw.exists(COUNT))).isZero();
    }

    @Test
    @Tag("long")
    void anIdleStoreCountsAReplicaThatIsAddedLater() throws IOException {
        RedisLeaseStore store = open(primary.uri());
        assertGrants(store);
        Waiting.pass(Duration.ofSeconds(2));

        replica();
        await().atMost(LONG).until(() -> primary.raw(raw -> raw.exists(COUNT)) == 1);
        link.close();

        assertRefusesGrants(store);
    }

    @Test
    void aUserWhoMayNotWaitIsToldSo() throws IOException {
        replica();
        primary.raw(raw -> raw.dispatch(CommandType.ACL, new StatusOutput<>(StringCodec.UTF8),
                new CommandArgs<>(StringCodec.UTF8).add("SETUSER").add("default").add("-wait")));

        assertThatThrownBy(() -> Waiting.getOrThrow(open(primary.uri()).acquire(LEASE, ANN, LONG)))
                .hasMessageContaining("grant the user +wait");
    }

    private RedisServer replica() throws IOException {
        RedisServer replica = closing(RedisServer.start(Files.createTempDirectory(folder, "replica"), "--replicaof",
                "127.0.0.1", Integer.toString(link.port())));
        await().atMost(LONG).until(() -> {
            primary.raw(raw -> raw.publish("test", "moves the offset"));
            return primary.raw(raw -> raw.info("replication"))
                    .matches("(?s).*port=" + replica.port() + ",state=online,offset=[1-9].*");
        });
        return replica;
    }

    /** It starts no failover on a busy machine, until {@link #detectFailuresQuickly}. */
    private RedisServer sentinelOf(List<RedisServer> replicas) {
        RedisServer sentinel = closing(
                RedisServer.startSentinel(folder, link.port(), "sentinel down-after-milliseconds main 60000"));
        for (RedisServer replica : replicas) {
            await().atMost(LONG).until(() -> sentinel.log().contains("+slave slave 127.0.0.1:" + replica.port()));
        }
        return sentinel;
    }

    private static void detectFailuresQuickly(RedisServer sentinel) {
        sentinel.raw(raw -> raw.dispatch(CommandType.SENTINEL, new StatusOutput<>(StringCodec.UTF8),
                new CommandArgs<>(StringCodec.UTF8).add("SET").add("main").add("down-after-milliseconds").add(1000)));
    }

    private static String uriOf(RedisServer sentinel) {
        return "redis-sentinel://127.0.0.1:" + sentinel.port() + "#main";
    }

    private String replicationId() {
        return String.valueOf(ServerAdvice.read(primary.raw(raw -> raw.info("replication"))).get("master_replid"));
    }

    private static RedisLeaseStoreConfig.Builder settings(String uri) {
        return RedisLeaseStoreConfig.builder(uri).restartWait(false).commandTimeout(Duration.ofSeconds(4));
    }

    private RedisLeaseStore open(String uri) {
        return closing(RedisLeaseStore.open(settings(uri).build(), time));
    }

    private Elector elector(RedisLeaseStore store, String name) {
        return closing(Elector.runWhileOwner(ElectorConfig.builder("service", name).ttl(SHORT_TTL).build(),
                ElectorContext.of(store, time), ownership -> new CountDownLatch(1).await()));
    }

    private static void assertGrants(RedisLeaseStore store) {
        assertThat(Waiting.get(store.acquire(LEASE, ANN, LONG)))
                .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
    }

    /** After a restart from a snapshot, Redis 7 reports a free lease as held for one TTL. */
    private static void assertRefusesGrants(RedisLeaseStore store) {
        LeaseRequest acquire = new LeaseRequest.Acquire(LeaseName.of("free"), ANN, Duration.ofMillis(1));
        assertThatThrownBy(() -> {
            LeaseAnswer answer;
            do {
                answer = Waiting.getOrThrow(store.submit(acquire));
            } while (answer instanceof LeaseAnswer.Held);
        }).hasMessageContaining("expected 1 of the 1");
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.add(resource);
        return resource;
    }
}
