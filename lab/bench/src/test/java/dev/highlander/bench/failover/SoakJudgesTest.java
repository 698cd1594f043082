package dev.highlander.bench.failover;

import static dev.highlander.bench.failover.HistoryTest.beat;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.bench.failover.CronChecker.Note;
import dev.highlander.bench.failover.CronChecker.Unreported;
import dev.highlander.bench.failover.History.Instance;
import dev.highlander.bench.failover.LeakDetector.Role;
import dev.highlander.bench.failover.LeakDetector.Subject;
import dev.highlander.bench.failover.LeakDetector.Usage;
import dev.highlander.bench.failover.StatusChecker.Actual;
import dev.highlander.bench.failover.StatusChecker.Reported;
import dev.highlander.bench.failover.StatusReader.Reading;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each soak check must pass a correct history, and find a planted violation. */
class SoakJudgesTest {
    private static final Reported IN_A = new Reported("a", true, true);
    private static final Actual RUNS_IN_A = new Actual("a", false, true);
    private static final Actual RUNS_IN_B = new Actual("b", false, true);

    @Test
    void interleavedHeartbeatsAreAnOverlap() {
        assertThat(overlap(beat("a", 1), beat("a", 2), beat("b", 2.1), beat("b", 3)).passed()).isTrue();
        assertThat(overlap(beat("a", 1), beat("b", 1.5), beat("a", 2), beat("b", 3)).violations())
                .containsExactly("web ran twice for 500 ms");
    }

    @Test
    void containersMayRunAtOnceOnlyInOnePod() {
        Instance main = container("a", 0, 10);

        assertThat(SoakRecord.wholePods(Map.of("web", List.of(main, container("a", 1, 12), container("b", 12, 20))))
                .passed()).isTrue();
        assertThat(SoakRecord.wholePods(Map.of("web", List.of(main, container("a", 1, 12), container("b", 11, 20))))
                .violations()).containsExactly("web ran containers in the pods a and b at once");
    }

    @Test
    void anInterruptedCronRunMayBeRetried() {
        Verdict verdict = cron(List.of(), "started 1 60", "started 1 90", "completed 1 110", "started 2 120",
                "completed 2 140");

        assertThat(verdict.passed()).isTrue();
        assertThat(verdict.summary()).startsWith("2 scheduled times; retried: 1 interrupted, 0 completed");
    }

    @Test
    void aCronTimeThatNeverCompletesIsLost() {
        assertThat(cron(List.of(), "started 2 120", "completed 2 140").violations()).singleElement().asString()
                .contains("00:01:00Z is lost");
        assertThat(cron(List.of(), "started 1 60", "completed 1 80", "started 2 120").violations()).singleElement()
                .asString().contains("00:02:00Z is lost");
    }

    @Test
    void aCronTimeIsLateFromHalfAMinuteUntilItStarts() {
        CronChecker judge = new CronChecker(
                List.of(new Note(false, Instant.ofEpochSecond(60), "node-1", ofSeconds(65))), List.of());

        assertThat(judge.isLate(Instant.EPOCH, Instant.ofEpochSecond(149))).isFalse();
        assertThat(judge.isLate(Instant.EPOCH, Instant.ofEpochSecond(151))).isTrue();
    }

    @Test
    void aCompletedCronTimeMayStartAgainOnlyIfItsNodeCouldNotReportIt() {
        String[] twice = {"started 1 60", "completed 1 80", "started 1 90", "completed 1 110", "started 2 120",
            "completed 2 140"};

        assertThat(cron(List.of(new Unreported("node-1", ofSeconds(75), ofSeconds(100))), twice).passed()).isTrue();
        assertThat(List.of(new Unreported("node-2", ofSeconds(75), ofSeconds(100)),
                new Unreported("node-1", ofSeconds(83), ofSeconds(100)),
                new Unreported("node-1", ofSeconds(60), ofSeconds(79))))
                .allSatisfy(other -> assertThat(cron(List.of(other), twice).violations()).singleElement().asString()
                        .contains("00:01:00Z is doubled"));
    }

