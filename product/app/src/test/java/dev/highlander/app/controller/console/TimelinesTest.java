package dev.highlander.app.controller.console;

import static dev.highlander.workloads.guard.holders.Tenure.Predecessor.DIRECT;
import static dev.highlander.workloads.guard.holders.Tenure.Predecessor.MISSED;
import static dev.highlander.workloads.guard.holders.Tenure.Predecessor.UNRELATED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.console.model.Timeline;
import dev.highlander.workloads.guard.holders.HolderHistory.Known;
import dev.highlander.workloads.guard.holders.Tenure;
import dev.highlander.workloads.guard.holders.Tenure.Predecessor;
import dev.highlander.workloads.guard.holders.Tenure.State;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Times are seconds; the record begins at 100. */
class TimelinesTest {
    private static final int ONGOING = -1;
    private static final int UNCONFIRMED = -2;

    @Test
    void everyPeriodWithoutAHolderIsAGap() {
        assertThat(lines(ran("a", 100, 110, UNRELATED), ran("b", 110, 120, UNRELATED), ran("c", 125, 130, UNRELATED)))
                .containsExactly("no-overlap", "held a 100..110", "gap  110..110", "held b 110..120", "gap  120..125",
                        "held c 125..130", "gap  130..now");
    }

    @Test
    void aLongRunOverlapsEachShortOneAndHidesTheGapBetweenThem() {
        assertThat(lines(ran("a", 100, ONGOING, UNRELATED), ran("b", 110, 120, UNRELATED),
                ran("b", 130, ONGOING, DIRECT))).containsExactly("overlap", "held a 100..now", "held b 110..120",
                        "overlap a,b 110..120", "held b 130..now", "overlap a,b 130..now");
    }

    @Test
    void anUnconfirmedStopIsNeitherAGapNorAnOverlap() {
        assertThat(lines(ran("a", 100, UNCONFIRMED, UNRELATED), ran("b", 120, ONGOING, UNRELATED)))
                .containsExactly("unconfirmed", "held a 100..?", "unknown  ?..120", "held b 120..now");
    }

    @Test
    void periodsThatWereNotObservedAreUnknown() {
        assertThat(lines(ran("a", 10, 20, UNRELATED), ran("b", 90, ONGOING, UNRELATED))).containsExactly("no-overlap",
                "held a 10..20", "unknown  20..90", "held b 90..now");
        assertThat(lines(ran("a", 100, 110, UNRELATED), ran("b", 150, ONGOING, MISSED)))
                .containsExactly("unconfirmed", "held a 100..110", "unknown  110..150", "held b 150..now");
    }

    @Test
    void aTimeWithoutAPodIsNoGapIfNoControllerRecordedIt() {
        Timeline timeline = Timelines.of(new Known(at(100), List.of(ran("a", 100, 110, UNRELATED)), Set.of("")), "c",
                false, false, Optional.empty());
        assertThat(timeline.verdict()).isEqualTo("unconfirmed");
        assertThat(timeline.entries()).extracting(Timeline.Entry::type).containsExactly("unknown", "held");
    }

    @Test
    void theOrderOfALeaseCountsMoreThanTheNodesClocks() {
        assertThat(lines(ran("a", 100, 112, UNRELATED), ran("b", 110, ONGOING, DIRECT))).containsExactly("no-overlap",
                "held a 100..112", "gap  ?..?", "held b 110..now");
    }

    @Test
    void replicasAreNoOverlap() {
        Tenure other = new Tenure("1", "b", "", 0, at(105), Optional.empty(), State.ONGOING, UNRELATED, "", "");
        assertThat(lines(ran("a", 100, ONGOING, UNRELATED), other)).containsExactly("no-overlap", "held b 105..now",
                "held a 100..now");
        Timeline allowed = Timelines.of(
                new Known(at(100), List.of(ran("a", 100, ONGOING, UNRELATED), ran("b", 105, ONGOING, UNRELATED))), "c",
                false, true, Optional.empty());
        assertThat(allowed.verdict()).isEqualTo("concurrent");
        assertThat(allowed.entries()).extracting(Timeline.Entry::type).containsOnly("held");
    }

    @Test
    void aControllerWithStaleCachesGivesNoVerdict() {
        assertThat(Timelines.of(new Known(Optional.empty(), List.of()), "c", true, false, Optional.empty()).verdict())
                .isEqualTo("unknown");
        assertThat(
                Timelines.of(new Known(at(100), List.of()), "c", true, false, Optional.of("no API server")).verdict())
                .isEqualTo("unknown");
    }

    /** The verdict, then the entries, oldest first. */
    private static List<String> lines(Tenure... tenures) {
        Timeline timeline = Timelines.of(new Known(at(100), List.of(tenures)), "c", false, false, Optional.empty());
        return Stream.concat(Stream.of(timeline.verdict()),
                timeline.entries().reversed().stream().map(entry -> "%s %s %s..%s".formatted(entry.type(), entry.pod(),
                        second(entry.from()), entry.ongoing() ? "now" : second(entry.to()))))
                .toList();
    }

    private static String second(Optional<Instant> time) {
        return time.map(at -> Long.toString(at.getEpochSecond())).orElse("?");
    }

    private static Tenure ran(String pod, int from, int to, Predecessor predecessor) {
        return new Tenure("", pod, "", 1, at(from), at(to).filter(_ -> to >= 0),
                to == ONGOING ? State.ONGOING : to == UNCONFIRMED ? State.UNCONFIRMED : State.ENDED, predecessor, "",
                "");
    }

    private static Optional<Instant> at(int second) {
        return Optional.of(Instant.ofEpochSecond(second));
    }
}
