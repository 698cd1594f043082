package dev.highlander.workloads.controller;

import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.guard.lease.ControllerWitness;
import dev.highlander.workloads.pipeline.status.UnknownStatus;
import dev.highlander.workloads.report.notify.Notifier;
import dev.highlander.workloads.report.notify.Sender;
import dev.highlander.workloads.report.notify.ServerProblem;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The work that the process around a controller starts or schedules, and the news that it passes on. Thread-safe. */
public final class ControllerTasks {
    private final ControllerContext context;
    /** Empty on a standby. */
    private final Supplier<Optional<LeaderTerm>> term;

    ControllerTasks(ControllerContext context, Supplier<Optional<LeaderTerm>> term) {
        this.context = context;
        this.term = term;
    }

    /** Offers this controller as a witness to guarded workloads, as leader and as standby, until the result is closed. */
    public AutoCloseable serveAsWitness(Promises promises) {
        boolean alone = context.settings.everyNamespace();
        ControllerWitness witness = new ControllerWitness(new ApiReader(context.client)::leaseObject, context.leases,
                lease -> alone || context.holders.follows(lease), promises, context.time);
        context.watchedLeases.witness(promises);
        witness.start();
        if (alone) {
            context.leases.start();
        }
        return witness;
    }

    /**
     * Lets a new term count the time for which this controller has seen a Lease unchanged as a standby.
     *
     * @param since since when it has reached the API server without a break, by {@link TimeSource#nanos}
     */
    public void trackConnection(LongSupplier since) {
        context.watchedLeases.trackConnection(since);
    }

    /** Reconciles some workloads again, because they have just come to this leader. No effect on a standby. */
    public void recheck(Predicate<WorkloadKey> some) {
        LeaderTerm leader = term.get().orElse(null);
        if (leader == null) {
            return;
        }
        Stream<WorkloadKey> all = Stream.concat(context.allKeys(), context.injected.keys());
        all.filter(some).distinct().forEach(leader.queue()::enqueue);
    }

    /** While no controller of the tenant leads, {@link WorkloadQueries#reports} show every status as unknown. */
    public void leaderless(boolean nobodyLeads) {
        context.statuses.leaderless(nobodyLeads);
        context.listener.changed();
    }

    /**
     * Marks the status of the tenant's custom resources as unknown; the next leader overwrites that. Waits for the API server.
     *
     * @param stillLeaderless asked before each write
     */
    public void markStatusUnknown(BooleanSupplier stillLeaderless) {
        context.cache.resources()
                .filter(context.cache::isOurs)
                .takeWhile(_ -> term.get().isEmpty() && stillLeaderless.getAsBoolean())
                .forEach(resource -> UnknownStatus.write(context.client, resource, context.clock.instant()));
    }

    /** Brings each {@link WorkloadQueries#verdict} up to date. Call it every few seconds, from a thread that may wait for the API server. */
    public void refreshVerdicts() {
        if (context.informers.synced()) {
            context.verdicts.refresh(context.guardTargets(), context.asController(), context.guards.hasSilentHolder());
        }
    }

    /**
     * Sends what is due, if this controller leads. Call it every second, from one thread that may wait for the API server.
     *
     * @param problems the server's present problems, with their causes
     */
    public Notifier.Status sendNotifications(Sender sender, Map<ServerProblem, String> problems) {
        Optional<Notifier> notifier = term.get().flatMap(LeaderTerm::notifier);
        return notifier.isPresent() ? notifier.get().tick(sender, problems) : Notifier.Status.STANDBY;
    }
}