    @Test
    void twoCronRunsOfOneTimeThatBothCompleteAreDoubled() {
        assertThat(cron(List.of(), "started 1 60", "started 1 61", "completed 1 80", "completed 1 81", "started 2 120",
                "completed 2 140").violations()).singleElement().asString().contains("00:01:00Z is doubled");
    }

    @Test
    void cronTimesMustCatchUpOldestFirst() {
        assertThat(cron(List.of(), "started 2 120", "completed 2 140", "started 1 150", "completed 1 170").violations())
                .singleElement().asString().contains("00:01:00Z is out of order");
    }

    @Test
    void aCronRunWithoutItsScheduledTimeIsRejected() {
        assertThatThrownBy(() -> Note.parse("started  node-1 100")).hasMessageContaining("no scheduled time");
    }

    @Test
    void aStatusMayBeWrongUpToTheLimit() {
        StatusChecker judge = new StatusChecker(ofSeconds(30));
        compare(judge, 0, 30, IN_A, RUNS_IN_B);
        compare(judge, 31, 31, IN_A, RUNS_IN_A);
        compare(judge, 32, 62, IN_A, RUNS_IN_B);
        assertThat(judge.verdict().passed()).isTrue();

        compare(judge, 63, 90, IN_A, RUNS_IN_B);
        assertThat(judge.verdict().violations())
                .containsExactly("web was wrong for more than 30 s: the holder is 'a', but the program runs in b");
    }

    @Test
    void theTimeWithoutALeaderDoesNotCountAgainstAStatus() {
        StatusChecker judge = new StatusChecker(ofSeconds(30));
        compare(judge, 0, 10, IN_A, RUNS_IN_B);
        judge.suspend();
        compare(judge, 100, 120, IN_A, RUNS_IN_B);
        assertThat(judge.verdict().passed()).isTrue();

        compare(judge, 121, 121, IN_A, RUNS_IN_B);
        assertThat(judge.verdict().violations()).as("the time before and after adds up").hasSize(1);
    }

    @Test
    void activeAndHealthyMustMatchTheHeartbeats() {
        Actual down = new Actual("", false, false);

        assertThat(lasting(new Reported("", false, false), down)).isEmpty();
        assertThat(lasting(new Reported("", true, false), down)).singleElement().asString().contains("active is true");
        assertThat(lasting(new Reported("", false, true), down)).singleElement().asString().contains("healthy is true");
        assertThat(lasting(new Reported("a", false, true), RUNS_IN_A)).hasSize(1);
        assertThat(lasting(new Reported("a", true, false), RUNS_IN_A)).hasSize(1);
        assertThat(lasting(new Reported("a", true, false), new Actual("a", false, false))).as("during a fault")
                .isEmpty();
        assertThat(lasting(new Reported("", true, true), new Actual("", true, true))).as("between cron runs").isEmpty();
    }

    @Test
    void onlyAPodThatIsUnreadyDespiteItsContainersCountsAsUnreadyWithItsNode() {
        Pod healthy = pod("healthy", "True", "True");
        Reading reading = new Reading(
                List.of(healthy, pod("marked", "True", "False"), pod("failing", "False", "False")),
                healthy, List.of());

        assertThat(Stream.of("healthy", "marked", "failing", "").filter(reading::isUnreadyWithItsNode))
                .containsExactly("marked");
    }

    private static Pod pod(String name, String containersReady, String ready) {
        return new PodBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus().addNewCondition()
                .withType("ContainersReady").withStatus(containersReady).endCondition().addNewCondition()
                .withType("Ready").withStatus(ready).endCondition().endStatus().build();
    }

