package dev.highlander.workloads.cron.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RunRetentionTest {
    @ParameterizedTest
    @ValueSource(strings = {"x", "<", "\0", "\"", "😀"})
    void aHundredRunsAndTheirOutputsFitWhateverTheProgramWrites(String character) {
        List<RecordedRun> all = IntStream.range(0, 120)
                .mapToObj(number -> run(number, number == 3 ? RunResult.Succeeded : RunResult.Failed,
                        character.repeat(1000), "2027-03-01T12:00:00Z " + character.repeat(8000) + " the end\n"))
                .toList();

        List<RecordedRun> kept = RunRetention.trim(all);

        assertThat(RunRetention.bytes(kept)).isLessThanOrEqualTo(124 * 1024);
        assertThat(kept).as("the last success and the last 100").hasSize(101).allMatch(run -> run.attemptCount() == 7);
        assertThat(kept).flatMap(RecordedRun::attempts).filteredOn(attempt -> !attempt.output().isEmpty())
                .allMatch(attempt -> attempt.output().startsWith("2027-03-01T12:00:00Z ")
                        && attempt.output().endsWith(" the end\n"))
                .map(Attempt::id).containsExactly("3/6", "115/6", "116/6", "117/6", "118/6", "119/2", "119/3", "119/4",
                        "119/5", "119/6");
    }

    @ParameterizedTest
    @EnumSource(names = {"Succeeded", "Stopped"})
    void laterRunsDoNotPushOutTheLastFiveFailures(RunResult later) {
        List<RecordedRun> history = List.of();
        for (int number = 0; number < 120; number++) {
            RecordedRun run = run(number, number < 7 ? RunResult.TimedOut : later, "", "output " + number);
            history = RunRetention
                    .trim(RunRetention.merge(history, List.of(run.withAttempts(run.attempts().subList(0, 2)))));
        }

        assertThat(history).hasSize(105).filteredOn(run -> run.result().isFailure())
                .map(run -> run.attempts().getLast().output())
                .containsExactly("output 2", "output 3", "output 4", "output 5", "output 6");
    }

    @Test
    void largeParametersAreDroppedFromTheOldestRunsBeforeAnyRunIs() {
        Map<String, String> parameters = Map.of("A", "a".repeat(1023));
        List<RecordedRun> history = RunRetention.trim(IntStream.range(0, 100)
                .mapToObj(number -> run(number, RunResult.Succeeded, "", "").withParameters(parameters)).toList());
        assertThat(history).hasSize(100);
        assertThat(history.getFirst().parameters()).isEmpty();
        assertThat(history.getLast().parameters()).isEqualTo(parameters);
    }

    @Test
    void aLeaderThatCannotReadALogKeepsWhatIsStored() {
        List<RecordedRun> stored = List.of(run(1, RunResult.Failed, "code 1", "the disk is full"));

        assertThat(RunRetention.merge(stored, List.of(run(1, RunResult.Failed, "code 1", "unavailable"))))
                .isEqualTo(stored);
        assertThat(RunRetention.merge(stored, List.of(run(1, RunResult.Running, "", "")))).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource({"1,true", "32,true", "50,false"})
    void aLongSuccessIsRememberedForAMonth(int daysLater, boolean kept) {
        List<RecordedRun> all = new ArrayList<>();
        all.add(run(0, RunResult.Succeeded, "", "").with(RunResult.Succeeded, "", "1970-01-01T00:01:30Z"));
        IntStream.range(0, 120).forEach(i -> all.add(run(daysLater * 86_400 + i, RunResult.Succeeded, "", "")));

        assertThat(RunRetention.trim(all).getFirst().name().equals(all.getFirst().name())).isEqualTo(kept);
    }

    private static RecordedRun run(int number, RunResult result, String message, String output) {
        String name = "n".repeat(60) + number;
        String time = Instant.EPOCH.plusSeconds(number).plusNanos(1).toString();
        return new RecordedRun(name, time, time, time, result, message, 7, IntStream.range(0, 7)
                .mapToObj(i -> new Attempt(number + "/" + i, name, "main", time, time, result, Attempt.Cause.ExitCode,
                        1, message, output, ""))
                .toList());
    }
}
