package dev.highlander.ownership;

import dev.highlander.ownership.time.CoarseTime;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the leases that one process holds or competes for in one store. {@link Highlander} opens one with default settings.
 *
 * <pre>{@code
 * try (Ownerships ownerships = Ownerships.over(store, time).as("node-a").open()) {
 *     Ownership ownership = ownerships.take("tenant/default");
 *     ownership.runWithin(Duration.ofSeconds(1), () -> database.write(value, ownership.epoch()));
 *     ownerships.runWhileOwner("reports/nightly", report -> writeReports(report));
 *     System.out.println(ownerships.leaseInfo("tenant/other"));
 * }
 * }</pre>
 *
 * <p>Each lease has its own {@link Elector}, with that class's guarantees. They share a connection, on which requests are batched
 * ({@link BatchingLeaseStore}), and a timer. {@link #close} releases all leases. Thread-safe. The blocking methods suit virtual threads, and
 * an interrupt only ends the wait.
 */
public final class Ownerships implements AutoCloseable {
    private static final Duration GRAIN = Duration.ofMillis(5);
    private static final OwnershipListener QUIET = new OwnershipListener() {
        @Override
        public void gained(Ownership ownership) {}

        @Override
        public void lost(Ownership ownership, Loss loss) {}
    };

    private final Builder settings;
    private final BatchingLeaseStore store;
    private final Surroundings around;
    private final EpochCache epochs = new EpochCache();
    private final ScheduledRunner runner;

    /** Held while a candidate is started, so that there is one for each lease. */
    private final ReentrantLock starting = new ReentrantLock();
    private final ConcurrentMap<LeaseName, Candidacy> candidacies = new ConcurrentHashMap<>();
    /** Attempts that have not ended. They are no candidacies: a lease may have any number, which the store keeps apart. */
    private final Set<Candidacy> attempts = ConcurrentHashMap.newKeySet();
    /** Guarded by {@link #starting}. */
    private long begun;
    /** Written under {@link #starting}. */
    private volatile boolean closed;

    private Ownerships(Builder settings) {
        this.settings = settings;
        this.store = new BatchingLeaseStore(settings.store, settings.time, settings.limits);
        this.around = settings.surroundings.apply(
                Surroundings.of(store, new CoarseTime(settings.time, GRAIN)).withFence(settings.fence));
        this.runner = new ScheduledRunner(around.log());
    }

    /**
     * A builder for the leases in a store.
     *
     * @param store where the leases are; closed with the ownerships
     * @param time the exact clock, such as {@link SystemTime}; outlives the ownerships
     */
    public static Builder over(LeaseStore store, TimeSource time) {
        return new Builder(store, time);
    }

    /**
     * Becomes a candidate for a lease and waits until this process is its owner. A second call returns the same ownership, or waits for the next
     * one if that has ended. The process stays a candidate until {@link #leave} or {@link #close}.
     *
     * @param lease the name of the lease
     * @throws InterruptedException if interrupted; the process stays a candidate
     * @throws IllegalStateException if this is closed, also meanwhile
     */
    public Ownership take(String lease) throws InterruptedException {
        return candidate(lease).await();
    }

    /**
     * Like {@link #take(String)}, with a timeout.
     *
     * @param lease the name of the lease
     * @param longest how long to wait, by the machine's clock
     * @return the ownership, or nothing if the time has passed; the process stays a candidate
     * @throws InterruptedException if interrupted; the process stays a candidate
     * @throws IllegalStateException if this is closed, also meanwhile
     */
    public Optional<Ownership> take(String lease, Duration longest) throws InterruptedException {
        return candidate(lease).await(longest);
    }

    /**
     * Takes a lease if it is free now. Unlike {@link #take}, this leaves no candidacy behind. Not reentrant: a lease that this process
     * holds is not free.
     *
     * @param lease the name of the lease
     * @return the lock, to be closed; nothing if the lease is held
     * @throws InterruptedException if interrupted; the attempt is given up
     * @throws LeaseStoreException if the store or the fence doesn't answer within the lease's time to live, or the store has
     *             lost an epoch that this process has seen; the call then waits one time to live and repairs the store
     * @throws IllegalStateException if this is closed
     */
    public Optional<LeaseLock> tryTake(String lease) throws InterruptedException {
        LeaseLock lock = attempt(LeaseName.of(lease));
        return lock.await() ? Optional.of(lock) : Optional.empty();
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
     * Runs a task at most once for a scheduled time, however many processes call this and however late, and never beside another run.
     *
     * <p>A run that fails, or whose process dies, is not repeated. The call returns at once if the time has been started or an earlier run
     * is in progress. It waits, for about one time to live at most, while the lease is held by a process that is not running the task or
     * has stopped renewing.
     *
     * @param lease the name of the lease, at most 244 characters
     * @param scheduled the time that the run was planned for, the same in all processes; not the current time
     * @param task runs on this thread; interrupted if the ownership ends before it does
     * @throws E if the task throws it
     * @throws LeaseStoreException if the store doesn't answer; the task was not run
     * @throws OwnershipLostException if the lease was lost just before the start; the task was not run
     */
    public <E extends Exception> RunOutcome runOnce(String lease, Instant scheduled, ExclusiveTask<E> task)
            throws E, InterruptedException {
        return runner.run(runAttempt(lease, scheduled, false), task);
    }

    /**
     * Like {@link #runOnce}, but runs the task again, under a higher epoch, if the run for this time was
     * {@linkplain LastRun.Status#ABANDONED abandoned}. A task that throws is not repeated. Somebody has to call again, and before any call for
     * a later time: {@link #lastRun} tells which time is open.
     */
    public <E extends Exception> RunOutcome runAtLeastOnce(String lease, Instant scheduled, ExclusiveTask<E> task)
            throws E, InterruptedException {
        return runner.run(runAttempt(lease, scheduled, true), task);
    }

    /**
     * The latest run that any process has started under a lease with {@link #runOnce} or {@link #runAtLeastOnce}.
     *
     * @throws LeaseStoreException if the store doesn't answer
     */
    public Optional<LastRun> lastRun(String lease) throws InterruptedException {
        RunRecord.Names names = RunRecord.Names.of(lease);
        RunRecord record = RunRecord.of(answer(names.lease(), "read its last run", store.submit(names.read())));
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
     * @return the elector, for its status; closed with this
     * @throws IllegalStateException if this process is a candidate for the lease already, or this is closed
     */
    public Elector campaign(String lease, OwnershipListener listener) {
        return start(LeaseName.of(lease), listener);
    }

    /**
     * The former name.
     *
     * @deprecated use {@link #campaign}
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester")
    public Elector announce(String lease, OwnershipListener listener) {
        return campaign(lease, listener);
    }

    /**
     * Runs a task on a thread of its own whenever this process is the owner of a lease: {@link Elector#runWhileOwner}.
     *
     * @param lease the name of the lease
     * @param task what exactly one process does at a time; when it returns, this process leaves the lease to others
     * @return the elector, for its status; closed with this
     * @throws IllegalStateException if this process is a candidate for the lease already, or this is closed
     */
    public Elector runWhileOwner(String lease, OwnedTask task) {
        TaskRunner listener = new TaskRunner(task, around.log());
        Elector elector = start(LeaseName.of(lease), listener);
        listener.attach(elector);
        return elector;
    }

    /** What this process holds of a lease now, if anything. */
    public Optional<Ownership> ownership(String lease) {
        Candidacy candidacy = candidacies.get(LeaseName.of(lease));
        return candidacy == null ? Optional.empty() : candidacy.elector.ownership();
    }

    /**
     * Asks the store who holds a lease, whether this process is a candidate for it or not.
     *
     * @param lease the name of the lease
     * @return who holds it, or nothing if nobody does
     * @throws InterruptedException if interrupted
     * @throws LeaseStoreException if the store doesn't answer
     */
    public Optional<LeaseInfo> leaseInfo(String lease) throws InterruptedException {
        LeaseName name = LeaseName.of(lease);
        Lease found = answer(name, "asked for its holder", store.read(name));
        HolderId holder = found.holder();
        return holder == null
                ? Optional.empty()
                : Optional.of(new LeaseInfo(name, holder, found.epoch(), found.remaining(), isHere(name, holder)));
    }

    /**
     * The former name.
     *
     * @deprecated use {@link #leaseInfo}
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester")
    public Optional<Holding> holder(String lease) throws InterruptedException {
        return leaseInfo(lease)
                .map(info -> new Holding(info.lease(), info.holder(), info.epoch(), info.remaining(), info.local()));
    }

    /**
     * Hands a lease over to whoever comes first; this process stays a candidate. Without effect if it does not own it.
     *
     * @param lease the name of the lease
     * @return completes when the lease is released, or was lost on the way
     */
    public CompletionStage<Void> handOver(String lease) {
        Candidacy candidacy = candidacies.get(LeaseName.of(lease));
        return candidacy == null ? CompletableFuture.completedFuture(null) : candidacy.elector.handOver();
    }

    /**
     * Hands a lease over, with the first chance for one holder; this process stays a candidate. Without effect if it does not own it.
     *
     * @param lease the name of the lease
     * @param successor the configured name of the holder that is to be next
     * @return completes when the lease is released, or was lost on the way
     */
    public CompletionStage<Void> handOver(String lease, String successor) {
        Candidacy candidacy = candidacies.get(LeaseName.of(lease));
        return candidacy == null ? CompletableFuture.completedFuture(null) : candidacy.elector.handOver(successor);
    }

    /**
     * Releases a lease, and stops competing for it.
     *
     * @param lease the name of the lease
     * @return completes when everything has ended
     */
    public CompletionStage<Void> leave(String lease) {
        Candidacy candidacy = candidacies.get(LeaseName.of(lease));
        return candidacy == null ? CompletableFuture.completedFuture(null) : candidacy.stop();
    }

    /** The status of every lease that this process is a candidate for, by name. */
    public NavigableMap<LeaseName, ElectorStatus> status() {
        NavigableMap<LeaseName, ElectorStatus> all = new TreeMap<>();
        candidacies.forEach((lease, candidacy) -> all.put(lease, candidacy.elector.status()));
        // A stopped one leaves the map a moment after its stop has completed.
        all.values().removeIf(status -> status.state() == ElectorState.STOPPED);
        return Collections.unmodifiableNavigableMap(all);
    }

    /** Counts of the requests and batches sent so far. */
    public BatchCounts counts() {
        return store.counts();
    }

    /**
     * Releases all leases, and then closes the store. It waits for listeners, running actions and releases as {@link Elector#close} does.
     * After an interrupt it returns at once, and the store is closed in the background. Idempotent. Do not call it from a listener, which
     * it would wait for.
     */
    @Override
    public void close() {
        List<Candidacy> all;
        starting.lock();
        try {
            closed = true;
            all = new ArrayList<>(candidacies.values());
            all.addAll(attempts);
        } finally {
            starting.unlock();
        }
        runner.close();
        all.sort((one, other) -> Long.compare(other.number, one.number));
        CompletionStage<Void> stopped = CompletableFuture
                .allOf(all.stream().map(Candidacy::stop).map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture[]::new));
        Duration longest = all.stream().map(candidacy -> candidacy.elector.closingTime()).max(Duration::compareTo)
                .orElse(Duration.ZERO);
        try {
            stopped.toCompletableFuture().get(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            stopped.whenComplete((ignored, ignoredFailure) -> store.close());
            return;
        } catch (TimeoutException | ExecutionException e) {
            around.log().warn("event=close-unfinished after={} candidates={}", longest, candidacies.keySet(), e);
        }
        store.close();
    }

    RunAttempt runAttempt(String lease, Instant scheduled, boolean repeatAbandoned) {
        LeaseName name = LeaseName.of(lease);
        requireOpen(name);
        return new RunAttempt(scheduled, repeatAbandoned, settings.config(name), around, epochs, () -> attempt(name));
    }

    private <T> T answer(LeaseName lease, String attempted, CompletionStage<T> request)
            throws InterruptedException {
        Duration longest = settings.config(lease).ttl();
        try {
            return request.toCompletableFuture().get(longest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new LeaseStoreException("lease " + lease + ": " + attempted + ": " + message(e.getCause()), e);
        } catch (TimeoutException e) {
            throw new LeaseStoreException("lease " + lease + ": " + attempted + ", no answer within " + longest, e);
        }
    }

    private LeaseLock attempt(LeaseName lease) {
        starting.lock();
        try {
            requireOpen(lease);
            LeaseLock lock = new LeaseLock(settings.config(lease), around, epochs);
            Candidacy attempt = new Candidacy(++begun, lock.elector(), null);
            attempts.add(attempt);
            lock.elector().stopped().whenComplete((ignored, failure) -> attempts.remove(attempt));
            return lock;
        } finally {
            starting.unlock();
        }
    }

    private void requireOpen(LeaseName lease) {
        if (closed) {
            throw new IllegalStateException("lease " + lease + ": the ownerships are closed");
        }
    }

    /** The elector of a lease, started if there is none. */
    private Elector candidate(String lease) {
        LeaseName name = LeaseName.of(lease);
        Candidacy present = present(name);
        if (present != null) {
            return present.elector;
        }
        starting.lock();
        try {
            present = present(name);
            return present == null ? start(name, QUIET) : present.elector;
        } finally {
            starting.unlock();
        }
    }

    private Elector start(LeaseName lease, OwnershipListener listener) {
        starting.lock();
        try {
            requireOpen(lease);
            if (present(lease) != null) {
                throw new IllegalStateException("lease " + lease
                        + ": this process is a candidate already, expected one that it has left");
            }
            Candidacy candidacy = begin(lease, listener);
            candidacies.put(lease, candidacy);
            candidacy.elector.stopped().whenComplete((ignored, ignoredFailure) -> {
                candidacies.remove(lease, candidacy);
                candidacy.hide();
            });
            return candidacy.elector;
        } finally {
            starting.unlock();
        }
    }

    /** One that has ended, by itself or by being left, counts no more: the lease may be taken anew. */
    private @Nullable Candidacy present(LeaseName lease) {
        Candidacy candidacy = candidacies.get(lease);
        return candidacy == null || candidacy.elector.hasStopped() ? null : candidacy;
    }

    private Candidacy begin(LeaseName lease, OwnershipListener listener) {
        ElectorConfig config = settings.config(lease);
        Preference preference = settings.preference;
        long number = ++begun;
        if (preference == null) {
            return new Candidacy(number, Elector.start(config, around, listener), null);
        }
        LeaseName presence = preference.presenceOf(lease);
        if (preference.holder().equals(config.holder())) {
            Elector elector = Elector.start(config, around, listener);
            return new Candidacy(number, elector,
                    Elector.start(config.on(presence), around.withFence(Fence.none()), QUIET));
        }
        PreferenceWatch watch = new PreferenceWatch(listener, presence, preference, config.renewal(), around);
        Elector elector = Elector.start(config, around, watch);
        watch.attach(elector);
        return new Candidacy(number, elector, null);
    }

    private boolean isHere(LeaseName lease, HolderId holder) {
        return Stream.concat(Stream.ofNullable(candidacies.get(lease)), attempts.stream())
                .flatMap(each -> each.elector.ownership().stream()).anyMatch(held -> held.holder().equals(holder));
    }

    private static String message(@Nullable Throwable failure) {
        return failure == null || failure.getMessage() == null ? String.valueOf(failure) : failure.getMessage();
    }

    /**
     * A lease that this process is a candidate for.
     *
     * @param number in the order of their taking
     * @param presence shows that the preferred holder is there; null if this is not the preferred one
     */
    private record Candidacy(long number, Elector elector, @Nullable Elector presence) {
        /** The presence goes first: nobody shall hand over to who is leaving. */
        CompletionStage<Void> stop() {
            return hide().thenCombine(elector.stop(), (ignored, unused) -> null);
        }

        CompletionStage<Void> hide() {
            return presence == null ? CompletableFuture.completedFuture(null) : presence.stop();
        }
    }

    /** The settings of an {@link Ownerships}. */
    public static final class Builder {
        private final LeaseStore store;
        private final TimeSource time;
        private String holder = "";
        private Fence fence = Fence.none();
        private BatchLimits limits = BatchLimits.defaults();
        private @Nullable Preference preference;
        private UnaryOperator<ElectorConfig.Builder> configuration = config -> config;
        private UnaryOperator<Surroundings> surroundings = around -> around;

        private Builder(LeaseStore store, TimeSource time) {
            this.store = store;
            this.time = time;
        }

        /** The name of this process among the holders: the host's or pod's name, for example. Required. */
        public Builder as(String name) {
            holder = name;
            return this;
        }

        /** The fence that each new holder raises before it acts; none by default. */
        public Builder fencedBy(Fence target) {
            fence = target;
            return this;
        }

        /** The times and the priority of every elector. */
        public Builder with(UnaryOperator<ElectorConfig.Builder> change) {
            configuration = change;
            return this;
        }

        /** The holder that is to have every lease whenever it is there. */
        public Builder preferring(String preferred, Duration stay) {
            preference = new Preference(preferred, stay);
            return this;
        }

        /** How requests to the store are batched. */
        public Builder batched(BatchLimits how) {
            limits = how;
            return this;
        }

        /** What else an elector needs from the world: chance, the executor of listeners, the log. Store and time stay as they are. */
        Builder within(UnaryOperator<Surroundings> change) {
            surroundings = change;
            return this;
        }

        /**
         * Checks the settings and creates the {@link Ownerships}.
         *
         * @throws IllegalArgumentException naming the field, its value and what was expected
         */
        public Ownerships open() {
            config(LeaseName.of("check"));
            return new Ownerships(this);
        }

        private ElectorConfig config(LeaseName lease) {
            return configuration.apply(ElectorConfig.builder(lease.value(), holder)).build();
        }
    }
}
