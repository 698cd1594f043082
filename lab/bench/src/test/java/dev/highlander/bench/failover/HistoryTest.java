package dev.highlander.bench.failover;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.bench.failover.Trial.Subject;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HistoryTest {
    /** A heartbeat of one instance of the program. */
    record Beat(String instance, long centiseconds) {}

    static Beat beat(String instance, double seconds) {
        return new Beat(instance, Math.round(seconds * 100));
    }

    static History history(Beat... beats) {
        History history = new History();
        Set<String> known = new HashSet<>();
        for (Beat beat : beats) {
            history.add(beat.instance + " " + beat.centiseconds + (known.add(beat.instance) ? " pod node 0" : ""));
        }
        return history;
    }

    /** A fault at 10 s, observed until the last heartbeat or 30 s. */
    static Trial trial(Subject subject, String fault, Expected expected, Beat... beats) {
        Duration until = history(beats).latest().map(History.Instance::last)
                .filter(last -> last.compareTo(ofSeconds(30)) > 0).orElse(ofSeconds(30));
        return new Trial(subject, fault, "p", expected, ofSeconds(10), until,
                history(beats).between(ofSeconds(10), until), Optional.empty());
    }

    private static Trial trial(Beat... beats) {
        return trial(Subject.STANDBY, "fault", Expected.RESTARTS, beats);
    }

    @Test
    void theGapIsTheLongestSilenceAndTheTakeoverCountsFromTheFault() {
        Trial trial = trial(beat("z", 0.01), beat("z", 0.02), beat("a", 5), beat("a", 22), beat("b", 23.5),
                beat("b", 24), beat("c", 27), beat("c", 30));

        assertThat(trial.overlap()).isZero();
        assertThat(trial.gap()).isEqualTo(ofSeconds(3));
        assertThat(trial.takeover()).contains(ofMillis(13_500));
        assertThat(trial.successors()).hasSize(2);
    }

    @Test
    void aProgramThatStaysDownHasAGapUntilTheEnd() {
        Trial trial = trial(beat("a", 0), beat("a", 9.95));

        assertThat(trial.gap()).isEqualTo(ofMillis(20_050));
        assertThat(trial.takeover()).isEmpty();
        assertThat(trial.asExpected()).isFalse();
    }

    @Test
    void anOldInstanceThatOutlivesItsSuccessorsOverlapsWithEach() {
        Trial trial = trial(beat("a", 0), beat("b", 11), beat("b", 12), beat("c", 15), beat("c", 15.5), beat("a", 30));

        assertThat(trial.overlap()).isEqualTo(ofMillis(1500));
        assertThat(trial.gap()).isZero();
    }

    @Test
    void withinOneTickTheOrderOfTheLinesDecides() {
        assertThat(history(beat("a", 0), beat("a", 0.07), beat("b", 0.07), beat("b", 0.09)).overlap()).isZero();
        assertThat(history(beat("a", 0), beat("b", 0.07), beat("a", 0.07), beat("b", 0.09)).overlap())
                .isEqualTo(ofMillis(10));
    }

    @Test
    void aFirstLineThatWasWrittenLateHidesNoOverlap() {
        assertThat(history(beat("a", 0), beat("a", 0.5), beat("b", 0.2), beat("b", 0.6)).overlap())
                .isEqualTo(ofMillis(300));
    }

    @Test
    void aDamagedLineIsNotSkipped() {
        assertThatThrownBy(() -> history(beat("a", 0)).add("b 5")).hasMessageContaining("heartbeat 2 is damaged");
    }
}
