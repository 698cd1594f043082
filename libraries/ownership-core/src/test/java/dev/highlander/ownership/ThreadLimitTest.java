package dev.highlander.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.internal.LeaseQueue;
import dev.highlander.ownership.time.SystemTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** A process that can start no thread for a while. */
class ThreadLimitTest {
    private final Electorate world = new Electorate();
    private final AtomicBoolean exhausted = new AtomicBoolean();
    private final Executor threads = task -> {
        if (exhausted.get()) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        task.run();
    };

    @Test
    void ownerHandsOverWhenListenerThreadCannotStartAndRejoinsLater() {
        exhausted.set(true);
        Electorate.Candidate ann = candidate("ann", threads);
        world.time.pass(Duration.ofSeconds(1));
        Electorate.Candidate bob = candidate("bob", Runnable::run);
        world.time.pass(Duration.ofSeconds(30));
        assertThat(bob.elector.isOwner()).isTrue();

        exhausted.set(false);
        bob.elector.stop();
        world.time.pass(Duration.ofSeconds(30));
        assertThat(ann.ownership().isHeld()).isTrue();
    }

    @Test
    void aLossInterruptsTheTaskWithoutANewThread() throws Exception {
        Executor limited = task -> threads.execute(() -> ElectorContext.LISTENER_THREADS.execute(task));
        try (SystemTime time = new SystemTime("test-timer");
                LeaseManager leases = LeaseManager.over(new InProcessLeaseStore(time), time).as("ann")
                        .within(context -> context.withListenerExecutor(limited)).open()) {
            assertThat(leases.tryRun("job", ownership -> {
                exhausted.set(true);
                ownership.markFenced(ownership.epoch().next());
                while (!Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                }
                exhausted.set(false);
            })).isTrue();
        }
    }

    @Test
    void aDatabasesQueueFailsItsCallsAndThenGoesOn() throws Exception {
        LeaseName lease = LeaseName.of("test");
        List<LeaseAnswer> responses = List.of(new LeaseAnswer.State(Lease.untouched(lease)));
        List<LeaseRequest> read = List.of(new LeaseRequest.Read(lease));
        LeaseQueue.Caller database = steps -> responses;
        LeaseQueue queue = new LeaseQueue("test", world.time, 10, List.of(database));
        InheritableThreadLocal<String> noThreads = new InheritableThreadLocal<>() {
            @Override
            protected String childValue(String parent) {
                throw new OutOfMemoryError("unable to create native thread");
            }
        };
        noThreads.set("");
        try {
            assertThatThrownBy(queue.submit(read, 0).toCompletableFuture()::join)
                    .hasCauseInstanceOf(LeaseStoreException.class);
        } finally {
            noThreads.remove();
        }

        assertThat(queue.submit(read, 0).toCompletableFuture().get(60, TimeUnit.SECONDS)).isEqualTo(responses);
        queue.close();
    }

    private Electorate.Candidate candidate(String name, Executor listeners) {
        return world.new Candidate(name, config -> config, context -> context.withListenerExecutor(listeners));
    }
}
