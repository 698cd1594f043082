package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.raft.membership.Discovery;
import dev.highlander.ownership.raft.membership.Founding;
import dev.highlander.ownership.raft.membership.Origin;
import dev.highlander.ownership.raft.state.MapEntry;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests members that join, leave, lose their logs and rejoin. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class RaftMembershipTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    @Test
    void nodeRestartedBeforeLoggingItsAdmissionVotesAndServesReads() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 2, List.of("default"));
                RaftAdmin admin = group.admin(time)) {
            group.limit(1);
            group.start("n0");
            get(group.leader().map().put("key", "value"));
            // A listener that stopped while catching up has a prefix of the leader's log.
            UUID id = RatisSettings.groupId("default").getUuid();
            Path log = Files.createDirectories(folder.resolve("n1/" + id + "/current"));
            try (Stream<Path> files = Files.list(folder.resolve("n0/" + id + "/current"))) {
                for (Path file : files.toList()) {
                    Files.copy(file, log.resolve(file.getFileName()));
                }
            }
            Origin.joined("default").write(folder.resolve("n1"), id);
            group.limit(2);
            RaftReplica late = group.start("n1").replica("default");
            assertThat(late.role()).isEqualTo(RaftStatus.Role.STARTING);

            admin.add(group.members().getLast());

            TestGroup.await("n1 votes", () -> late.role() == RaftStatus.Role.FOLLOWER ? late.leader() : null);
            assertThat(TestGroup.await("n1 answers",
                    () -> get(late.map().get("key").exceptionally(ignored -> Optional.empty())).orElse(null)).value())
                    .isEqualTo("value");
        }
    }

    @Test
    void nodeThatLostItsLogIsRemovedAndRejoins() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 3)) {
            MapEntry written = get(group.leader().map().put("key", "value"));
            String lost = group.follower().status().node();
            group.stop(lost);
            LogFolders.setAside(folder.resolve(lost), false);
            group.start(lost);

            TestGroup.await(lost + " votes again", () -> voters(group.leader()).equals(List.of("n0", "n1", "n2"))
                    && group.replica(lost).leader() != null ? lost : null);
            assertThat(get(group.replica(lost).map().get("key"))).contains(written);
            assertThat(Files.readString(origin(lost))).contains("joined");
            // It is a full member: the group survives the loss of any one node.
            String gone = group.leader().status().node();
            group.stop(gone);
            assertThat(get(group.leader().map().get("key"))).contains(written);
        }
    }

    @Test
    void aLeaderThatStopsDuringAPromotionLeavesAGroupThatWorks() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3, List.of("default"))) {
            group.limit(2);
            group.start("n0");
            group.start("n1");
            RaftReplica leader = group.leader();
            MapEntry written = get(leader.map().put("key", "value"));
            group.limit(3);
            group.start("n2");

            // The leader shows the third voter as soon as the change begins. Until it is committed, both old voters are needed.
            Awaitility.await("the promotion of n2").pollInSameThread().pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(60)).until(() -> voters(leader).contains("n2"));
            group.stop(leader.status().node());

            assertThat(get(group.leader().map().get("key"))).contains(written);
        }
    }

    @Test
    void aJoinThatTimesOutDuringAPromotionLeavesTheQuorum() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3, List.of("default"));
                RaftAdmin admin = group.admin(time)) {
            // While discovery does not list n1, the leader keeps it a non-voter.
            Named named = new Named(group.members());
            named.count = 1;
            group.findBy(named);
            RaftReplica first = group.start("n0").replica("default");
            MapEntry written = get(group.leader().map().put("key", "value"));
            group.start("n1");
            TestGroup.await("n1 has joined", () -> first.status().members().size() == 2 ? first : null);

            FutureTask<Void> join = new FutureTask<>(() -> {
                admin.add(group.members().getLast());
                return null;
            });
            Thread.ofVirtual().start(join);
            TestGroup.await("the join of n2, which does not run",
                    () -> appenders(group.node("n0")) == 2 ? first : null);
            named.count = 2;
            assertThatThrownBy(join::get).hasCauseInstanceOf(RaftException.class);

            TestGroup.await("n1 votes", () -> voters(first).contains("n1") ? first : null);
            assertThat(get(group.leader().map().put("other", "value")).value()).isEqualTo("value");
            assertThat(get(group.replica("n1").map().get("key"))).contains(written);
        }
    }

    @Test
    void firstNodeWaitsForTheOthers() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3, List.of("default"))) {
            RaftNode first = group.start("n0");
            String reason = TestGroup.await("a reason", () -> {
                String told = first.waitingFor("default");
                return told.isEmpty() ? null : told;
            });
            assertThat(reason).contains("no response from: n1, n2");
            assertThat(first.replica("default").status().role()).isEqualTo(RaftStatus.Role.STARTING);
            group.start("n1");
            group.start("n2");

            get(group.leader().map().put("key", "value"));
            assertThat(first.waitingFor("default")).isEmpty();
        }
    }

    @Test
    void aFourthJoinsAndOneIsTakenOut() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 4, List.of("default"))) {
            group.limit(3);
            for (String id : List.of("n0", "n1", "n2")) {
                group.start(id);
            }
            group.awaitReady();
            MapEntry written = get(group.leader().map().put("key", "value"));
            group.limit(4);
            group.start("n3");
            TestGroup.await("n3 votes", () -> voters(group.leader()).contains("n3") ? "n3" : null);
            assertThat(get(group.replica("n3").map().get("key"))).contains(written);

            String out = group.follower().status().node();
            try (RaftAdmin admin = group.admin(time)) {
                admin.remove(out);
            }
            TestGroup.await(out + " has learnt it", () -> group.node(out).waitingFor("default").contains("was removed")
                    ? out
                    : null);
            assertThat(voters(group.leader())).hasSize(3).doesNotContain(out);
            // After a restart, it may rejoin.
            group.stop(out);
            group.start(out);
            TestGroup.await(out + " votes", () -> voters(group.leader()).contains(out) ? out : null);
        }
    }

    @Test
    void oneBecomesThreeAndFiveAndThreeAgain() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 5, List.of("default"))) {
            Named named = new Named(group.members());
            group.findBy(named);
            named.count = 1;
            group.start("n0");
            MapEntry written = get(group.leader().map().put("key", "value"));
            for (int count : List.of(3, 5)) {
                named.count = count;
                for (int i = voters(group.leader()).size(); i < count; i++) {
                    group.start("n" + i);
                }
                TestGroup.await(count + " vote", () -> voters(group.leader()).size() == count ? count : null);
            }
            // Scale down like a StatefulSet: one at a time, from the highest ordinal.
            named.count = 3;
            group.stop("n4");
            group.stop("n3");
            TestGroup.await("three vote", () -> voters(group.leader()).size() == 3 ? 3 : null);

            assertThat(voters(group.leader())).containsExactly("n0", "n1", "n2");
            assertThat(get(group.follower().map().get("key"))).contains(written);
        }
    }

    @Test
    void adminListsMembersAndReportsImpossibleChanges() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3, TestGroup.LONG_ELECTION_TIMEOUT)) {
            String leader = group.leader().status().node();
            get(group.leader().map().put("key", "value"));
            String away = group.follower().status().node();
            String other = Stream.of("n0", "n1", "n2").filter(id -> !id.equals(leader) && !id.equals(away)).findFirst()
                    .orElseThrow();
            group.stop(away);
            try (RaftAdmin admin = group.admin(time)) {
                List<RaftAdmin.MemberStatus> answers = admin.status();

                assertThat(answers).extracting(RaftAdmin.MemberStatus::id).containsExactly("n0", "n1", "n2");
                assertThat(answers).filteredOn(answer -> answer.status() != null).hasSize(2).allSatisfy(
                        answer -> assertThat(answer.status()).extracting(RaftStatus::leader).isEqualTo(leader));
                assertThatThrownBy(() -> admin.remove("n9")).isInstanceOf(RaftException.class)
                        .hasMessageContaining("'n9': expected one of [n0, n1, n2]");
                // A follower learns of a commit with the next heartbeat.
                long applied = group.leader().status().applied();
                TestGroup.await(other + " is up to date",
                        () -> group.replica(other).status().applied() >= applied ? other : null);
                assertThat(admin.snapshot(other)).isGreaterThanOrEqualTo(applied).isPositive();
                admin.transfer(other);
                TestGroup.await(other + " leads", () -> group.replica(other).leads() ? other : null);
            }
        }
    }

    @Test
    void reportsDamagedLogWithRemedy() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 3)) {
            MapEntry written = get(group.leader().map().put("key", "value"));
            for (int i = 0; i < 20; i++) {
                get(group.leader().map().put("key/" + i,
                        "a value that is long enough to be found in the middle of the log"));
            }
            String hit = group.follower().status().node();
            group.stop(hit);
            damage(hit);

            assertThatThrownBy(() -> group.start(hit)).isInstanceOf(IOException.class)
                    .hasMessageContaining("can't be read").hasMessageContaining("highlander raft recover --forget");

            RaftRecovery.forget(folder.resolve(hit), "default");
            group.start(hit);
            TestGroup.await(hit + " votes again", () -> voters(group.leader()).contains(hit)
                    && group.replica(hit).leader() != null ? hit : null);
            assertThat(get(group.replica(hit).map().get("key"))).contains(written);
        }
    }

    @Test
    void lastOfThreeContinuesAloneAfterRecovery() throws Exception {
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(folder, time, 3)) {
            RaftReplica leader = group.leader();
            String last = leader.status().node();
            get(leader.map().put("key", "value"));
            for (String id : List.of("n0", "n1", "n2")) {
                group.stop(id);
            }
            RaftRecovery.alone(folder.resolve(last), "default", group.config(last).build().self());
            group.start(last);

            assertThat(get(group.leader().map().get("key")).map(MapEntry::value)).isEqualTo(Optional.of("value"));
            assertThat(voters(group.leader())).containsExactly(last);
            // The other nodes are no longer members, and rejoin.
            for (String id : List.of("n0", "n1", "n2")) {
                if (!id.equals(last)) {
                    group.start(id);
                    TestGroup.await(id + " votes", () -> voters(group.leader()).contains(id) ? id : null);
                }
            }
        }
    }

    private void damage(String id) throws IOException {
        Path log;
        try (Stream<Path> files = Files.walk(folder.resolve(id))) {
            log = files.filter(file -> file.getFileName().toString().startsWith("log_")).findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        bytes[text.indexOf("found in the middle")] ^= 0x55;
        Files.write(log, bytes);
    }

    private Path origin(String id) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve(id))) {
            return files.filter(file -> file.toString().endsWith(".origin")).findFirst().orElseThrow();
        }
    }

    /** Counts a node whose join is in progress too, which is no member yet. */
    private static int appenders(RaftNode leader) throws IOException {
        return leader.server().getDivision(RatisSettings.groupId("default")).getInfo().getRoleInfoProto()
                .getLeaderInfo().getFollowerInfoCount();
    }

    private static List<String> voters(RaftReplica replica) {
        return replica.status().members().stream().filter(RaftStatus.Peer::votes).map(RaftStatus.Peer::id).toList();
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    /** A discovery that lists the first n members. */
    private static final class Named implements Discovery {
        private final List<RaftMember> all;
        private volatile int count;

        Named(List<RaftMember> all) {
            this.all = all;
        }

        @Override
        public List<RaftMember> members() {
            return all.subList(0, count);
        }

        @Override
        public boolean watched() {
            return true;
        }

        @Override
        public Founding founding(String self, List<RaftMember> named) {
            return self.equals("n0")
                    ? new Founding.Allowed(Set.of("n0"), List.of(all.getFirst()))
                    : new Founding.Denied("n0 is to begin it");
        }
    }
}
