package dev.highlander.workloads.guard.holders;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HolderHistoryTest {
    private static final Instant START = Instant.parse("2026-03-14T12:00:00Z");
    private static final ContainerState NONE = new ContainerState();

    private final Tenures tenures = new Tenures();

    @Test
    void eachRunOfAContainerIsOneTenureHoweverOftenItIsReported() {
        tenures.pod(pod("p", "1", 0, running(1), NONE), "");
        tenures.pod(pod("p", "1", 0, exited(1, 5), NONE), "");
        tenures.pod(pod("p", "1", 0, NONE, exited(1, 5)), "");
        tenures.pod(pod("p", "1", 1, running(8), exited(1, 5)), "");
        tenures.pod(pod("p", "1", 1, running(8), exited(1, 5)), "");
        assertThat(lines(9)).containsExactly("p-pod@7 1..5 ENDED UNRELATED Error", "p-pod@7 8..? ONGOING DIRECT");
    }

    @Test
    void restartsThatWereNotReportedAreMarked() {
        tenures.pod(pod("p", "1", 0, running(1), NONE), "");
        tenures.pod(pod("p", "1", 3, running(30), exited(20, 25)), "");
        assertThat(lines(31)).containsExactly("p-pod@7 1..? ENDED UNRELATED Restarted",
                "p-pod@7 20..25 ENDED MISSED Error", "p-pod@7 30..? ONGOING DIRECT");
    }

    @Test
    void aTenureDoesNotTakeTheCauseOfAnInitContainerThatFailedInTheSameSecond() {
        Pod pod = pod("p", "1", 0, exited(5, 5), NONE);
        pod.getStatus().setInitContainerStatuses(List.of(new ContainerStatusBuilder().withName("prepare")
                .withRestartCount(1).withLastState(exited(5, 5))
                .withNewState().withNewTerminated().withExitCode(0).endTerminated().endState().build()));
        tenures.pod(pod, "");

        assertThat(tenures.list(at(9))).singleElement().extracting(Tenure::message).asString()
                .startsWith("main exited");
    }

    @Test
    void anExitThatNoNodeReportedHasNoTime() {
        Pod removed = pod("p", "1", 0, running(1), NONE);
        tenures.pod(removed, "");
        tenures.podRemoved(removed);
        tenures.pod(pod("p", "2", 0, running(9), NONE), "");
        tenures.pod(pod("p", "2", 0, new ContainerStateBuilder().withNewTerminated().withExitCode(137)
                .withReason("ContainerStatusUnknown").endTerminated().build(), NONE), "");
        assertThat(lines(10)).containsExactly("p-pod@7 1..? UNCONFIRMED UNRELATED Unconfirmed",
                "p-pod@7 9..? UNCONFIRMED UNRELATED Unconfirmed");
    }

    @Test
    void epochsFromTheClockFollowEachOtherIfTheLeaseSaysSo() {
        tenures.lease(held("a", 100, 0, 10), "", at(10));
        tenures.lease(after(held("b", 126, 26, 26), "a", "expired", 16).with(Field.PREVIOUS_EPOCH, "126,100"), "",
                at(26));
        tenures.lease(after(held("a", 130, 30, 30), "b", "released", 1).with(Field.PREVIOUS_EPOCH, "130,128"), "",
                at(30));
        assertThat(lines(31)).startsWith("a@100 0..10 ENDED UNRELATED expired",
                "b@126 26..? UNCONFIRMED DIRECT Unconfirmed");
    }

    @Test
    void anExpiredLeaseEndsAtItsLastRenewalWhetherOrNotItWasSeenFree() {
        LeaseRecord first = held("a", 1, 0, 10);
        LeaseRecord second = after(held("b", 2, 26, 26), "a", "expired", 16);
        for (List<LeaseRecord> seen : List.of(List.of(first, second), List.of(first, first.expired(at(25)), second))) {
            Tenures each = new Tenures();
            seen.forEach(record -> each.lease(record, "", at(26)));
            assertThat(each.list(at(27)).stream().map(HolderHistoryTest::line))
                    .containsExactly("a@1 0..10 ENDED UNRELATED expired", "b@2 26..? ONGOING DIRECT");
        }
    }

    @Test
    void aNewControllerLearnsThePreviousHolderButNeitherItsStartNorItsEpoch() {
        tenures.lease(after(held("b", 9, 26, 40), "a", "switchover", 1), "", at(40));
        assertThat(lines(41)).containsExactly("a@0 ?..25 ENDED UNRELATED switchover", "b@9 26..? ONGOING DIRECT");
    }

    @ParameterizedTest
    @CsvSource({"renewal-failed, could not be renewed", "crashed, was killed"})
    void aFailureIsNotShownAsARelease(String cause, String message) {
        tenures.lease(held("a", 1, 0, 10), "", at(10));
        tenures.lease(after(held("b", 2, 26, 26), "a", cause, 1), "", at(26));
        Tenure ended = tenures.list(at(27)).getFirst();
        assertThat(ended.reason()).isEqualTo(cause);
        assertThat(ended.message()).contains(message);
    }

    @Test
    void epochsThatWereNotSeenAreNoGap() {
        tenures.lease(held("a", 1, 0, 10), "", at(10));
        tenures.lease(after(held("c", 4, 60, 60), "b", "released", 2), "", at(60));
        assertThat(lines(61)).containsExactly("a@1 0..? UNCONFIRMED UNRELATED Unconfirmed",
                "b@0 ?..58 ENDED MISSED released", "c@4 60..? ONGOING DIRECT");
    }

    @Test
    void aHolderThatNoLongerRenewsIsNotShownAsRunning() {
        tenures.lease(held("a", 1, 0, 10), "", at(10));
        assertThat(lines(26)).containsExactly("a@1 0..10 UNCONFIRMED UNRELATED NotRenewed");
        tenures.lease(held("a", 1, 0, 27), "", at(27));
        assertThat(lines(28)).containsExactly("a@1 0..? ONGOING UNRELATED");
    }

    @Test
    void theHistoryInMemoryIsBoundedAndDroppedPeriodsBecomeUnknown() {
        try (TestCluster cluster = TestCluster.start();
                LeaseWatch leases = new LeaseWatch(cluster.client(), new ManualTime())) {
            HolderHistory history = new HolderHistory(leases, "t", InstantSource.fixed(START));
            WorkloadKey key = new WorkloadKey(WorkloadKind.PROCESS, "default", "p");
            assertThat(history.of(key).since()).isEmpty();
            history.synced(key::equals);
            assertThat(history.of(key).since()).contains(START);
            for (int i = 1; i <= 60; i++) {
                history.onAdd(pod("p", "u" + i, 0, exited(10 * i, 10 * i + 5), NONE));
            }
            assertThat(history.of(key).tenures()).hasSize(50);
            assertThat(history.of(key).since()).contains(at(105));
            for (int i = 0; i < 300; i++) {
                history.onAdd(pod("removed-" + i, "r" + i, 0, exited(1, 2), NONE));
            }
            assertThat(history.of(new WorkloadKey(WorkloadKind.PROCESS, "default", "removed-0")).tenures()).isEmpty();
            assertThat(history.of(key).tenures()).hasSize(50);
        }
    }

    @Test
    void aStoredLeaseContinuesOnceItIsSeenAgain() {
        tenures.nameLease("", "guard.process.p");
        tenures.lease(held("a", 1, 0, 10), "", at(10));
        Tenures restored = restored();
        assertThat(lines(restored, 50)).containsExactly("a@1 0..? UNCONFIRMED UNRELATED NotRenewed");
        restored.lease(held("a", 1, 0, 50), "", at(50));
        assertThat(lines(restored, 51)).containsExactly("a@1 0..? ONGOING UNRELATED");
        assertThat(restored.completeSince(at(50))).isEqualTo(START);
        assertThat(restored.leaseNames()).containsEntry("", "guard.process.p");
    }

    @Test
    void oneHandOverWithoutAControllerIsKnownFromTheLeaseButTwoAreNot() {
        tenures.nameLease("", "guard.process.p");
        tenures.lease(held("a", 1, 0, 10), "", at(10));
        Tenures once = restored();
        once.lease(after(held("b", 2, 46, 50), "a", "expired", 16), "", at(50));
        assertThat(lines(once, 51)).containsExactly("a@1 0..30 ENDED UNRELATED expired", "b@2 46..? ONGOING DIRECT");
        Tenures twice = restored();
        twice.lease(after(held("c", 3, 46, 50), "b", "released", 1), "", at(50));
        assertThat(lines(twice, 51)).containsExactly("a@1 0..? UNCONFIRMED UNRELATED Unconfirmed",
                "b@0 ?..45 ENDED MISSED released", "c@3 46..? ONGOING DIRECT");
    }

    @Test
    void withoutAGuardOnlyAPodThatStillExistsVouchesForTheTimeWithoutAController() {
        tenures.pod(pod("p", "1", 1, running(8), exited(1, 5)), "");
        Tenures there = restored("1");
        there.pod(pod("p", "1", 2, running(30), exited(8, 25)), "");
        assertThat(lines(there, 31)).containsExactly("p-pod@7 1..5 ENDED UNRELATED Error",
                "p-pod@7 8..25 ENDED DIRECT Error", "p-pod@7 30..? ONGOING DIRECT");
        assertThat(lines(restored(), 31)).endsWith("p-pod@7 8..? UNCONFIRMED DIRECT Unconfirmed");

        tenures.pod(pod("p", "1", 1, exited(8, 25), exited(1, 5)), "");
        assertThat(restored("1").unobserved()).isEmpty();
        Tenures gone = restored("2");
        assertThat(gone.unobserved()).containsExactly("");
        gone.pod(pod("p", "2", 0, running(40), NONE), "");
        assertThat(lines(gone, 41)).endsWith("p-pod@7 40..? ONGOING MISSED");
        assertThat(gone.unobserved()).isEmpty();
    }

    @Test
    void theStoredHistoryIsBoundedAndKeepsOngoingTenures() {
        tenures.pod(pod("old", "0", 0, running(1), NONE), "");
        assertThat(tenures.toStore(3, START)).as("the pod shows it all").isEmpty();
        for (int i = 1; i <= 5; i++) {
            tenures.pod(pod("p", "u" + i, 0, exited(10 * i, 10 * i + 5), NONE), "");
        }
        RunHistory stored = tenures.toStore(3, START).orElseThrow();
        assertThat(stored.timeline()).extracting(RunHistory.Period::podUid).containsExactly("0", "u4", "u5");
        assertThat(stored.timelineSince()).isEqualTo(at(35).toString());
    }

    private Tenures restored(String... podUids) {
        return Tenures.restored(tenures.toStore(20, START).orElseThrow(), Set.of(podUids));
    }

    private List<String> lines(int now) {
        return lines(tenures, now);
    }

    private static List<String> lines(Tenures tenures, int now) {
        return tenures.list(at(now)).stream().map(HolderHistoryTest::line).toList();
    }

    private static String line(Tenure tenure) {
        return "%s@%s %s..%s %s %s %s".formatted(tenure.pod(), tenure.epoch(), second(tenure.from()),
                second(tenure.to()), tenure.state(), tenure.predecessor(), tenure.reason()).strip();
    }

    private static String second(Optional<Instant> time) {
        return time.map(at -> Long.toString(Duration.between(START, at).toSeconds())).orElse("?");
    }

    private static Instant at(int second) {
        return START.plusSeconds(second);
    }

    private static LeaseRecord held(String pod, int epoch, int acquired, int renewed) {
        return new LeaseRecord("1", Map.of(Field.HOLDER, pod, Field.EPOCH, Integer.toString(epoch), Field.ACQUIRED,
                at(acquired).toString(), Field.RENEWED, at(renewed).toString(), Field.DURATION_MILLIS, "15000"));
    }

    private static LeaseRecord after(LeaseRecord record, String previous, String cause, int gapSeconds) {
        return record.with(Field.PREVIOUS_HOLDER, previous).with(Field.CAUSE, cause).with(Field.GAP_MILLIS,
                gapSeconds + "000");
    }

    private static ContainerState running(int from) {
        return new ContainerStateBuilder().withNewRunning(at(from).toString()).build();
    }

    private static ContainerState exited(int from, int to) {
        return new ContainerStateBuilder().withNewTerminated().withStartedAt(at(from).toString())
                .withFinishedAt(at(to).toString()).withExitCode(1).withReason("Error").endTerminated().build();
    }

    private static Pod pod(String workload, String uid, int restarts, ContainerState state, ContainerState last) {
        return new PodBuilder().withNewMetadata().withNamespace("default").withName(workload + "-pod").withUid(uid)
                .withLabels(Map.of(Marks.APP, workload, Marks.MANAGED_BY, Marks.MANAGER, Marks.KIND, "process"))
                .addToAnnotations(Marks.EPOCH, "7").endMetadata().withNewSpec().withNodeName("n").endSpec()
                .withNewStatus().withPhase("Running").addNewContainerStatus().withName("main")
                .withRestartCount(restarts).withState(state).withLastState(last).endContainerStatus().endStatus()
                .build();
    }
}
