package dev.highlander.workloads.controller;

import dev.highlander.guard.internal.witness.UdpNetwork;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.reconcile.Events;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.EventRecorder;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.cron.CronSupervisor;
import dev.highlander.workloads.cron.history.RunRecorder;
import dev.highlander.workloads.guard.failover.ClusterCache;
import dev.highlander.workloads.guard.failover.DetachWait;
import dev.highlander.workloads.guard.failover.FailoverController;
import dev.highlander.workloads.guard.failover.GuardEvents;
import dev.highlander.workloads.guard.failover.GuardExecutor;
import dev.highlander.workloads.guard.failover.GuardObserver;
import dev.highlander.workloads.guard.failover.Holds;
import dev.highlander.workloads.guard.failover.MarkerCleaner;
import dev.highlander.workloads.guard.failover.OutageRecorder;
import dev.highlander.workloads.guard.failover.PodPlacement;
import dev.highlander.workloads.guard.failover.RemovalTrial;
import dev.highlander.workloads.guard.failover.StorageReader;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseFollower;
import dev.highlander.workloads.guard.lease.ServerLeaseFollowers;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import dev.highlander.workloads.host.BootStarts;
import dev.highlander.workloads.host.ServerPlacement;
import dev.highlander.workloads.injected.label.LabelReconciler;
import dev.highlander.workloads.injected.rollout.RolloutReconciler;
import dev.highlander.workloads.pipeline.apply.ExitRecorder;
import dev.highlander.workloads.pipeline.apply.PlanExecutor;
import dev.highlander.workloads.pipeline.observe.ConfigMapDigests;
import dev.highlander.workloads.pipeline.provision.GuardProvisioner;
import dev.highlander.workloads.pipeline.provision.ImageConfigs;
import dev.highlander.workloads.pipeline.provision.PrePuller;
import dev.highlander.workloads.pipeline.status.StatusWriter;
import dev.highlander.workloads.report.notify.Notifier;
import dev.highlander.workloads.report.notify.StateStore;
import dev.highlander.workloads.report.notify.WorkloadObserver;
import dev.highlander.workloads.report.timeline.TimelineWriter;
import dev.highlander.workloads.sets.PersistentSupervisor;
import dev.highlander.workloads.sets.ServiceSupervisor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Wires the components that exist only while a controller leads. */
record LeaderComponents(WorkloadReconciler declared, RolloutReconciler rollouts, FailoverController failovers,
        TimelineWriter timelines, LabelReconciler labels, RunRecorder runs, AttemptReporter attempts,
        Notifier notifier) {

    /** {@code requeue} puts a workload into the term's queue. */
    static LeaderComponents of(ControllerContext context, Authority authority, Events events,
            Consumer<WorkloadKey> requeue) {
        LeaderApi leader = new LeaderApi(new ApiWriter(context.client, authority, context.settings),
                new ApiReader(context.client), new EventRecorder(events, context.listener), new WorkloadMemory());
        ServerPlacement servers = new ServerPlacement(leader, context.cache, context.guards, context.heartbeats,
                context.clock);
        PodPlacement placement = new PodPlacement(context.guards, context.settings.guard().architectures(),
                servers::steer);
        StorageReader storage = new StorageReader(context.client, VolumeClassifier.of(context.settings.guard()));
        ClusterCache cache = new ClusterCache(storage, context.time);
        Holds holds = new Holds(leader.reader(), leader.api(), new DetachWait(cache, context.heartbeats),
                context.clock);
        long termStart = context.time.nanos();
        ServerLeaseFollowers serverLeases = new ServerLeaseFollowers(context.leases.all(),
                () -> context.leases.synced(ServerEpoch.NAMESPACE), context.watchedLeases,
                name -> new LeaseFollower(ServerEpoch.NAMESPACE, name,
                        each -> leader.reader().leaseObject(ServerEpoch.NAMESPACE, each),
                        context.watchedLeases, new UdpNetwork(), termStart, context.time),
                (name, record) -> leader.api().writeLease(ServerEpoch.NAMESPACE, name, record), context.clock);
        FailoverController failovers = new FailoverController(key -> target(context, key),
                new GuardObserver(cache, context.watchedLeases, UdpNetwork::new, serverLeases,
                        context.heartbeats, leader.memory(), context.clock, context.time),
                context.guards,
                new GuardExecutor(leader.api(), leader.events(), placement,
                        new OutageRecorder(leader.api()::patchPod, leader.memory()),
                        new RemovalTrial(leader.api()::dryRunForceDelete, leader.api()::patchPod, leader.memory(),
                                context.time),
                        cache, holds, serverLeases),
                new GuardEvents(leader.events(), context.listener, leader.memory()), requeue,
                new MarkerCleaner(leader.reader(), leader.api(), holds, context.clock), authority,
                context.settings.workers(), context.time);
        serverLeases.feed(failovers::enqueueServer,
                lock -> context.holders.workloadOf(lock).ifPresent(key -> failovers.enqueueAfter(key, Duration.ZERO)));
        Consumer<WorkloadKey> forget = key -> {
            failovers.forget(key);
            context.memory.forget(key);
            leader.memory().forget(key);
        };
        RunRecorder runs = new RunRecorder(leader, authority, context.runs, context.listener, context.clock,
                context.time);
        AttemptReporter attempts = new AttemptReporter(leader, context.cache.exits(), context.listener,
                context.clock.instant());
        return new LeaderComponents(declared(context, leader, failovers, placement, servers, runs, attempts, forget),
                new RolloutReconciler(leader, context.injected), failovers,
                new TimelineWriter(leader.api(), authority, context.cache, context.holders, context.timelines,
                        context.injected, context.desired, context.time),
                new LabelReconciler(leader, authority, context.injected, context.guards, context.settings,
                        context.environment.registries(), context.time),
                runs, attempts, notifier(context, leader, authority));
    }

    private static Notifier notifier(ControllerContext context, LeaderApi leader, Authority authority) {
        return new Notifier(new WorkloadObserver(context.desired, context.injected, context.removedJobs, context.runs,
                key -> context.injectedReports.of(key).orElseGet(() -> context.report(key)).status()),
                new StateStore(leader.reader(), context.environment.podNamespace().orElse(context.settings.namespace()),
                        context.settings.namespace(),
                        context.settings.identity().tenant()),
                authority, leader.api(), context.clock);
    }

    /** A key is both only while a workload changes from declared to injected, or back. */
    private static GuardTarget target(ControllerContext context, WorkloadKey key) {
        GuardTarget declared = context.snapshots.guardTarget(key);
        return context.injected.get(key).isPresent() && declared.podsByLease().isEmpty()
                ? context.injected.target(key)
                : declared;
    }

    private static WorkloadReconciler declared(ControllerContext context, LeaderApi leader,
            FailoverController failovers,
            PodPlacement placement, ServerPlacement servers, RunRecorder runs, AttemptReporter attempts,
            Consumer<WorkloadKey> forget) {
        WorkloadSettings settings = context.settings;
        StatusWriter status = new StatusWriter(leader, context.cache, context.statuses, context.metrics,
                context.listener);
        List<String> architectures = settings.guard().architectures();
        return new WorkloadReconciler(leader.api(), context.snapshots, new ConfigMapDigests(leader, context.time),
                new Restores(leader, context.cache,
                        new KubernetesFence(context.client, settings.namespace(), settings.identity().tenant()),
                        context.time),
                new Bookkeeper(leader.api(), context.cache, context.desired, context.records,
                        new ExitRecorder(context.client), attempts, status, context.predecessors, context.removedJobs,
                        context.metrics,
                        forget),
                new GuardProvisioner(leader, context.records,
                        new ImageConfigs(leader, context.records, context.environment.registries(), architectures,
                                context.time),
                        context.guards, context.watchedLeases, context.time),
                new PrePuller(leader, context.records, architectures, context.time),
                failovers, servers, new BootStarts(leader, context.records),
                new PlanExecutor(leader, context.pending, context.tracker, context.records, placement, context.metrics,
                        context.listener),
                Map.of(WorkloadKind.CRON_JOB,
                        new CronSupervisor(leader, context.cache, context.records, runs, context.runs, context.listener,
                                context.clock, context.time),
                        WorkloadKind.SERVICE, new ServiceSupervisor(leader), WorkloadKind.PERSISTENT,
                        new PersistentSupervisor(leader)));
    }
}
