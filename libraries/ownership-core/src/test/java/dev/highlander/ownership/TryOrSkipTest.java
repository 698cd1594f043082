package dev.highlander.ownership;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class TryOrSkipTest {
    private static final LeaseName JOB = LeaseName.of("job");
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    private final SystemTime time = new SystemTime("try-time");
    private final InProcessLeaseStore store = new InProcessLeaseStore(time);
    private final LeaseManager ann = open("ann", new Wire(store, time), ofMinutes(1));
    private final LeaseManager bob = open("bob", new Wire(store, time), ofMinutes(1));
    private final List<Object> runs = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        ann.close();
        bob.close();
        time.close();
    }

    @Test
    void aHeldLeaseIsSkippedAndNotAskedForAgain() throws Exception {
        try (LeaseLock lock = ann.tryTake("job").orElseThrow()) {
            assertThat(bob.tryTake("job")).isEmpty();
            assertThat(ann.tryTake("job")).isEmpty();
            assertThat(ann.leaseInfo("job")).map(LeaseInfo::local).contains(true);
            assertThat(lock.ownership().epoch()).isEqualTo(new Epoch(1));
        }

        assertThat(bob.status()).isEmpty();
        assertThat(ann.leaseInfo("job")).isEmpty();
        assertThat(ann.tryRun("job", ownership -> runs.add(ownership.epoch()))).isTrue();
        assertThat(runs).containsExactly(new Epoch(2));
    }

    @Test
    void aTaskThatFailsReleasesTheLease() throws Exception {
        assertThatThrownBy(() -> ann.tryRun("job", ownership -> {
            throw new IOException("disk full");
        })).hasMessage("disk full");

        assertThat(bob.tryTake("job")).isPresent();
    }

    @Test
    void aStoreThatIsAwayIsAnErrorAndNoSkip() {
        Wire wire = new Wire(store, time);
        wire.refuse();
        try (LeaseManager cutOff = open("eve", wire, ElectorConfig.SHORTEST_TTL)) {
            assertThatThrownBy(() -> cutOff.tryTake("job")).isInstanceOf(LeaseStoreException.class)
                    .hasMessageStartingWith("lease job: could not be taken: ");
        }
    }

    @Test
    void aLostLeaseInterruptsTheTaskAndNothingElse() throws Exception {
        boolean ran = ann.tryRun("job", ownership -> {
            ownership.markFenced(new Epoch(9));
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            runs.add(ownership.isHeld());
        });

        assertThat(ran).isTrue();
        assertThat(runs).containsExactly(false);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void closingInterruptsATaskAndReleasesItsLease() throws Exception {
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<Boolean> running = threads.submit(() -> ann.tryRun("job", ownership -> {
                runs.add("started");
                new CountDownLatch(1).await();
            }));
            await().atMost(ofSeconds(30)).until(() -> !runs.isEmpty());

            ann.close();

            assertThatThrownBy(running::get).hasCauseInstanceOf(InterruptedException.class);
            assertThat(bob.leaseInfo("job")).isEmpty();
            assertThatThrownBy(() -> ann.tryTake("job")).hasMessage("lease job: the lease manager is closed");
        }
    }

    @Test
    void aStoreThatLostItsEpochsIsRepairedByTheAttemptThatFindsIt() throws Exception {
        LocalFence fence = new LocalFence();
        fence.raise(JOB, HolderId.of("earlier", "1"), new Epoch(7));
        try (LeaseManager fenced = LeaseManager.over(new Wire(store, time), time).as("eve").fencedBy(fence)
                .with(config -> config.ttl(ofSeconds(2))).open()) {
            long began = time.nanos();

            assertThat(fenced.tryTake("job").orElseThrow().ownership().epoch()).isEqualTo(new Epoch(8));
            assertThat(time.since(began)).as("the wait for a forgotten holder").isGreaterThanOrEqualTo(ofSeconds(2));
        }
    }

    @Test
    void aScheduledTimeRunsOnceHoweverLateAnotherComes() throws Exception {
        assertThat(ann.runOnce("job", NOON, ownership -> {
            runs.add("noon");
            assertThat(bob.runOnce("job", NOON.plusSeconds(1), other -> runs.add("overlap")))
                    .isEqualTo(RunOutcome.BUSY);
        })).isEqualTo(RunOutcome.RAN);

        assertThat(bob.runOnce("job", NOON, ownership -> runs.add("again"))).isEqualTo(RunOutcome.ALREADY_STARTED);
        assertThat(bob.runOnce("job", NOON.plusSeconds(60), ownership -> runs.add("next"))).isEqualTo(RunOutcome.RAN);
        assertThat(ann.runOnce("job", NOON, ownership -> runs.add("late"))).isEqualTo(RunOutcome.OUTDATED);
        assertThat(runs).containsExactly("noon", "next");
    }

    @Test
    void aFailedRunIsNotRepeated() throws Exception {
        assertThatThrownBy(() -> ann.runOnce("job", NOON, ownership -> {
            throw new IOException("disk full");
        })).isInstanceOf(IOException.class);

        assertThat(bob.runOnce("job", NOON, runs::add)).isEqualTo(RunOutcome.ALREADY_STARTED);
    }

    @Test
    void exactlyOneRacerRunsEachTime() throws Exception {
        List<Instant> times = IntStream.range(0, 30).mapToObj(NOON::plusSeconds).toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(6)) {
            for (Instant scheduled : times) {
                List<Callable<RunOutcome>> calls = IntStream.range(0, 6).<Callable<RunOutcome>>mapToObj(
                        i -> () -> (i % 2 == 0 ? ann : bob).runOnce("job", scheduled, ownership -> runs.add(scheduled)))
                        .toList();
                for (Future<RunOutcome> call : threads.invokeAll(calls)) {
                    call.get();
                }
            }
        }
        assertThat(runs).containsExactlyElementsOf(times);
    }

    @Test
    void aProcessThatPausesBeforeRecordingTheTimeDoesNotRunItAfterAnother() throws Exception {
        Partition partition = new Partition();
        try (LeaseManager paused = open("eve", partition, ofSeconds(2));
                ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<RunOutcome> late = threads.submit(() -> paused.runOnce("job", NOON, ownership -> runs.add("eve")));
            partition.begun.get();
            await().atMost(ofSeconds(30))
                    .until(() -> bob.runOnce("job", NOON, ownership -> runs.add("bob")) == RunOutcome.RAN);
            partition.healed.complete(null);

            assertThatThrownBy(late::get).cause().isInstanceOfAny(OwnershipLostException.class,
                    LeaseStoreException.class);
            assertThat(runs).containsExactly("bob");
        }
    }

    @Test
    void aTimeThatHasRunIsSkippedWithoutTakingTheLease() throws Exception {
        ann.runOnce("job", NOON, runs::add);

        assertThat(bob.runOnce("job", NOON, runs::add)).isEqualTo(RunOutcome.ALREADY_STARTED);
        assertThat(store.read(JOB).toCompletableFuture().get().epoch()).isEqualTo(new Epoch(1));
    }

    @Test
    void aHolderThatIsNotRunningTheTaskIsWaitedFor() throws Exception {
        LeaseLock latecomer = ann.tryTake("job").orElseThrow();
        CompletableFuture<RunAttempt.Decision> decision = bob.runAttempt("job", NOON, OptionalInt.empty()).start();
        assertThat(decision).isNotDone();

        latecomer.close();

        assertThat(decision.get().outcome()).isEqualTo(RunOutcome.RAN);
    }

    @Test
    void lastRunReportsOutcomeAndOnlyAbandonedRunIsRepeated() throws Exception {
        assertThat(bob.lastRun("job")).isEmpty();
        assertThatThrownBy(() -> ann.runAtLeastOnce("job", NOON, ownership -> {
            runs.add(bob.lastRun("job").orElseThrow());
            throw new InterruptedException();
        })).isInstanceOf(InterruptedException.class);
        runs.add(bob.lastRun("job").orElseThrow());
        assertThat(bob.runOnce("job", NOON, runs::add)).isEqualTo(RunOutcome.ALREADY_STARTED);
        assertThatThrownBy(() -> bob.runAtLeastOnce("job", NOON, ownership -> {
            throw new IOException("disk full");
        })).isInstanceOf(IOException.class);
        runs.add(ann.lastRun("job").orElseThrow());
        assertThat(ann.runAtLeastOnce("job", NOON, runs::add)).isEqualTo(RunOutcome.ALREADY_STARTED);
        ann.runOnce("job", NOON.plusMillis(1), ownership -> {});
        runs.add(bob.lastRun("job").orElseThrow());

        assertThat(runs).containsExactly(new LastRun(NOON, new Epoch(1), LastRun.Status.RUNNING, "ann"),
                new LastRun(NOON, new Epoch(1), LastRun.Status.ABANDONED, null),
                new LastRun(NOON, new Epoch(2), LastRun.Status.FAILED, null),
                new LastRun(NOON.plusMillis(1), new Epoch(3), LastRun.Status.SUCCEEDED, null));
    }

    @Test
    void aTimeThatTheLastReleaseRecordedIsNotRepeated() throws Exception {
        store.advance(LeaseName.of("job/last-run"), new Epoch(NOON.toEpochMilli()));

        assertThat(ann.runAtLeastOnce("job", NOON, runs::add)).isEqualTo(RunOutcome.ALREADY_STARTED);
        assertThat(ann.lastRun("job")).map(LastRun::status).contains(LastRun.Status.UNKNOWN);
    }

    @Test
    void aPlainLockRemembersItsEpochsWhenTheStoreLosesThem() throws Exception {
        LeaseTable table = new LeaseTable();
        try (LeaseManager eve = open("eve", new InProcessLeaseStore(time, table), ofSeconds(2))) {
            eve.tryRun("job", ownership -> runs.add(ownership.epoch()));
            table.restore(new LeaseTable.Entry(JOB, Epoch.NONE, null, false, null, Duration.ZERO), time.nanos());

            eve.tryRun("job", ownership -> runs.add(ownership.epoch()));
        }
        assertThat(runs).containsExactly(new Epoch(1), new Epoch(2));
    }

    private LeaseManager open(String holder, LeaseStore over, Duration ttl) {
        return LeaseManager.over(over, time).as(holder).with(config -> config.ttl(ttl)).open();
    }

    /** Holds back all requests from the first advance on. */
    private final class Partition implements LeaseStore {
        final CompletableFuture<Void> begun = new CompletableFuture<>();
        final CompletableFuture<Void> healed = new CompletableFuture<>();

        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            if (batch.stream().anyMatch(LeaseRequest.Advance.class::isInstance)) {
                begun.complete(null);
            }
            return begun.isDone() ? healed.thenCompose(ignored -> store.submit(batch)) : store.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return store.changes(leases, listener);
        }

        @Override
        public void close() {}
    }
}
