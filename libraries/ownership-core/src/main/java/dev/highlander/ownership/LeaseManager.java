package dev.highlander.ownership;

import dev.highlander.ownership.time.CoarseTime;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Manages the leases that one process holds or competes for in one store. {@link Highlander} opens one with default
 * settings.
 *
 * <pre>{@code
 * try (LeaseManager leases = LeaseManager.over(store, time).as("node-a").open()) {
 *     Ownership ownership = leases.take("tenant/default");
 *     ownership.runWithin(Duration.ofSeconds(1), () -> database.write(value, ownership.epoch()));
 *     leases.runWhileOwner("reports/nightly", report -> writeReports(report));
 *     System.out.println(leases.leaseInfo("tenant/other"));
 * }
 * }</pre>
 *
 * <p>Each lease has its own {@link Elector}, with that class's guarantees. They share a connection, on which requests
 * are batched ({@link BatchingLeaseStore}), and a timer. {@link #close} releases all leases. Thread-safe. The blocking
 * methods suit virtual threads, and an interrupt only ends the wait.
 */
public final class LeaseManager implements AutoCloseable {
    private static final Duration GRAIN = Duration.ofMillis(5);
    private static final int DEFAULT_MAX_CRASHES = 3;

    private final Builder settings;
    private final BatchingLeaseStore store;
    private final ElectorContext context;
    private final EpochCache epochs = new EpochCache();
    private final LockNameWatch lockNames = new LockNameWatch();
    private final ScheduledRunner runner;
    private final Electors electors;
    private final CountDownLatch closed = new CountDownLatch(1);

    private LeaseManager(Builder settings) {
        settings.config(LeaseName.of("check"));
        this.settings = settings;
        this.store = new BatchingLeaseStore(settings.store, settings.time, settings.limits);
        this.context = settings.context.apply(
                ElectorContext.of(store, new CoarseTime(settings.time, GRAIN)).withFence(settings.fence));
        this.runner = new ScheduledRunner(context.log());
        this.electors = new Electors(settings::config, settings.preference, context, epochs);
    }

    /**
     * Returns a builder for the leases in a store.
     *
     * @param store the lease store, which is closed with the manager
     * @param time a precise clock, such as {@link SystemTime}; it must outlive the manager
     */
    public static Builder over(LeaseStore store, TimeSource time) {
        return new Builder(store, time);
    }

    /**
     * Becomes a candidate for a lease and waits until this process is its owner. A second call returns the same
     * ownership, or waits for the next one if that has ended. The process stays a candidate until {@link #leave} or
     * {@link #close}.
     *
     * @param lease the name of the lease
     * @throws InterruptedException if interrupted; the process stays a candidate
     * @throws IllegalStateException if this manager is closed before or during the call
     */
    public Ownership take(String lease) throws InterruptedException {
        return electors.getOrStart(LeaseName.of(lease)).await();
    }

    /**
     * Like {@link #take(String)}, with a timeout.
     *
     * @param lease the name of the lease
     * @param timeout how long to wait, by the machine's clock
     * @return the ownership, or empty after the timeout; the process stays a candidate
     * @throws InterruptedException if interrupted; the process stays a candidate
     * @throws IllegalStateException if this manager is closed before or during the call
     */
    public Optional<Ownership> take(String lease, Duration timeout) throws InterruptedException {
        return electors.getOrStart(LeaseName.of(lease)).await(timeout);
    }

    /**
     * Takes a lease if it is free now. Unlike {@link #take}, it makes one attempt, and the process does not stay a
     * candidate. Not reentrant: a lease that this process holds is not free. If the store's server has just
     * {@linkplain Highlander.Builder#restartWait started without its data}, the call first waits for up to one TTL,
     * because otherwise every process would skip its work. If the store has lost an epoch that this process or the fence
     * has seen, the call waits one TTL, repairs the store and tries again.
     *
     * @param lease the name of the lease
     * @return the lock, to be closed; empty if the lease is held
     * @throws InterruptedException if interrupted; the attempt is given up
     * @throws LeaseStoreException if the store or the fence does not respond within the lease's TTL, or the store
     *     loses its epochs again after that repair
     * @throws IllegalStateException if this is closed
     */
    public Optional<LeaseLock> tryTake(String lease) throws InterruptedException {
        LeaseName name = LeaseName.of(lease);
        lockNames.note(name);
        boolean repaired = false;
        while (true) {
            LeaseLock lock = electors.attempt(name);
            lock.await();
            if (lock.foundDataLoss() && !repaired) {
                // The elector has waited out any holder that the store forgot, and has raised the epoch.
                repaired = true;
                continue;
            }
            if (lock.wasGranted()) {
                return Optional.of(lock);
            }
            Duration wait = lock.remainingRestartWait();
            if (wait.isZero()) {
                return Optional.empty();
            }
            if (closed.await(wait.toNanos(), TimeUnit.NANOSECONDS)) {
                electors.requireOpen(name);
            }
        }
    }

    /**
     * Runs a task on this thread if a lease is free now, and releases the lease afterwards; see {@link #tryTake}.
     *
     * @param lease the name of the lease
     * @param task interrupted if the ownership ends before it does
     * @return whether it was run
     * @throws E if the task throws it
     */
    public <E extends Exception> boolean tryRun(String lease, ExclusiveTask<E> task) throws E, InterruptedException {
        Optional<LeaseLock> taken = tryTake(lease);
        if (taken.isEmpty()) {
            return false;
        }
        try (LeaseLock lock = taken.get()) {
            lock.run(task);
            return true;
        }
    }

    /**
     * Runs a task at most once for a scheduled time, no matter how many processes call this method or how late. Runs
     * under the same lease never overlap.
     *
     * <p>A run that fails, or whose process dies, is not repeated. The call returns at once if the time has been
     * started or an earlier run is in progress. It waits, for about one TTL at most, while the lease is held by a
     * process that is not running the task or has stopped renewing.
     *
     * @param lease the name of the lease, at most 244 characters
     * @param scheduled the time that the run was planned for, the same in all processes; not the current time
     * @param task runs on this thread; interrupted if the ownership ends before it does
     * @throws E if the task throws it
     * @throws LeaseStoreException if the store does not respond; the task was not run
     * @throws OwnershipLostException if the lease was lost just before the start; the task was not run
     */
    public <E extends Exception> RunOutcome runOnce(String lease, Instant scheduled, ExclusiveTask<E> task)
            throws E, InterruptedException {
        return runner.run(runAttempt(lease, scheduled, OptionalInt.empty()), task);
    }

    /**
     * Like {@link #runOnce}, but runs the task again, under a higher epoch, if the run for this time was
     * {@linkplain LastRun.Status#ABANDONED abandoned}. A task that throws is not repeated, unless it lost its
     * connection to a SQL database.
     *
     * <p>The repeat is not automatic. Some process must call this method again for the same time, before any call for a
     * later time. {@link #lastRun} tells which time was abandoned. After three crashes, the time is
     * {@linkplain RunOutcome#GAVE_UP given up}.
     */
    public <E extends Exception> RunOutcome runAtLeastOnce(String lease, Instant scheduled, ExclusiveTask<E> task)
            throws E, InterruptedException {
        return runAtLeastOnce(lease, scheduled, DEFAULT_MAX_CRASHES, task);
    }

    /**
     * Like {@link #runAtLeastOnce(String, Instant, ExclusiveTask)}, with a limit of your own.
     *
     * @param maxCrashes how many runs for one scheduled time may crash, from 1 to 127. A run counts as crashed if its
     *     process dies, it loses contact with the store, it exceeds a JDBC socket timeout, or it
     *     {@linkplain Ownership#resign resigns}. Interrupts and broken connections count only from their fourth
     *     occurrence in one process
     */
    public <E extends Exception> RunOutcome runAtLeastOnce(String lease, Instant scheduled, int maxCrashes,
            ExclusiveTask<E> task) throws E, InterruptedException {
        if (maxCrashes < 1 || maxCrashes > RunRepeats.MOST) {
            throw new IllegalArgumentException("maxCrashes: " + maxCrashes + ", expected 1 to " + RunRepeats.MOST);
        }
        return runner.run(runAttempt(lease, scheduled, OptionalInt.of(maxCrashes)), task);
    }

    /**
     * Returns the latest run that any process has started under a lease with {@link #runOnce} or
     * {@link #runAtLeastOnce}.
     *
     * @throws LeaseStoreException if the store does not respond
     */
    public Optional<LastRun> lastRun(String lease) throws InterruptedException {
        RunRecord.Names names = RunRecord.Names.of(lease);
        RunRecord record = RunRecord.of(await(names.lease(), "read its last run", store.submit(names.read())));
        record.addTo(epochs, names);
        // The cache is ahead of a store that has lost data.
        RunRecord highest = RunRecord.cached(names, epochs);
        return new RunRecord(highest.started(), highest.runEpoch(), highest.ended(), record.lease()).lastRun();
    }

    /**
     * Becomes a candidate for a lease, and notifies a listener of each gain and loss.
     *
     * @param lease the name of the lease
     * @param listener told of every gain and loss
     * @return the elector, for its status; it is closed with this manager
     * @throws IllegalStateException if this process is a candidate for the lease already, or this is closed
     */
    public Elector campaign(String lease, OwnershipListener listener) {
        return electors.start(LeaseName.of(lease), listener);
    }

    /**
     * Runs a task on a thread of its own whenever this process is the owner of a lease: {@link Elector#runWhileOwner}.
     *
     * @param lease the name of the lease
     * @param task run by one process at a time; when it returns while it holds the lease, this process leaves the lease
     *     to others
     * @return the elector, for its status; it is closed with this manager
     * @throws IllegalStateException if this process is a candidate for the lease already, or this is closed
     */
    public Elector runWhileOwner(String lease, OwnedTask task) {
        TaskRunner listener = new TaskRunner(task, context.log());
        Elector elector = electors.start(LeaseName.of(lease), listener);
        listener.attach(elector);
        return elector;
    }

    /** Returns this process's ownership of a lease, if it is the holder now. */
    public Optional<Ownership> ownership(String lease) {
        return electors.get(LeaseName.of(lease)).flatMap(Elector::ownership);
    }

    /**
     * Asks the store who holds a lease, whether this process is a candidate for it or not.
     *
     * @param lease the name of the lease
     * @return who holds it, or empty if nobody does
     * @throws InterruptedException if interrupted
     * @throws LeaseStoreException if the store does not respond
     */
    public Optional<LeaseInfo> leaseInfo(String lease) throws InterruptedException {
        LeaseName name = LeaseName.of(lease);
        Lease found = await(name, "asked for its holder", store.read(name));
        HolderId holder = found.holder();
        return holder == null
                ? Optional.empty()
                : Optional.of(
                        new LeaseInfo(name, holder, found.epoch(), found.remaining(), electors.isLocal(name, holder)));
    }

    /**
     * Releases a lease to any other candidate, and stays a candidate. Does nothing if this process is not the holder.
     *
     * @param lease the name of the lease
     * @return completes when the lease is released or lost
     */
    public CompletionStage<Void> handOver(String lease) {
        return electors.get(LeaseName.of(lease)).map(Elector::handOver)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /**
     * Releases a lease, reserves it briefly for one successor, and stays a candidate. Does nothing if this process is
     * not the holder.
     *
     * @param lease the name of the lease
     * @param successor the successor's holder name
     * @return completes when the lease is released or lost
     */
    public CompletionStage<Void> handOver(String lease, String successor) {
        return electors.get(LeaseName.of(lease)).map(elector -> elector.handOver(successor))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /**
     * Releases a lease, and stops competing for it.
     *
     * @param lease the name of the lease
     * @return completes when everything has ended
     */
    public CompletionStage<Void> leave(String lease) {
        return electors.stop(LeaseName.of(lease));
    }

    /** Returns the status of every lease that this process is a candidate for, by name. */
    public NavigableMap<LeaseName, ElectorStatus> status() {
        return electors.status();
    }

    /** Returns the numbers of requests and batches sent so far. */
    public BatchCounts counts() {
        return store.counts();
    }

    /**
     * Releases all leases, and then closes the store. It waits for listeners, running actions and releases as
     * {@link Elector#close} does. After an interrupt it returns at once, and the store is closed in the background.
     * Idempotent. Do not call it from a listener, which it would wait for.
     */
    @Override
    public void close() {
        Duration longest = electors.close();
        closed.countDown();
        runner.close();
        CompletionStage<Void> stopped = electors.stopAll();
        try {
            stopped.toCompletableFuture().get(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            stopped.whenComplete((ignored, ignoredFailure) -> store.close());
            return;
        } catch (TimeoutException | ExecutionException e) {
            context.log().warn("event=close-unfinished after={} candidates={}", longest, electors.status().keySet(), e);
        }
        store.close();
    }

    RunAttempt runAttempt(String lease, Instant scheduled, OptionalInt maxCrashes) {
        LeaseName name = LeaseName.of(lease);
        electors.requireOpen(name);
        return new RunAttempt(scheduled, maxCrashes, settings.config(name), context, epochs,
                () -> electors.attempt(name));
    }

    private <T> T await(LeaseName lease, String attempted, CompletionStage<T> request)
            throws InterruptedException {
        Duration longest = settings.config(lease).ttl();
        try {
            return request.toCompletableFuture().get(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new LeaseStoreException("lease " + lease + ": " + attempted + ": " + message(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new LeaseStoreException("lease " + lease + ": " + attempted + ", no response within " + longest, e);
        }
    }

    private static String message(@Nullable Throwable failure) {
        return failure == null || failure.getMessage() == null ? String.valueOf(failure) : failure.getMessage();
    }

    /** The settings of a {@link LeaseManager}. */
    public static final class Builder {
        private final LeaseStore store;
        private final TimeSource time;
        private String holder = "";
        private Fence fence = Fence.none();
        private BatchLimits limits = BatchLimits.defaults();
        private @Nullable Preference preference;
        private UnaryOperator<ElectorConfig.Builder> configuration = config -> config;
        private UnaryOperator<ElectorContext> context = UnaryOperator.identity();

        Builder(LeaseStore store, TimeSource time) {
            this.store = store;
            this.time = time;
        }

        /** Sets the name of this process among the holders: the host's or pod's name, for example. Required. */
        public Builder as(String name) {
            holder = name;
            return this;
        }

        /** Sets the fence that each new holder raises before it acts; none by default. */
        public Builder fencedBy(Fence target) {
            fence = target;
            return this;
        }

        /** Changes every elector's TTL, renewal interval or priority. */
        public Builder with(UnaryOperator<ElectorConfig.Builder> change) {
            configuration = change;
            return this;
        }

        /** Hands every lease over to a preferred holder once that has been a candidate for {@code stay}. */
        public Builder preferring(String preferred, Duration stay) {
            preference = new Preference(preferred, stay);
            return this;
        }

        /** Sets how requests to the store are batched. */
        public Builder batched(BatchLimits how) {
            limits = how;
            return this;
        }

        /** Changes the electors' random generator, listener executor or log. */
        Builder within(UnaryOperator<ElectorContext> change) {
            context = change;
            return this;
        }

        /**
         * Checks the settings and creates the {@link LeaseManager}.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message gives the field, its value and what was
         *     expected
         */
        public LeaseManager open() {
            return new LeaseManager(this);
        }

        private ElectorConfig config(LeaseName lease) {
            return configuration.apply(ElectorConfig.builder(lease.value(), holder)).build();
        }
    }
}
