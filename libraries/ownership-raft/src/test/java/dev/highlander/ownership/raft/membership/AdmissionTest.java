package dev.highlander.ownership.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.raft.RaftMember;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private static final List<RaftMember> MEMBERS = List.of(member("a"), member("b"), member("c"));
    private static final Founding TOGETHER = new Founding.Allowed(Set.of("a", "b", "c"), MEMBERS);
    private static final GroupReport NONE = new GroupReport.None();
    private static final GroupReport GONE = new GroupReport.Unknown("Connection refused");

    @Test
    void allWithoutALogBeginTogether() {
        assertThat(decide("a", TOGETHER, Map.of("b", NONE, "c", NONE)))
                .isEqualTo(new Admission.Step.Begin(MEMBERS));
    }

    @Test
    void waitsAndNamesUnreachableMembers() {
        assertThat(decide("a", TOGETHER, Map.of("b", GONE))).isInstanceOfSatisfying(Admission.Step.Wait.class,
                wait -> assertThat(wait.reason()).contains("no response from: b, c").contains("Connection refused")
                        .contains("raft recover"));
    }

    @Test
    void oneThatDoesNotAnswerMayHaveTheGroup() {
        assertThat(decide("a", TOGETHER, Map.of("b", NONE, "c", GONE)))
                .isInstanceOf(Admission.Step.Wait.class);
    }

    @Test
    void bootstrapsWithSameMembersAsPeerThatJustDid() {
        GroupReport fresh = part(0, null, Set.of("a", "b", "c"), Set.of(), -1);

        assertThat(decide("a", TOGETHER, Map.of("b", fresh, "c", NONE)))
                .isEqualTo(new Admission.Step.Begin(MEMBERS));
    }

    @Test
    void anotherBeginningThanOnesOwnIsAMistakeInTheConfiguration() {
        GroupReport fresh = part(0, null, Set.of("b", "c", "d"), Set.of(), -1);

        assertThat(decide("a", TOGETHER, Map.of("b", fresh, "c", NONE)))
                .isInstanceOfSatisfying(Admission.Step.Wait.class, wait -> assertThat(wait.reason())
                        .contains(
                                "b is bootstrapping a group of [b, c, d], but this node is configured for [a, b, c]"));
    }

    @Test
    void aLogWithoutALeaderIsAGroup() {
        GroupReport waits = part(3, null, Set.of("a", "b", "c"), Set.of(), 17);

        assertThat(decide("a", TOGETHER, Map.of("b", waits, "c", NONE))).isInstanceOfSatisfying(
                Admission.Step.Wait.class, wait -> assertThat(wait.reason()).contains("has no leader"));
    }

    @Test
    void aVoterThatHasForgottenIsTakenOutFirst() {
        GroupReport leads = part(3, "b", Set.of("a", "b", "c"), Set.of(), 17);

        assertThat(decide("a", TOGETHER, Map.of("b", leads, "c", leads)))
                .isEqualTo(new Admission.Step.Leave());
    }

    @Test
    void bootstrapsLateOnlyIfItSawAllPeersWithoutLog() {
        GroupReport leads = part(1, "b", Set.of("a", "b", "c"), Set.of(), 0);

        assertThat(Admission.decide("a", TOGETHER, Map.of("b", leads, "c", leads), Set.of("b", "c")))
                .isEqualTo(new Admission.Step.Begin(MEMBERS));
        assertThat(Admission.decide("a", TOGETHER, Map.of("b", leads, "c", leads), Set.of("b")))
                .isEqualTo(new Admission.Step.Leave());
    }

    @Test
    void oneOfTwoThatHasForgottenNeedsAHand() {
        GroupReport leads = part(3, "b", Set.of("a", "b"), Set.of(), 17);

        assertThat(decide("a", TOGETHER, Map.of("b", leads))).isInstanceOfSatisfying(
                Admission.Step.Wait.class, wait -> assertThat(wait.reason()).contains("raft recover"));
    }

    @Test
    void nonMemberJoins() {
        GroupReport leads = part(4, "b", Set.of("b", "c"), Set.of(), 18);

        assertThat(decide("a", TOGETHER, Map.of("b", leads, "c", leads)))
                .isEqualTo(new Admission.Step.Join(false));
    }

    @Test
    void listenerJoinsWithoutBeingAddedAgain() {
        GroupReport leads = part(4, "b", Set.of("b", "c"), Set.of("a"), 18);

        assertThat(decide("a", TOGETHER, Map.of("b", leads, "c", leads)))
                .isEqualTo(new Admission.Step.Join(true));
    }

    @Test
    void doesNotTrustPossiblyDeposedLeaderAlone() {
        GroupReport old = part(4, "b", Set.of("b", "c", "d"), Set.of(), 18);

        assertThat(decide("a", TOGETHER, Map.of("b", old, "c", GONE, "d", GONE)))
                .isInstanceOf(Admission.Step.Wait.class);
        GroupReport newer = part(5, null, Set.of("a", "c", "d"), Set.of(), 30);
        assertThat(decide("a", TOGETHER, Map.of("b", old, "c", newer, "d", GONE)))
                .isInstanceOfSatisfying(Admission.Step.Wait.class,
                        wait -> assertThat(wait.reason()).contains("still list this node"));
    }

    @Test
    void waitsForTheNodeThatMayBootstrap() {
        assertThat(decide("b-1", new Founding.Denied("b-0 must bootstrap it"), Map.of("b-0", NONE)))
                .isEqualTo(new Admission.Step.Wait("b-0 must bootstrap it; b-0 has no log"));
    }

    @Test
    void theOnlyOneBeginsAlone() {
        List<RaftMember> alone = List.of(member("a"));

        assertThat(decide("a", new Founding.Allowed(Set.of("a"), alone), Map.of()))
                .isEqualTo(new Admission.Step.Begin(alone));
    }

    private static Admission.Step decide(String self, Founding founding, Map<String, GroupReport> reports) {
        return Admission.decide(self, founding, reports, Set.of());
    }

    private static GroupReport part(long term, @Nullable String leader, Set<String> voters, Set<String> listeners,
            long last) {
        return new GroupReport.Part(term, leader, voters, listeners, last);
    }

    private static RaftMember member(String id) {
        return new RaftMember(id, "127.0.0.1", 7070);
    }
}
