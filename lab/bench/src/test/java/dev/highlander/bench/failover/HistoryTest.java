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
    /** From heartbeats such as {@code a:100}, in hundredths of a second. */
    static History history(String beats) {
        History history = new History();
        Set<String> known = new HashSet<>();
        for (String beat : beats.split(" ", -1)) {
            history.add(beat.replace(':', ' ') + (known.add(beat.substring(0, 1)) ? " pod node 0" : ""));
        }
        return history;
    }

    /** A fault at 10 s, observed until the last heartbeat or 30 s. */
    static Trial trial(Subject subject, String fault, Expected expected, String beats) {
        Duration until = history(beats).latest().map(History.Instance::last)
                .filter(last -> last.compareTo(ofSeconds(30)) > 0).orElse(ofSeconds(30));
        return new Trial(subject, fault, "p", expected, ofSeconds(10), until,
                history(beats).between(ofSeconds(10), until), Optional.empty());
    }

    private static Trial trial(String beats) {
        return trial(Subject.STANDBY, "fault", Expected.RESTARTS, beats);
    }

    @Test
    void theGapIsTheLongestSilenceAndTheTakeoverCountsFromTheFault() {
        Trial trial = trial("z:1 z:2 a:500 a:2200 b:2350 b:2400 c:2700 c:3000");

        assertThat(trial.overlap()).isZero();
        assertThat(trial.gap()).isEqualTo(ofSeconds(3));
        assertThat(trial.takeover()).contains(ofMillis(13_500));
        assertThat(trial.successors()).hasSize(2);
    }

    @Test
    void aProgramThatStaysDownHasAGapUntilTheEnd() {
        Trial trial = trial("a:0 a:995");

        assertThat(trial.gap()).isEqualTo(ofMillis(20_050));
        assertThat(trial.takeover()).isEmpty();
        assertThat(trial.asExpected()).isFalse();
    }

    @Test
    void anOldInstanceThatOutlivesItsSuccessorsOverlapsWithEach() {
        Trial trial = trial("a:0 b:1100 b:1200 c:1500 c:1550 a:3000");

        assertThat(trial.overlap()).isEqualTo(ofMillis(1500));
        assertThat(trial.gap()).isZero();
    }

    @Test
    void withinOneTickTheOrderOfTheLinesDecides() {
        assertThat(history("a:0 a:7 b:7 b:9").overlap()).isZero();
        assertThat(history("a:0 b:7 a:7 b:9").overlap()).isEqualTo(ofMillis(10));
    }

    @Test
    void aFirstLineThatWasWrittenLateHidesNoOverlap() {
        assertThat(history("a:0 a:50 b:20 b:60").overlap()).isEqualTo(ofMillis(300));
    }

    @Test
    void aDamagedLineIsNotSkipped() {
        assertThatThrownBy(() -> history("a:0").add("b 5")).hasMessageContaining("heartbeat 2 is damaged");
    }
}
