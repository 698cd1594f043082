package dev.highlander.app.connect.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.fence.FileFence;
import dev.highlander.ownership.raft.RaftMember;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.testsupport.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three controllers' stores with logs in memory, and a shared fence. */
@Tag("integration")
class RaftQuorumLossTest {
    private static final LeaseName LEASE = OwnershipStores.leaderLease("default");

    @AutoClose
    private final SystemTime time = new SystemTime("test-time");
    private final List<RaftMember> members = Stream.of("a", "b", "c")
            .map(id -> new RaftMember(id, "127.0.0.1", Ports.next())).toList();
    private final Map<RaftMember, OwnershipStore> stores = new HashMap<>();
    private String ttl = "2s";
    @TempDir
    Path folder;

    @Test
    void aLaggingSurvivorFormsANewGroupWhoseEpochsContinueAboveTheFence() throws Exception {
        Fence fence = FileFence.open(folder.resolve("fence"));
        RaftMember survivor = members.getFirst();
        List<RaftMember> replaced = members.subList(1, 3);
        startAll(fence);
        awaitVoters();

        stop(survivor);
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions()
                .until(() -> Objects.requireNonNull(stores.get(replaced.getFirst())).leases()
                        .advance(LEASE, new Epoch(100)).toCompletableFuture().join(),
                        lease -> lease.epoch().value() >= 100);
        Epoch missed = acquire("old", fence);
        lose(replaced);
        startAll(fence);

        assertThat(acquire("new", fence)).isGreaterThan(missed);
        awaitVoters();
    }

    @Test
    void theRequestTimeoutGrowsWithTheLease() throws InvalidConfigException {
        ttl = "30s";
        start(members.getFirst(), Fence.none());

        RaftPlace place = (RaftPlace) Objects.requireNonNull(stores.get(members.getFirst())).place();
        assertThat(place.node().config().requestTimeout()).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
    }

    @AfterEach
    void removeAll() throws IOException {
        lose(members);
    }

    /** Asks every member until one grants the lease, and shows the epoch to the fence, as an elector does. */
    private Epoch acquire(String name, Fence fence) {
        HolderId holder = HolderId.of(name, "1");
        Epoch epoch = await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> {
            for (OwnershipStore store : stores.values()) {
                if (store.leases().acquire(LEASE, holder, Duration.ofSeconds(2)).toCompletableFuture()
                        .join() instanceof LeaseAnswer.Granted(Epoch granted)) {
                    return granted;
                }
            }
            return Epoch.NONE;
        }, granted -> granted.isAfter(Epoch.NONE));
        assertThat(fence.raise(LEASE, holder, epoch).toCompletableFuture().join().accepted()).isTrue();
        return epoch;
    }

    private void awaitVoters() {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(
                () -> assertThat(stores.values())
                        .allSatisfy(store -> assertThat(store.place().whyNotReady()).isEmpty()));
    }

    private void startAll(Fence fence) throws InvalidConfigException {
        for (RaftMember member : members) {
            start(member, fence);
        }
    }

    private void start(RaftMember member, Fence fence) throws InvalidConfigException {
        Map<String, String> flags = Map.of("--id", member.id(), "--storage-type", "raft", "--raft-insecure", "true",
                "--raft-bind", "127.0.0.1",
                "--raft-members", members.stream().map(RaftMember::toString).collect(Collectors.joining(",")));
        HighlanderConfig config = ConfigReader
                .read("test", "workloads: {}",
                        new ConfigSources(Optional.empty(), Map.of("HIGHLANDER_LEADER_LOCK_TTL", ttl), flags, "host"))
                .config();
        stores.put(member, OwnershipStores.raft(config, fence, time, InstantSource.system()));
    }

    private void stop(RaftMember member) {
        Optional.ofNullable(stores.remove(member)).ifPresent(OwnershipStore::close);
    }

    /** Stops members and deletes their logs, as the loss of their pods does. */
    private void lose(List<RaftMember> lost) throws IOException {
        for (RaftMember member : lost) {
            stop(member);
            FileUtils.deleteFully(Path.of("/dev/shm", "highlander-raft-" + member.id() + "-" + member.port()));
        }
    }
}
