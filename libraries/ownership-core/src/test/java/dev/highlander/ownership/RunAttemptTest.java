package dev.highlander.ownership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that fails or forgets at the worst moment; {@link SchedulerSimulationTest} has pauses and crashes. */
class RunAttemptTest {
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
    private static final Duration TTL = Duration.ofSeconds(15);

    private final ManualTime time = new ManualTime();
    private LeaseStore data = new InProcessLeaseStore(time);
    private Predicate<LeaseRequest> failing = request -> false;
    private final LeaseManager ann = open("ann");
    private final LeaseManager bob = open("bob");

    @Test
    void aTaskStartsOnlyOnceItsStartIsRecorded() {
        failing = LeaseRequest.Advance.class::isInstance;
        CompletableFuture<RunAttempt.Decision> decision = attempt(ann, NOON).start();
        time.pass(TTL.dividedBy(2));
        assertThat(decision).isNotDone();

        failing = request -> false;
        time.pass(TTL);
        assertThat(decision.resultNow().outcome()).isEqualTo(RunOutcome.RAN);
    }

    @ParameterizedTest
    @ValueSource(classes = {LeaseRequest.Read.class, LeaseRequest.Acquire.class, LeaseRequest.Advance.class})
    void anAttemptThatKeepsFailingLeavesItsTimeToAnotherProcess(Class<?> request) {
        failing = request::isInstance;
        CompletableFuture<RunAttempt.Decision> decision = attempt(ann, NOON).start();
        time.pass(TTL.multipliedBy(3));
        assertThat(decision.exceptionNow()).isInstanceOf(LeaseStoreException.class);

        failing = any -> false;
        assertThat(run(bob, NOON)).isEqualTo(RunOutcome.RAN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProcessThatHasRunOrSeenATimeWritesItBackAfterALoss(boolean ranItself) {
        assertThat(run(ann, NOON)).isEqualTo(RunOutcome.RAN);
        assertThat(run(bob, NOON)).isEqualTo(RunOutcome.ALREADY_STARTED);
        data = new InProcessLeaseStore(time);

        assertThat(run(ranItself ? ann : bob, NOON)).isEqualTo(RunOutcome.ALREADY_STARTED);
        LeaseManager newcomer = open("eve");
        assertThat(run(newcomer, NOON)).isEqualTo(RunOutcome.ALREADY_STARTED);
        assertThat(run(newcomer, NOON.plusSeconds(60))).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void anAbandonedRunLetsNoEarlierTimeRunAgain() {
        run(ann, NOON);
        release(decide(attempt(ann, NOON.plusSeconds(60))));

        assertThat(run(bob, NOON)).isEqualTo(RunOutcome.OUTDATED);
    }

    @Test
    void aTimeIsNotSkippedForARunWhoseProcessHasStoppedRenewing() {
        decide(attempt(ann, NOON));
        assertThat(run(bob, NOON.plusSeconds(1))).isEqualTo(RunOutcome.BUSY);

        failing = request -> request instanceof LeaseRequest.Renew renew && renew.holder().name().equals("ann");
        time.pass(TTL.dividedBy(2));
        assertThat(run(bob, NOON.plusSeconds(2))).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void anAbandonedRunIsRepeatedOnlyOnRequest() {
        release(decide(attempt(ann, NOON)));

        assertThat(decide(bob.runAttempt("job", NOON, OptionalInt.empty())).outcome())
                .isEqualTo(RunOutcome.ALREADY_STARTED);
        assertThat(run(bob, NOON)).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void aTimeIsNotUsedUpUnderALeaseThatWasLostMeanwhile() {
        LeaseName job = LeaseName.of("job");
        failing = request -> request instanceof LeaseRequest.Read
                && data.read(job).toCompletableFuture().join().epoch().isAfter(Epoch.NONE);
        CompletableFuture<RunAttempt.Decision> decision = attempt(ann, NOON).start();
        time.pass(Duration.ofSeconds(1));
        data.advance(job, new Epoch(5));
        time.pass(TTL.dividedBy(2));
        failing = request -> false;
        time.pass(TTL);

        assertThat(requireNonNull(decision.resultNow().lock()).ownership().isHeld()).isTrue();
    }

    @Test
    void anAttemptThatIsCancelledWhileItsStartIsRecordedReleasesTheLease() {
        failing = LeaseRequest.Advance.class::isInstance;
        CompletableFuture<RunAttempt.Decision> decision = attempt(ann, NOON).start();
        time.pass(Duration.ofSeconds(1));
        failing = request -> false;
        decision.cancel(false);
        time.pass(TTL);

        assertThat(run(bob, NOON.plusSeconds(60))).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void aRunThatWasRecordedWithoutItsEpochIsNotRepeated() {
        data.advance(LeaseName.of("job/last-run"), new Epoch(NOON.toEpochMilli()));

        assertThat(run(bob, NOON)).isEqualTo(RunOutcome.ALREADY_STARTED);
    }

    @Test
    void afterALossAProcessThatOnlySawARunStartsTheNextWithAHigherEpoch() {
        run(ann, NOON);
        RunAttempt.Decision last = decide(attempt(ann, NOON.plusSeconds(60)));
        Epoch lastEpoch = requireNonNull(last.lock()).ownership().epoch();
        assertThat(run(bob, NOON)).isEqualTo(RunOutcome.OUTDATED);
        release(last);
        data = new InProcessLeaseStore(time);

        RunAttempt.Decision next = decide(attempt(bob, NOON.plusSeconds(120)));
        assertThat(requireNonNull(next.lock()).ownership().epoch()).isGreaterThan(lastEpoch);
    }

    private RunOutcome run(LeaseManager process, Instant scheduled) {
        RunAttempt attempt = attempt(process, scheduled);
        RunAttempt.Decision decision = decide(attempt);
        if (decision.outcome() == RunOutcome.RAN) {
            attempt.recordEnd(true);
            release(decision);
        }
        return decision.outcome();
    }

    private RunAttempt.Decision decide(RunAttempt attempt) {
        CompletableFuture<RunAttempt.Decision> decision = attempt.start();
        time.pass(TTL.multipliedBy(3));
        return decision.resultNow();
    }

    private void release(RunAttempt.Decision decision) {
        requireNonNull(decision.lock()).elector().stop();
        time.pass(TTL);
    }

    private static RunAttempt attempt(LeaseManager process, Instant scheduled) {
        return process.runAttempt("job", scheduled, OptionalInt.of(3));
    }

    private LeaseManager open(String name) {
        return LeaseManager.over(new Store(), time).as(name).with(config -> config.ttl(TTL))
                .within(context -> context.withRandom(new SplittableRandom(1))
                        .withListenerExecutor(task -> time.after(Duration.ZERO, task)))
                .open();
    }

    private final class Store implements LeaseStore {
        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            return batch.stream().anyMatch(failing)
                    ? CompletableFuture.failedStage(new LeaseStoreException("connection refused"))
                    : data.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return data.changes(leases, listener);
        }

        @Override
        public void close() {}
    }
}
