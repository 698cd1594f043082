package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LastRun;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.RunOutcome;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.time.Instant;

/** The records of three scheduled runs in a lease store: one succeeded, one failed and one was abandoned. */
final class StoredRuns {
    private static final Instant TIME = Instant.parse("2026-01-01T00:00:00.123Z");

    private StoredRuns() {}

    /** Closes the store. */
    static void write(LeaseStore store) throws InterruptedException {
        try (SystemTime time = new SystemTime("runs"); LeaseManager runs = open(store, time)) {
            assertThat(runs.runOnce("succeeded", TIME, _ -> {})).isEqualTo(RunOutcome.RAN);
            assertThatThrownBy(() -> runs.runOnce("failed", TIME, _ -> {
                throw new IOException("the task fails");
            })).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> runs.runOnce("abandoned", TIME, _ -> {
                throw new InterruptedException();
            })).isInstanceOf(InterruptedException.class);
        }
    }

    /** Closes the store. */
    static void assertTheyContinue(LeaseStore store) throws InterruptedException {
        try (SystemTime time = new SystemTime("runs"); LeaseManager runs = open(store, time)) {
            assertThat(runs.lastRun("succeeded")).contains(firstRun(LastRun.Status.SUCCEEDED));
            assertThat(runs.lastRun("failed")).contains(firstRun(LastRun.Status.FAILED));
            assertThat(runs.lastRun("abandoned")).contains(firstRun(LastRun.Status.ABANDONED));

            assertThat(runs.runOnce("succeeded", TIME.minusMillis(1), _ -> {})).isEqualTo(RunOutcome.OUTDATED);
            assertThat(runs.runAtLeastOnce("succeeded", TIME, _ -> {})).isEqualTo(RunOutcome.ALREADY_STARTED);
            assertThat(runs.runAtLeastOnce("failed", TIME, _ -> {})).isEqualTo(RunOutcome.ALREADY_STARTED);
            assertThat(runs.runAtLeastOnce("abandoned", TIME, _ -> {})).isEqualTo(RunOutcome.RAN);
            assertThat(runs.runOnce("succeeded", TIME.plusMillis(1), _ -> {})).isEqualTo(RunOutcome.RAN);
        }
    }

    private static LeaseManager open(LeaseStore store, SystemTime time) {
        return LeaseManager.over(store, time).as("scheduler").open();
    }

    private static LastRun firstRun(LastRun.Status status) {
        return new LastRun(TIME, new Epoch(1), status, null);
    }
}
