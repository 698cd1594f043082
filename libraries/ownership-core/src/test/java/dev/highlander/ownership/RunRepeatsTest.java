package dev.highlander.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RunRepeatsTest {
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    @AutoClose
    private final Highlander highlander = Highlander.connect("memory:");
    private final LeaseManager leases = highlander.leases();

    @Test
    void aTimeIsGivenUpAfterThreeCrashesAndTheNextStartsAfresh() throws Exception {
        for (Instant time : List.of(NOON, NOON.plusSeconds(1))) {
            for (int i = 0; i < 3; i++) {
                crash(time);
            }
            assertThat(leases.runAtLeastOnce("job", time, ownership -> {})).isEqualTo(RunOutcome.GAVE_UP);
            assertThat(leases.runAtLeastOnce("job", time, ownership -> {})).isEqualTo(RunOutcome.ALREADY_STARTED);
            assertThat(leases.lastRun("job").orElseThrow().status()).isEqualTo(LastRun.Status.FAILED);
        }
    }

    @Test
    void interruptsAndLostConnectionsAreRepeatedAndAreNoCrashes() throws Exception {
        for (Exception failure : List.of(new InterruptedException(), new SQLException("gone", "08006"),
                new IllegalStateException(new SQLException("shutting down", "57P01")))) {
            assertThatThrownBy(() -> leases.runAtLeastOnce("job", NOON, 1, ownership -> {
                throw failure;
            })).isSameAs(failure);
        }
        assertThat(leases.runAtLeastOnce("job", NOON, 1, ownership -> {})).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void aRunThatACloseInterruptsRecordsItsSurvivalBeforeTheStoreIsClosed() throws Exception {
        LeaseStore shared = new LeaseStore() {
            @Override
            public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
                return highlander.store().submit(batch);
            }

            @Override
            public Subscription changes(Collection<LeaseName> names, Consumer<LeaseName> listener) {
                return () -> {};
            }

            @Override
            public void close() {}
        };
        Highlander leaving = Highlander.builder().open(time -> shared);
        Thread closing = Thread.ofPlatform().unstarted(leaving::close);
        // Its cause is read after the task has ended, which gives the release a head start.
        Exception slow = new Exception() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized @Nullable Throwable getCause() {
                await().pollDelay(Duration.ofMillis(50)).until(() -> true);
                return null;
            }
        };

        assertThatThrownBy(() -> leaving.leases().runAtLeastOnce("job", NOON, 1, ownership -> {
            closing.start();
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
            throw slow;
        })).isSameAs(slow);
        closing.join();

        assertThat(leases.runAtLeastOnce("job", NOON, 1, ownership -> {})).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void aQueryThatAlwaysOutlastsTheSocketTimeoutIsGivenUp() throws Exception {
        assertGivenUpAfter(3, new SQLException("I/O error", "08006", new SocketTimeoutException("Read timed out")));
    }

    @Test
    void aRunThatAlwaysBreaksItsConnectionIsGivenUpLater() throws Exception {
        assertGivenUpAfter(6, new SQLException("terminating connection", "57P01"));
    }

    @Test
    void aDatabaseThatStaysDownUsesUpNoTries() throws Exception {
        for (Exception failure : List.of(new SQLException("refused", "08001"),
                new SQLTransientConnectionException("pool timeout"),
                new SQLException("link failure", "08S01", new SocketTimeoutException("Connect timed out")))) {
            failRepeatedly(7, failure);
        }

        assertThat(leases.runAtLeastOnce("job", NOON, ownership -> {})).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void aViolatedConstraintIsNotRepeated() throws Exception {
        assertThatThrownBy(() -> leases.runAtLeastOnce("job", NOON, ownership -> {
            throw new SQLException("duplicate", "23505");
        })).isInstanceOf(SQLException.class);
        assertThat(leases.runAtLeastOnce("job", NOON, ownership -> {})).isEqualTo(RunOutcome.ALREADY_STARTED);
    }

    private void assertGivenUpAfter(int runs, Exception failure) throws Exception {
        failRepeatedly(runs, failure);

        assertThat(leases.runAtLeastOnce("job", NOON, ownership -> {})).isEqualTo(RunOutcome.GAVE_UP);
        assertThat(leases.runAtLeastOnce("job", NOON.plusSeconds(1), ownership -> {})).isEqualTo(RunOutcome.RAN);
    }

    private void failRepeatedly(int runs, Exception failure) {
        for (int i = 0; i < runs; i++) {
            assertThatThrownBy(() -> leases.runAtLeastOnce("job", NOON, ownership -> {
                throw failure;
            })).isSameAs(failure);
        }
    }

    /** Leaves the store as a crashed run does once its lease is over. */
    private void crash(Instant time) throws Exception {
        RunAttempt.Decision decision = leases.runAttempt("job", time, OptionalInt.of(3)).start().get();
        assertThat(decision.outcome()).isEqualTo(RunOutcome.RAN);
        Objects.requireNonNull(decision.lock()).close();
    }
}
