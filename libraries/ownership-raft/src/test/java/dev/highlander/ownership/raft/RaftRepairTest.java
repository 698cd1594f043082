package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.raft.election.PromptChannels;
import dev.highlander.ownership.raft.internal.storage.MembershipFile;
import dev.highlander.ownership.raft.membership.Origin;
import dev.highlander.ownership.raft.state.MapEntry;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real groups whose files, members and addresses need repair. Failing appends are in the fault suite. */
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
class RaftRepairTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    @Test
    @Tag("long")
    void membersThatHaveExchangedAddressesFindEachOther() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 3)) {
            MapEntry written = get(group.leader().map().put("key", "value"));
            group.close();
            List<RaftMember> before = List.copyOf(group.members());
            group.members().replaceAll(member -> new RaftMember(member.id(), member.host(),
                    before.get((before.indexOf(member) + 1) % before.size()).port()));
            // The first member falls back to the logged address of the second, which is now its own.
            PromptChannels channels = new PromptChannels(group.start("n0").server(), ignored -> {});
            TestGroup.await("n0 has dialled itself",
                    () -> channels.isConnected(RaftPeerId.valueOf("n1")) ? true : null);
            group.start("n1");
            group.start("n2");

            awaitAddresses(group);
            assertThat(get(group.leader().map().get("key"))).contains(written);
        }
    }

    @Test
    void aMemberThatCannotStoreItsVoteSaysSoAlsoAfterARestartAndRejoins() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3);
                RaftAdmin admin = group.admin(time)) {
            MapEntry written = get(group.leader().map().put("key", "value"));
            String hit = group.follower().status().node();
            Path obstacle = Files.createDirectories(group.log(hit).resolve("current/raft-meta.begun/obstacle"));

            get(group.leader().endTerm());

            TestGroup.await("the failure", () -> group.replica(hit).logFailed() ? true : null);
            assertThat(group.node(hit).whyNotReady("default").orElseThrow()).contains("cannot write the vote");
            assertThatThrownBy(() -> RaftRecovery.forget(folder.resolve(hit), "default"))
                    .hasMessageContaining("in use");
            group.stop(hit);
            assertThat(group.start(hit).waitingFor("default")).contains("cannot write");
            // "No log" would let the others bootstrap a second group.
            assertThat(admin.status()).filteredOn(member -> member.id().equals(hit)).singleElement()
                    .extracting(RaftAdmin.MemberStatus::report).asString().contains("Unknown", "cannot write");

            Files.delete(obstacle);
            group.awaitReady();
            assertThat(get(group.replica(hit).map().get("key"))).contains(written);
        }
    }

    @Test
    void aLeaderThatCannotWriteASnapshotStopsUntilItCan() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 1)) {
            RaftReplica only = group.leader();
            MapEntry written = get(only.map().put("key", "value"));
            Path snapshots = group.log("n0").resolve("sm");
            Files.delete(snapshots);
            Files.createFile(snapshots);

            var ignored = only.snapshot();

            TestGroup.await("the failure", () -> only.logFailed() ? true : null);
            assertThat(only.leads()).isFalse();
            assertThatThrownBy(() -> get(only.map().put("key", "other")))
                    .hasMessageContaining("cannot write the snapshot");
            Files.delete(snapshots);
            assertThat(get(group.leader().map().get("key"))).contains(written);
        }
    }

    @Test
    void aRepeatedAddChangesNothingAndNewAddressesTakeEffect() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3);
                RaftAdmin admin = group.admin(time)) {
            MapEntry written = get(group.leader().map().put("key", "value"));
            group.stop("n2");
            group.leader();
            admin.add(group.members().get(0));
            admin.add(group.members().get(1));
            assertThat(group.leader().status().members()).hasSize(3).allMatch(RaftStatus.Peer::votes);
            assertThatThrownBy(() -> admin.add(new RaftMember("n2", "127.0.0.1", group.members().getFirst().port())))
                    .hasMessageContaining("belongs to member n0");

            // The others run on with its old address.
            Membership beforeMove = Membership.of(group.leader().status());
            group.move("n2");
            group.start("n2");
            awaitAddresses(group);
            Membership stale = new Membership(Membership.of(group.leader().status()).leader(), beforeMove.voters(),
                    List.of());
            assertThatThrownBy(() -> admin.configure(stale, stale,
                    RetryPolicies.retryUpToMaximumCountWithFixedSleep(30,
                            RatisSettings.duration(Duration.ofSeconds(1)))))
                    .hasMessageContaining("address has changed meanwhile");

            group.close();
            List.of("n0", "n1", "n2").forEach(group::move);
            for (RaftMember member : group.members()) {
                group.start(member.id());
            }
            awaitAddresses(group);
            assertThat(get(group.leader().map().get("key"))).contains(written);
        }
    }

    /** Under a leader of an earlier release, one member's move can undo another's. */
    @Test
    void aMemberWhoseAddressAStaleRequestHasReplacedIsReachedAgain() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3);
                RaftAdmin admin = group.admin(time)) {
            Membership current = Membership.of(group.leader().status());
            RaftPeer follower = current.voters().stream().filter(peer -> !peer.getId().equals(current.leader()))
                    .findFirst().orElseThrow();
            RaftPeer stale = RaftPeer.newBuilder(follower).setAddress("127.0.0.1:" + Ports.next()).build();
            group.stop(follower.getId().toString()); // Its own log must not learn of the change.

            admin.configure(current, new Membership(current.leader(), current.with(stale, true).voters().stream()
                    .map(voter -> RaftPeer.newBuilder(voter).setPriority(1).build()).toList(), List.of()),
                    RetryPolicies.noRetry());
            group.start(follower.getId().toString());

            awaitAddresses(group);
        }
    }

    @Test
    void aLeaderIsElectedInTheMiddleOfAPromotion() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 3)) {
            MapEntry written = get(group.leader().map().put("key", "value"));
            for (RaftMember member : group.members()) {
                get(group.replica(member.id()).map().get("key"));
            }
            group.close();
            List<RaftPeerProto> peers = group.members().stream()
                    .map(member -> RatisSettings.peer(member).getRaftPeerProto()).toList();
            for (String id : List.of("n0", "n1")) {
                MembershipFile.write(group.log(id), LogEntryProto.newBuilder().setIndex(written.revision())
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addAllPeers(peers)
                                .addAllOldPeers(peers.subList(0, 2)).addOldListeners(peers.getLast()))
                        .build());
            }

            assertThat(group.start("n0").replica("default").isNeededForChange()).isTrue();
            group.start("n1");

            assertThat(get(group.leader().map().get("key"))).contains(written);
        }
    }

    @Test
    void aRestoreKeepsTheMapAndRepeatsNoEpochOrRevision() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 2);
                RaftAdmin admin = group.admin(time)) {
            Path backup = folder.resolve("backup");
            MapEntry saved = get(group.leader().map().put("key", "saved"));
            acquire(group, "held");
            admin.backup(backup);
            MapEntry lost = get(group.leader().map().put("key", "lost"));
            assertThatThrownBy(() -> restore(group, backup)).hasMessageContaining("still running");
            group.close();
            assertThatThrownBy(() -> restore(group, backup)).hasMessageContaining("already has a log");
            RaftRecovery.forget(folder.resolve("n0"), "default");
            RaftRecovery.forget(folder.resolve("n1"), "default");
            Path cut = Files.write(folder.resolve("cut"), Arrays.copyOf(Files.readAllBytes(backup), 60));
            assertThatThrownBy(() -> restore(group, cut)).hasMessageContaining("damaged or incomplete");

            restore(group, backup);
            group.start("n0");
            group.start("n1");

            group.awaitReady();
            assertThat(get(group.replica("n1").map().get("key"))).contains(saved);
            assertThat(acquire(group, "held")).isGreaterThan(500);
            assertThat(acquire(group, "unknown-to-the-backup")).isGreaterThan(500);
            assertThat(get(group.leader().map().put("key", "new")).revision()).isGreaterThan(lost.revision());
        }
    }

    @Test
    void theReadablePartOfTheLastLogIsSaved() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 1)) {
            MapEntry early = get(group.leader().map().put("early", "value"));
            get(group.leader().map().put("late", "to be damaged"));
            group.close();
            // A crash takes no snapshot.
            LogFolders.setAside(group.log("n0").resolve("sm"), false);
            Path segment = group.log("n0").resolve("current/log_inprogress_0");
            Files.writeString(segment, Files.readString(segment, StandardCharsets.ISO_8859_1).replace("to be", "is so"),
                    StandardCharsets.ISO_8859_1);
            assertThatThrownBy(() -> group.start("n0")).hasMessageContainingAll("is damaged at byte", "--forget",
                    "--alone");

            List<String> report = RaftRecovery.alone(folder.resolve("n0"), "default", group.members().getFirst(),
                    new Epoch(40));
            group.start("n0");

            assertThat(String.join("; ", report)).contains("kept everything up to entry", "dropped", ".aside-1");
            assertThat(get(group.leader().map().list(""))).containsExactly(early);
            assertThat(acquire(group, "any")).isGreaterThan(40);
        }
    }

    @Test
    @Tag("long")
    void aMemberWithoutItsLogIsReadyOnlyAsAVoterAndTakesOverFromUnhealthyOnes() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 3)) {
            // The first membership, in which it votes, then arrives long before the present one.
            for (int i = 0; i < 40; i++) {
                get(group.leader().map().put("key", "x".repeat(60_000)));
            }
            String lost = group.follower().status().node();
            group.stop(lost);
            RaftRecovery.forget(folder.resolve(lost), "default");
            group.start(lost);

            group.awaitReady();
            assertThat(group.leader().status().members()).hasSize(3).allMatch(RaftStatus.Peer::votes);

            group.members().forEach(
                    member -> group.node(member.id()).requireHealthy("default", () -> member.id().equals(lost)));
            TestGroup.await("the healthy member leads", () -> group.replica(lost).leads() ? true : null);
        }
    }

    @Test
    @Tag("long")
    void aMemberThatCannotStoreTheLeadersSnapshotSaysSoAndCatchesUp() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 2, List.of("default"))) {
            group.limit(1);
            group.start("n0");
            MapEntry written = get(group.leader().map().put("key", "value"));
            get(group.leader().snapshot());
            group.limit(2);
            Origin.joined("default").write(Files.createDirectories(folder.resolve("n1")),
                    RatisSettings.groupId("default").getUuid());
            RaftNode joining = group.start("n1");
            Files.createFile(group.log("n1").resolve("tmp"));
            Path obstacle = Files.createDirectories(group.log("n1").resolve("probe.begun/obstacle"));

            try (RaftAdmin admin = group.admin(time)) {
                FutureTask<Void> add = new FutureTask<>(() -> {
                    admin.add(group.members().getLast());
                    return null;
                });
                Thread.ofVirtual().start(add);
                TestGroup.await("the failure",
                        () -> joining.waitingFor("default").contains("cannot write the snapshot") ? true : null);
                Files.delete(obstacle);
                add.get();
            }

            group.awaitReady();
            assertThat(get(group.replica("n1").map().get("key"))).contains(written);
        }
    }

    private void restore(TestGroup group, Path backup) throws IOException {
        RaftRecovery.restore(backup, folder.resolve("n0"), "default", group.members().getFirst(), new Epoch(500));
    }

    private static long acquire(TestGroup group, String lease) throws Exception {
        LeaseAnswer answer = get(group.leader().leases().acquire(LeaseName.of(lease),
                HolderId.of("holder", UUID.randomUUID().toString()), Duration.ofHours(1)));
        return ((LeaseAnswer.Granted) answer).epoch().value();
    }

    /** A member repeats its move only after its pending request has timed out. */
    private static void awaitAddresses(TestGroup group) throws Exception {
        List<String> expected = group.members().stream().map(RaftMember::address).toList();
        TestGroup.await("the new addresses", TestGroup.TIMEOUT.multipliedBy(3),
                () -> group.leader().status().members().stream().map(RaftStatus.Peer::address).toList().equals(expected)
                        ? true
                        : null);
        group.awaitReady();
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