    @Test
    void warmUpAndSpikesAreNoGrowth() {
        Verdict verdict = growth(60, minute -> Math.min(60 + 10 * minute, 150), minute -> minute % 5 == 0 ? 90 : 20,
                61);

        assertThat(verdict.passed()).isTrue();
        assertThat(verdict.summary()).contains("controller of pod: 150 -> 150 MiB, 20 -> 20 descriptors");
    }

    @Test
    void aLeakOfMemoryOrDescriptorsIsGrowth() {
        assertThat(growth(60, minute -> 120 + minute, _ -> 20, 61).violations()).singleElement().asString()
                .contains("controller of pod: 150 -> 170 MiB");
        assertThat(growth(60, _ -> 120, minute -> 20 + minute / 3, 61).violations()).singleElement().asString()
                .contains("descriptors");
    }

    @Test
    void theSparedProcessesMustSurvive() {
        assertThat(growth(60, _ -> 120, _ -> 20, 8).violations()).singleElement().asString()
                .contains("no controller lived throughout");
    }

    @Test
    void aShortRunSaysThatGrowthIsNotJudged() {
        assertThat(growth(5, minute -> 60 + 20 * minute, _ -> 20, 61).summary()).startsWith("not judged");
    }

    @Test
    void aSeedDecidesTheFaultsAndEachRoundHasEveryKind() {
        int kinds = SoakFault.Kind.values().length;
        List<SoakFault> faults = SoakFault.sequence(7).limit(2L * kinds).toList();

        assertThat(faults).isEqualTo(SoakFault.sequence(7).limit(2L * kinds).toList())
                .isNotEqualTo(SoakFault.sequence(8).limit(2L * kinds).toList());
        assertThat(faults.subList(kinds, 2 * kinds)).extracting(SoakFault::kind)
                .containsExactlyInAnyOrder(SoakFault.Kind.values());
    }

    private static Instance container(String pod, int firstSecond, int lastSecond) {
        return new Instance(pod, "node-1", Duration.ZERO, ofSeconds(firstSecond), ofSeconds(lastSecond), 0, 0);
    }

    private static Verdict overlap(HistoryTest.Beat... beats) {
        return SoakRecord.overlap(Map.of("web", HistoryTest.history(beats).between(Duration.ZERO, ofSeconds(10))));
    }

    /** Judges the minutes 1 and 2, from notes such as {@code started MINUTE SECOND} of node-1. */
    private static Verdict cron(List<Unreported> unreported, String... notes) {
        return new CronChecker(Stream.of(notes).map(note -> note.split(" ", -1))
                .map(words -> Note
                        .parse("%s 1970-01-01T00:0%s:00Z node-1 %s00".formatted(words[0], words[1], words[2])))
                .toList(), unreported).verdict(Instant.ofEpochSecond(10), Instant.ofEpochSecond(150));
    }

    private static void compare(StatusChecker judge, int fromSecond, int toSecond, Reported reported, Actual actual) {
        for (int second = fromSecond; second <= toSecond; second++) {
            var _ = judge.compare(ofSeconds(second), "web", reported, actual);
        }
    }

    private static List<String> lasting(Reported reported, Actual actual) {
        StatusChecker judge = new StatusChecker(ofSeconds(30));
        compare(judge, 0, 40, reported, actual);
        return judge.verdict().violations();
    }

    /** A controller with these figures by the minute, which is restarted at some interval, beside a constant agent. */
    private static Verdict growth(int minutes, IntToDoubleFunction memory, IntUnaryOperator descriptors, int life) {
        LeakDetector judge = new LeakDetector();
        for (int minute = 0; minute < minutes; minute++) {
            Duration at = Duration.ofMinutes(minute);
            judge.add(at, Map.of(new Subject(Role.AGENT, "pod", 0), new Usage(at, 60, 10),
                    new Subject(Role.CONTROLLER, "pod", minute / life),
                    new Usage(at, memory.applyAsDouble(minute), descriptors.applyAsInt(minute))));
        }
        return judge.verdict();
    }
}
