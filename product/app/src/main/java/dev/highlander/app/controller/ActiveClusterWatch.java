package dev.highlander.app.controller;

import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.clusters.ActiveCluster;
import dev.highlander.workloads.clusters.ClusterAffinity;
import dev.highlander.workloads.clusters.ClusterId;
import dev.highlander.workloads.clusters.LossPolicy;
import dev.highlander.workloads.clusters.Neighbours;
import dev.highlander.workloads.clusters.SharedRunRecords;
import dev.highlander.workloads.clusters.Stance;
import dev.highlander.workloads.controller.WorkloadController;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls {@link ActiveCluster} and acts on the result: the leader reconciles once its cluster is the active one, and a cluster that no longer is
 * stops its workloads. Every controller has one. Thread-safe.
 */
final class ActiveClusterWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveClusterWatch.class);
    /** The poll interval while it waits for something. */
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration UNTIL_SYNCED = Duration.ofMillis(50);

    private final Parts parts;
    private final HighlanderConfig config;
    private final ActiveCluster cluster;
    private final ClusterAffinity affinity;
    private final SharedRunRecords records;
    /** Not this object's monitor, which is held while waiting for the threads that wake it. */
    private final Semaphore woken = new Semaphore(0);
    private final Duration interval;
    private final Thread watch;
    private final LeaseStore.Subscription freed;
    private volatile String active = "";
    private volatile String waitsFor = "";
    private volatile String trouble = "";
    private volatile boolean passive;
    // The fields below are guarded by this.
    private @Nullable Ownership ownership;
    private Mode mode = Mode.STANDBY;
    private boolean invited;
    private boolean closed;

    private enum Mode {
        STANDBY, LEADING, EVACUATING
    }

    /**
     * Its dependencies, which it does not close.
     *
     * @param store where leases are kept
     * @param fence this cluster's fence
     * @param leaderless whether nobody has led for longer than a failover takes
     * @param stepDown gives up the leader lease; must not block
     * @param announce receives a line for each event; must not block
     */
    record Parts(WorkloadController workloads, LeaseStore store, Fence fence, TimeSource time,
            HighlanderMetrics metrics, BooleanSupplier leaderless, Runnable stepDown, Consumer<String> announce) {}

    private ActiveClusterWatch(Parts parts, HighlanderConfig config, ClusterId id, Neighbours neighbours) {
        this.parts = parts;
        this.config = config;
        this.interval = config.leader().renewInterval();
        boolean replaces = config.cluster().lossPolicy() == NodeLossPolicy.REPLACE;
        ActiveCluster.Member member = new ActiveCluster.Member(config.tenant(), id, config.id(),
                replaces ? LossPolicy.replaceAfter(config.cluster().lossTimeout()) : LossPolicy.WAIT,
                config.leader().lockTtl());
        Supplier<String> tokens = () -> UUID.randomUUID().toString().substring(0, 8);
        this.cluster = new ActiveCluster(member, parts.store(), parts.time(), neighbours, tokens);
        this.affinity = new ClusterAffinity(member, parts.store(), tokens);
        this.records = new SharedRunRecords(member, parts.store(), tokens);
        this.watch = Thread.ofVirtual().name("active-cluster").unstarted(this::watch);
        this.freed = parts.store().changes(List.of(ActiveCluster.right(config.tenant())), _ -> wake());
    }

    static ActiveClusterWatch start(Parts parts, HighlanderConfig config, ClusterId id, Neighbours neighbours) {
        ActiveClusterWatch watch = new ActiveClusterWatch(parts, config, id, neighbours);
        watch.watch.start();
        return watch;
    }

    /** The store for this controller's elector. */
    ClusterAffinity affinity() {
        return affinity;
    }

    /** This controller has become the leader. Returns at once. */
    synchronized void gained(Ownership gained) {
        ownership = gained;
        invited = affinity.invited();
        wake();
    }

    /** It is no longer the leader. Returns when it has stopped writing. */
    synchronized void lost() {
        ownership = null;
        invited = false;
        waitsFor = "";
        standDown();
    }

    /** The cluster in which workloads may run, as far as is known; empty for none. */
    String active() {
        return active;
    }

    /** The cluster whose workloads must stop before this one's may start; empty for none. */
    String waitsFor() {
        return waitsFor;
    }

    /** Whether the workloads run in another cluster. */
    boolean passive() {
        return passive;
    }

    /** Why the last poll failed; empty if it did not. */
    String trouble() {
        return trouble;
    }

    /** Polls at once. Never blocks. */
    void wake() {
        woken.release();
    }

    private void watch() {
        try {
            while (!closed()) {
                Ownership owned = owned();
                Duration pause = SOON;
                try {
                    Stance stance = cluster.look(owned == null
                            ? OptionalLong.empty()
                            : OptionalLong.of(owned.epoch().value()), invited());
                    pause = act(stance, owned);
                    report(cluster.failure());
                } catch (RuntimeException e) {
                    report(String.valueOf(
                            (e instanceof CompletionException ? Objects.requireNonNullElse(e.getCause(), e) : e)
                                    .getMessage()));
                }
                TimeSource.Cancellable timer = parts.time().after(pause, this::wake);
                woken.acquire();
                woken.drainPermits();
                timer.cancel();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private synchronized @Nullable Ownership owned() {
        return ownership;
    }

    private synchronized boolean invited() {
        return invited;
    }

    private synchronized boolean closed() {
        return closed;
    }

    private void report(String failure) {
        if (!failure.isEmpty() && trouble.isEmpty() && !closed()) {
            LOG.warn("cannot read or update the active cluster's lease cluster={} error=\"{}\"",
                    config.cluster().name(), failure);
        }
        trouble = failure.isEmpty()
                ? ""
                : "cannot read or update the active cluster's lease (" + ActiveCluster.right(config.tenant()) + "): "
                        + failure;
    }

    /** Returns the delay until the next poll. */
    private synchronized Duration act(Stance stance, @Nullable Ownership owned) {
        if (closed || owned != ownership) {
            return Duration.ZERO; // the result is for an earlier term
        }
        moved(cluster.active());
        passive = cluster.activeElsewhere();
        waitsFor = passive && cluster.failure().isEmpty() && (invited || parts.leaderless().getAsBoolean())
                ? announceWait(cluster.active())
                : "";
        return switch (stance) {
            case Stance.Active _ -> {
                if (mode == Mode.EVACUATING) {
                    standDown();
                }
                yield owned == null ? interval : lead(owned);
            }
            case Stance.Idle _ -> mode == Mode.EVACUATING || owned != null ? SOON : interval;
            case Stance.Waiting _ -> {
                if (!invited) {
                    parts.stepDown().run(); // it got the lease while the active cluster was changing
                }
                yield SOON;
            }
            case Stance.Evacuate evacuate -> evacuate(evacuate);
        };
    }

    /** Imports the run records of other clusters before it reconciles, and publishes its own. */
    private Duration lead(Ownership owned) {
        if (!parts.workloads().queries().synced()) {
            return UNTIL_SYNCED;
        }
        if (mode == Mode.STANDBY) {
            parts.workloads().clusterMoves().importRunRecords(records.load(recordable()));
            parts.workloads().lead(Authority.of(owned));
            mode = Mode.LEADING;
            invited = false;
        }
        records.publish(recordable(), parts.workloads().clusterMoves().runRecords());
        return interval;
    }

    private List<String> recordable() {
        return parts.workloads().queries().workloads().stream()
                .filter(key -> key.kind() == WorkloadKind.PROCESS || key.kind() == WorkloadKind.CRON_JOB)
                .map(WorkloadKey::toString).toList();
    }

    private Duration evacuate(Stance.Evacuate why) {
        if (mode == Mode.LEADING) {
            standDown();
        }
        if (parts.workloads().clusterMoves().vacant()) {
            standDown();
            if (cluster.activeHere() && why.epoch() != 0) {
                parts.workloads().clusterMoves().importRunRecords(records.load(recordable()));
                records.publish(recordable(), parts.workloads().clusterMoves().runRecords());
            }
            cluster.evacuated();
            return interval;
        }
        if (mode == Mode.STANDBY && parts.workloads().queries().synced()
                && parts.workloads().clusterMoves().occupied()) {
            OptionalLong epoch = epoch(why);
            if (epoch.isPresent()) {
                parts.announce().accept("stops the workloads in cluster " + config.cluster().name() + ": "
                        + (why.cluster().isEmpty()
                                ? "the lease store has been unreachable for too long"
                                : "they are to run in cluster " + why.cluster()));
                parts.workloads().clusterMoves().evacuate(new EvacuationAuthority(epoch.getAsLong()));
                mode = Mode.EVACUATING;
            }
        }
        return SOON;
    }

    /**
     * The epoch with which workloads are stopped: that of the other cluster's leader, which fences every earlier leader of this cluster.
     * Empty if a later leader has already raised the fence.
     */
    private OptionalLong epoch(Stance.Evacuate why) {
        LeaseName lease = OwnershipStores.leaderLease(config.tenant());
        if (why.epoch() == 0) {
            return OptionalLong.of(parts.fence().highest(lease).toCompletableFuture().join().value());
        }
        HolderId holder = HolderId.of(config.cluster().name(), "evacuation");
        Fence.Answer answer = parts.fence().raise(lease, holder, new Epoch(why.epoch())).toCompletableFuture()
                .join();
        return answer.accepted() ? OptionalLong.of(why.epoch()) : OptionalLong.empty();
    }

    private void standDown() {
        if (mode != Mode.STANDBY) {
            parts.workloads().standDown();
            mode = Mode.STANDBY;
        }
    }

    private void moved(String now) {
        if (!now.isEmpty() && !now.equals(active)) {
            if (!active.isEmpty()) {
                parts.metrics().movedCluster(active, now);
            }
            active = now;
        }
    }

    private String announceWait(String other) {
        if (!other.equals(waitsFor)) {
            parts.announce().accept((invited ? "owns the tenant, and" : "sees no leader, and") + " waits until cluster "
                    + other
                    + " has stopped its workloads; if you are sure that it is off, confirm that with: highlander epoch advance "
                    + ActiveCluster.right(config.tenant()) + " --to " + (cluster.epoch() + 1));
        }
        return other;
    }

    @Override
    public void close() {
        freed.close();
        synchronized (this) {
            closed = true;
            standDown();
        }
        watch.interrupt();
    }

    /** Permits an evacuation without a lease. Only the cluster's fence limits it. */
    private record EvacuationAuthority(long epoch) implements Authority {
        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            return action.run();
        }
    }
}
