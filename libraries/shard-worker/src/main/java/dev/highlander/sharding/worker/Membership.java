package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.DeadLetter;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess.State;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.ShardStore;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker's side of the shard protocol ({@code docs/internals/shard-protocol.md}): reads the ShardInstance's spec,
 * updates the {@link Tenure}, and writes heartbeats to the status. It starts no threads and does I/O only through a
 * {@link ShardStore}. The caller invokes {@link #turn} again after the delay that it returns, or sooner.
 *
 * <p>Any thread may pass in watch events. Everything else must be called from one thread.
 */
public final class Membership {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);
    private static final int REPORTS_PER_LEASE = 3;
    private static final Duration WORK_ENDING = Duration.ofMillis(50);
    private static final Duration PREPARING = Duration.ofMillis(10);

    private final ShardStore store;
    private final ShardInstance joining;
    private final Supplier<String> tokens;
    private final Duration lease;
    private final Tenure tenure;
    private final Following following;
    private final TimeSource time;
    private final InstantSource clock;
    private final String podUid;
    private final String zone;

    /** Guarded by this. */
    private @Nullable ShardInstance newest;
    private volatile boolean stopping;

    // Used only by the thread that calls {@link #turn}.
    private String uid = "";
    /** The spec that the tenure saw last. */
    private @Nullable ShardInstanceSpec seen;
    private long waitingSince;
    private long joinedAt;
    private boolean warnedOfWait;
    private long reported;
    private Releases releases = new Releases();
    /** What the last accepted report said. The status cannot tell, because an older CRD drops a partial release. */
    private Releases.Progress reportedProgress = new Releases.Progress(0, null);
    private final RetryRequests retries = new RetryRequests();
    /** Whether figures were counted that no accepted report has carried yet. */
    private boolean unreported;
    /** Whether a retry has changed the figures since they were counted. */
    private boolean retried;
    private boolean finished;
    private TimeSource.Cancellable expiry = () -> {};
    private Figures counted = Figures.NONE;
    private long countedAt;

    /** The statistics that a worker reports in its heartbeat. */
    public record Figures(double load, int capacity, int queued, int keys, List<String> sample, long processed,
            long failed,
            List<DeadLetter> deadLetters, int deadLetterCount, Optional<WaitingObject> oldestWaiting,
            Optional<String> readError) {
        static final Figures NONE = new Figures(0, 0, 0, 0, List.of(), 0, 0, List.of());

        /**
         * Creates the figures of a worker that lists all its dead letters, and tracks neither waiting objects nor read
         * errors.
         */
        public Figures(double load, int capacity, int queued, int keys, List<String> sample, long processed,
                long failed, List<DeadLetter> deadLetters) {
            this(load, capacity, queued, keys, sample, processed, failed, deadLetters, deadLetters.size(),
                    Optional.empty(), Optional.empty());
        }
    }

    /** Callbacks that notify a worker of ownership changes and collect its statistics. */
    public interface Following {
        /**
         * Called repeatedly with the slots that are assigned and those that may arrive. The {@link Tenure} still
         * decides whether a task may start.
         */
        void owns(SlotSet owned, SlotSet arriving);

        /**
         * Returns whether work on the arriving slots could start at once. Polled until true; their current owner keeps
         * them until then.
         */
        default boolean isPrepared(SlotSet arriving) {
            return true;
        }

        /** Called when the worker gains slots, before any of their keys is processed. Called again if it throws. */
        default void inherits(SlotSet gained) {}

        /**
         * Like {@link #inherits(SlotSet)}; {@code recovering} is the part of {@code gained} whose earlier worker died.
         */
        default void inherits(SlotSet gained, SlotSet recovering) {
            inherits(gained);
        }

        /**
         * Returns the slots that may still hold an object that kills workers. Their next owner inherits them as
         * recovering.
         */
        default SlotSet recovering() {
            return SlotSet.NONE;
        }

        /**
         * Queues the dead letter with this key again, or all for {@link ShardNames#RETRY_ALL}, and returns how many.
         */
        default int retry(String key) {
            return 0;
        }

        /** Returns whether the {@link #figures} must be reported again before the next regular heartbeat. */
        default boolean needsRecount() {
            return false;
        }

        /**
         * Called when the worker releases slots, after their last task and before another worker can get them. Called
         * again if it throws.
         */
        default void leaves(SlotSet slots, long epoch) {}

        /** Returns the current statistics. */
        Figures figures();
    }

    /**
     * Creates a membership that has not joined yet.
     *
     * @param joining the ShardInstance to create if none exists
     * @param tokens supplies a unique holder identity each time this process joins
     * @param lease how long the worker may keep working after a heartbeat
     */
    public Membership(ShardStore store, ShardInstance joining, Identity identity, Supplier<String> tokens,
            Duration lease,
            Tenure tenure, Following following, TimeSource time, InstantSource clock) {
        this.store = store;
        this.joining = joining;
        this.podUid = identity.podUid();
        this.zone = identity.zone();
        this.tokens = tokens;
        this.lease = lease;
        this.tenure = tenure;
        this.following = following;
        this.time = time;
        this.clock = clock;
        this.waitingSince = time.nanos();
        this.countedAt = time.nanos() - interval().toNanos();
    }

    private Duration interval() {
        return lease.dividedBy(REPORTS_PER_LEASE);
    }

    /** Records an observed version of the ShardInstance. Returns whether it is newer than the known one. */
    public synchronized boolean take(ShardInstance object) {
        if (newest != null && ShardStore.version(object) <= ShardStore.version(newest)) {
            return false;
        }
        newest = object;
        return true;
    }

    /** Records that the ShardInstance was deleted, given its final state. */
    public synchronized void gone(ShardInstance last) {
        // Ignore the deletion of an earlier object with the same name.
        if (newest != null && newest.getMetadata().getUid().equals(last.getMetadata().getUid())) {
            newest = null;
        }
    }

    private synchronized Optional<ShardInstance> newest() {
        return Optional.ofNullable(newest);
    }

    /** Starts a graceful shutdown. The worker continues until others have taken over its slots. */
    public void stop() {
        stopping = true;
    }

    boolean isStopping() {
        return stopping;
    }

    /** Returns whether the worker is stopping and no longer owns any slot. */
    public boolean isFinished() {
        return finished;
    }

    /**
     * Runs one step of the protocol: applies the latest spec, and writes the status if necessary.
     *
     * @return the delay until the next call, unless something changes first
     * @throws KubernetesClientException if a request fails; the worker keeps its slots until its lease expires
     */
    public Duration turn() {
        Optional<ShardInstance> known = newest();
        if (known.isEmpty()) {
            ShardInstance present = store.get(joining.getMetadata().getName());
            take(present == null ? store.create(joining) : present);
            return Duration.ZERO;
        }
        ShardInstance now = known.get();
        if (!now.getMetadata().getUid().equals(uid)) {
            // The ShardInstance is new or was recreated, so any earlier assignment is void.
            if (!uid.isEmpty()) {
                tenure.lose();
            }
            if (tenure.inWork() > 0) {
                return WORK_ENDING;
            }
            uid = now.getMetadata().getUid();
            restart();
        }
        if (mustRenewFirst(now)) {
            // Renew the lease without reporting new progress.
            boolean ignored = send(now, reportedProgress);
            return Duration.ZERO;
        }
        inherit(now.getSpec());
        seen = now.getSpec();
        tenure.see(seen);
        // Before any release, so that a dead letter does not move away from its request.
        retried |= seen.holder().equals(tenure.token()) && retries.handle(now, following::retry);
        boolean released;
        try {
            released = releaseIdle(now.getSpec()) && reportProgress(now);
        } finally {
            // Notify even after a failure, so that a slot that leaves and returns is seen as newly gained.
            following.owns(tenure.owned(), slots(now.getSpec().arriving()));
        }
        if (released) {
            return Duration.ZERO;
        }
        if (tenure.isOver()) {
            return rejoin(now.getSpec());
        }
        return now.getSpec().holder().equals(tenure.token()) ? report(now) : apply(now);
    }

    private void inherit(ShardInstanceSpec spec) {
        if (spec.holder().equals(tenure.token())) {
            SlotSet gained = SlotSet.of(spec.hashRanges()).minus(tenure.owned());
            if (!gained.isEmpty()) {
                following.inherits(gained, gained.and(SlotSet.of(spec.recovering())));
                log.info("shard={} epoch={} gained {} slots", spec.shardId(), spec.epoch(), gained.size());
            }
        }
    }

    /** Returns whether any slot was released. That is reported first, because its keys pause until then. */
    private boolean releaseIdle(ShardInstanceSpec spec) {
        return spec.holder().equals(tenure.token()) && releases.releaseIdle(spec, tenure.busy(), (slots, move) -> {
            following.leaves(slots, move.epoch());
            log.info("shard={} epoch={} has released {} slots for {}", spec.shardId(), move.epoch(), slots.size(),
                    move.to());
        });
    }

    private static SlotSet slots(List<ShardInstanceSpec.Arriving> arriving) {
        return arriving.stream().map(one -> SlotSet.of(one.hashRanges())).reduce(SlotSet.NONE, SlotSet::plus);
    }

    private void restart() {
        tenure.restart(tokens.get());
        releases = new Releases();
        reportedProgress = new Releases.Progress(0, null);
        waitingSince = time.nanos();
        joinedAt = waitingSince;
        warnedOfWait = false;
    }

    /** Handles the loss of the shard: waits for tasks in flight to end, then rejoins with a new token. */
    private Duration rejoin(ShardInstanceSpec spec) {
        tenure.lose();
        if (tenure.inWork() > 0) {
            return WORK_ENDING;
        }
        log.info("shard={} was taken from this worker with epoch {}; it joins again", spec.shardId(), spec.epoch());
        restart();
        return Duration.ZERO;
    }

    /** Registers as the shard's candidate. Displaces another candidate only after waiting for a whole lease. */
    private Duration apply(ShardInstance now) {
        if (stopping) {
            finished = true;
            return Duration.ZERO;
        }
        if (!warnedOfWait && time.since(joinedAt).compareTo(lease) >= 0) {
            warnedOfWait = true;
            log.warn("shard={} config={} processes nothing, because no manager has admitted this worker for {} s;"
                    + " check that a shard manager runs, and that no other worker has this shard's name",
                    now.getSpec().shardId(), now.getSpec().config(), lease.toSeconds());
        }
        boolean displace = time.nanos() - waitingSince >= lease.toNanos();
        Optional<ShardInstanceStatus> status = WorkerStatuses.candidate(now.statusOrSilent(), self(State.Acting),
                displace);
        if (status.isPresent()) {
            waitingSince = time.nanos();
            write(now, status.get());
        }
        return interval();
    }

    private WorkerProcess self() {
        return self(stopping ? State.Stopping : State.Acting);
    }

    private WorkerProcess self(State state) {
        return new WorkerProcess(tenure.token(), podUid.isEmpty() ? "" : joining.getMetadata().getName(), podUid, zone,
                state);
    }

    /**
     * Returns the progress to report. An epoch with arriving slots is acknowledged only once the worker is prepared for
     * them, unless that would delay reporting a release.
     */
    private Releases.Progress progress(ShardInstanceSpec spec) {
        long known = reportedProgress.acknowledged();
        List<ShardInstanceSpec.Arriving> coming = spec.leaving().stream().anyMatch(move -> move.epoch() > known)
                ? List.of()
                : spec.arriving().stream().filter(one -> one.epoch() > known).toList();
        return releases.progress(spec, coming.isEmpty() || following.isPrepared(slots(coming))
                ? spec.epoch()
                : coming.stream().mapToLong(one -> one.epoch() - 1).reduce(spec.epoch(), Math::min));
    }

    private Duration report(ShardInstance now) {
        if (retried || following.needsRecount() || !untilCount().isPositive()) {
            countedAt = time.nanos();
            counted = following.figures();
            unreported = true;
            retried = false;
        }
        if (!unreported && self().equals(now.statusOrSilent().holder())
                && reportedProgress.equals(progress(now.getSpec()))) {
            return reportedProgress.acknowledged() == now.getSpec().epoch() ? untilCount() : PREPARING;
        }
        return reportProgress(now) && !finished ? untilCount() : Duration.ZERO;
    }

    /** Reports the current progress. Returns whether the write succeeded. */
    private boolean reportProgress(ShardInstance now) {
        Releases.Progress progress = progress(now.getSpec());
        boolean accepted = send(now, progress);
        finished = accepted && stopping && tenure.owned().isEmpty() && tenure.inWork() == 0
                && progress.partial() == null;
        return accepted;
    }

    /** Whether to send a heartbeat first. Transferring state can be slow, and the lease must not expire meanwhile. */
    private boolean mustRenewFirst(ShardInstance now) {
        ShardInstanceSpec spec = now.getSpec();
        boolean moving = !tenure.owned().containsAll(SlotSet.of(spec.hashRanges()))
                || spec.leaving().stream().anyMatch(move -> !tenure.busy().containsAll(releases.unreleased(move)));
        return moving && spec.holder().equals(tenure.token()) && self().equals(now.statusOrSilent().holder())
                && time.since(reported).compareTo(interval()) >= 0;
    }

    /** Writes a heartbeat, which renews the lease. Returns whether the write succeeded. */
    private boolean send(ShardInstance now, Releases.Progress progress) {
        SlotSet recovered = SlotSet.of(now.getSpec().recovering()).and(tenure.owned()).minus(following.recovering());
        ShardInstanceStatus status = WorkerStatuses.holder(now.getSpec(), now.statusOrSilent(),
                new WorkerStatuses.Report(self(), progress, lease, counted, recovered, retries.results(),
                        clock.instant().toString()));
        long sent = tenure.promise(lease);
        if (!write(now, status)) {
            return false;
        }
        tenure.promised(sent, lease);
        reported = sent;
        reportedProgress = progress;
        unreported = false;
        expiry.cancel();
        expiry = time.after(tenure.remaining(), tenure::expire);
        return true;
    }

    /** Returns the time until the next regular heartbeat. An earlier report reuses the last statistics. */
    private Duration untilCount() {
        return interval().minus(time.since(countedAt));
    }

    /** Writes the status. On a conflict or a missing object, rereads the ShardInstance and returns false. */
    private boolean write(ShardInstance at, ShardInstanceStatus status) {
        try {
            take(store.updateStatus(at.with(status)));
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != ShardStore.CONFLICT && e.getCode() != ShardStore.GONE) {
                throw e;
            }
            ShardInstance present = store.get(joining.getMetadata().getName());
            if (present == null) {
                gone(at);
            } else {
                take(present);
            }
            return false;
        }
    }

    /**
     * Saves the state of the idle slots that no worker has taken over, for their next owner. To be called after the
     * last turn, when no task can start.
     */
    void saveRemainingState() {
        counted = following.figures();
        SlotSet idle = tenure.ownedOrLeaving().minus(tenure.busy());
        // Without a lease another worker may have newer state already.
        if (seen != null && !idle.isEmpty() && tenure.remaining().isPositive()) {
            boolean ignored = releaseIdle(seen);
            if (idle.intersects(tenure.owned())) {
                following.leaves(idle.and(tenure.owned()), seen.epoch());
            }
        }
    }

    /**
     * Reports that this process has ended, so that the manager need not wait for its lease to expire. Call it only when
     * no task is in flight or can start.
     *
     * @return whether the report was written or was unnecessary
     */
    public boolean sayGoodbye() {
        expiry.cancel();
        for (int tries = 0; tries < 5; tries++) {
            Optional<ShardInstance> now = newest();
            if (now.isEmpty() || !now.get().getSpec().holder().equals(tenure.token())) {
                return true;
            }
            ShardInstanceSpec spec = now.get().getSpec();
            ShardInstanceStatus last = WorkerStatuses.holder(spec, now.get().statusOrSilent(),
                    new WorkerStatuses.Report(
                            self(State.Ended), new Releases.Progress(spec.epoch(), null), lease, counted, SlotSet.NONE,
                            retries.results(), clock.instant().toString()));
            if (write(now.get(), last)) {
                return true;
            }
        }
        return false;
    }
}
