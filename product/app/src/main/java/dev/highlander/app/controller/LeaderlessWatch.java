package dev.highlander.app.controller;

import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorStatus;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.workloads.controller.WorkloadController;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the status of workloads as unknown once no controller is known to have led for the life of a lease. */
final class LeaderlessWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderlessWatch.class);
    private static final Duration PERIOD = Duration.ofMillis(500);
    /** Longer than an election, also where leases are short. */
    private static final Duration SHORTEST_GRACE = Duration.ofSeconds(3);

    /** How long a leader that stops waits for a successor, and then at most spends on marking. */
    private static final Duration SUCCESSION = Duration.ofSeconds(2);
    /** Ends within the chart's grace period of 30 s. */
    private static final Duration LAST_MARKING = Duration.ofSeconds(20);
    private static final Duration SUCCESSION_POLL = Duration.ofMillis(50);

    private final Elector elector;
    private final LeaseStore store;
    private final LeaseName lease;
    private final WorkloadController workloads;
    private final TimeSource time;
    private final Duration grace;
    private final Thread thread = Thread.ofVirtual().name("leaderless-watch").unstarted(this::watch);
    private volatile boolean leaderless;

    private LeaderlessWatch(Elector elector, WorkloadController workloads, TimeSource time, Duration ttl,
            LeaseStore store, LeaseName lease) {
        this.store = store;
        this.lease = lease;
        this.elector = elector;
        this.workloads = workloads;
        this.time = time;
        this.grace = ttl.compareTo(SHORTEST_GRACE) > 0 ? ttl : SHORTEST_GRACE;
    }

    static LeaderlessWatch start(Elector elector, WorkloadController workloads, TimeSource time, Duration ttl,
            LeaseStore store, LeaseName lease) {
        LeaderlessWatch watch = new LeaderlessWatch(elector, workloads, time, ttl, store, lease);
        watch.thread.start();
        return watch;
    }

    /** Whether nobody has been known to lead for longer than a failover takes. */
    boolean leaderless() {
        return leaderless;
    }

    /**
    * For a leader that has released its lease and stops: if no other controller takes over, nobody is left to say so.
    *
    * @param alone whether there can be no successor
    */
    void markUnlessSucceeded(boolean alone) {
        if (!workloads.queries().hasResources()) {
            return;
        }
        long released = time.nanos();
        try {
            while (!alone && time.since(released).compareTo(SUCCESSION) < 0) {
                if (store.read(lease).toCompletableFuture().get(SUCCESSION.toMillis(), TimeUnit.MILLISECONDS)
                        .holder() != null) {
                    return;
                }
                sleep(SUCCESSION_POLL);
            }
            long began = time.nanos();
            boolean _ = mark(() -> time.since(began).compareTo(SUCCESSION) < 0);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("cannot tell whether another controller has taken over error=\"{}\"", e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * For any controller that stops. An uninstall takes all rights away at once but the one to write statuses, so no controller can lead any more, or
     * even read who does.
     */
    void markIfUninstalled(Fence fence) {
        if (!workloads.queries().hasResources()) {
            return;
        }
        try {
            var _ = fence.highest(lease).toCompletableFuture().get(SUCCESSION.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (MissingPermission.in(e).isEmpty()) {
                LOG.debug("cannot tell whether the controllers were uninstalled", e);
                return;
            }
            LOG.info("the controllers have lost their rights; marking the status of custom resources as unknown");
            long began = time.nanos();
            boolean _ = mark(() -> time.since(began).compareTo(LAST_MARKING) < 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Marks the custom resources. Returns whether that worked. */
    private boolean mark(BooleanSupplier stillLeaderless) {
        try {
            workloads.tasks().markStatusUnknown(stillLeaderless);
            return workloads.queries().synced();
        } catch (KubernetesClientException e) {
            LOG.info("cannot mark the status of custom resources as unknown error=\"{}\"", e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void watch() {
        long ledAt = time.nanos();
        // Once for each outage: if only this controller is cut off from the store, the leader's correction stands.
        boolean marked = false;
        try {
            while (true) {
                sleep(leaderless && !marked ? SHORTEST_GRACE : PERIOD);
                ledAt = somebodyLeads() ? time.nanos() : ledAt;
                boolean now = time.since(ledAt).compareTo(grace) > 0;
                if (now != leaderless) {
                    report(now);
                    workloads.tasks().leaderless(now);
                    leaderless = now;
                }
                marked = now && (marked || mark(() -> !somebodyLeads()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private void report(boolean nobodyLeads) {
        String cause = elector.status().trouble();
        if (nobodyLeads && cause != null) {
            LOG.warn("no controller is known to lead error=\"{}\"", cause);
        } else if (nobodyLeads) {
            LOG.warn(
                    "no controller is known to lead; if the store is slow or this process lacks CPU, raise HIGHLANDER_LEADER_LOCK_TTL");
        } else {
            LOG.info("a controller leads again");
        }
    }

    private void sleep(Duration span) throws InterruptedException {
        Semaphore over = new Semaphore(0);
        TimeSource.Cancellable timer = time.after(span, over::release);
        try {
            over.acquire();
        } finally {
            timer.cancel();
        }
    }

    private boolean somebodyLeads() {
        ElectorStatus status = elector.status();
        return elector.isOwner() || (status.owner() != null && status.trouble() == null && status.regression() == null);
    }
}
