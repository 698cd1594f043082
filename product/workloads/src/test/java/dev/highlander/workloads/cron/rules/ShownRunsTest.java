package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShownRunsTest {
    private static final RunHistory.Exit SAVED = new RunHistory.Exit("old", "old-pod", 4, time(11), "old output");
    private static final RecordedRun FAILED = run("old", RunResult.Failed, 10, 10, 11, "");

    @Test
    void theLastExitOfATimedOutRunIsItsOwn() {
        RecordedRun timedOut = run("new", RunResult.TimedOut, 20, 20, 26, "new output");

        assertThat(ShownRuns.lastExit(List.of(FAILED), SAVED).log()).isEqualTo("old output");
        assertThat(ShownRuns.lastExit(List.of(timedOut, FAILED), SAVED))
                .isEqualTo(new RunHistory.Exit("new", "new-pod", 143, time(26), "new output", "TimedOut"));
        assertThat(ShownRuns.lastExit(List.of(FAILED, run("new", RunResult.Interrupted, 20, 20, 26, "")), SAVED).log())
                .isEmpty();
    }

    @Test
    void aSuccessOrARunThatNeverStartedHasNoExitAndAStoppedRunDoesNotCount() {
        RecordedRun unstarted = run("new", RunResult.TimedOut, 20, 20, 26, "").withAttempts(List.of());

        assertThat(ShownRuns.lastExit(List.of(FAILED, unstarted), SAVED)).isEqualTo(RunHistory.Exit.EMPTY);
        assertThat(ShownRuns.lastExit(List.of(FAILED, run("new", RunResult.Succeeded, 20, 20, 21, "")), SAVED))
                .isEqualTo(RunHistory.Exit.EMPTY);
        assertThat(ShownRuns.lastExit(List.of(FAILED, run("new", RunResult.Stopped, 20, 20, 21, "")), SAVED).id())
                .isEqualTo("old");
    }

    @Test
    void aRunThatHasWaitedBeginsWithItsProgram() {
        RecordedRun late = run("late", RunResult.Succeeded, 0, 120, 121, "");

        assertThat(ShownRuns.of(late, Optional.empty()).startedAt()).isEqualTo(time(120));
        assertThat(ShownRuns.duration(late)).isEqualTo(Duration.ofSeconds(1));
    }

    private static RecordedRun run(String name, RunResult result, int admitted, int started, int ended, String output) {
        Attempt attempt = new Attempt(name, name + "-pod", "main", time(started), time(ended), result,
                Attempt.Cause.None, 143, result.name(), output, "");
        return new RecordedRun(name, "", time(admitted), time(ended), result, "", 1, List.of(attempt));
    }

    private static String time(int second) {
        return Instant.parse("2027-03-01T12:00:00Z").plusSeconds(second).toString();
    }
}
