package dev.highlander.workloads.controller;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.cron.RemovedJobs;
import dev.highlander.workloads.cron.history.RunStore;
import dev.highlander.workloads.guard.failover.ClusterReads;
import dev.highlander.workloads.guard.failover.NodeHeartbeats;
import dev.highlander.workloads.guard.holders.HolderHistory;
import dev.highlander.workloads.guard.lease.GuardCache;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.outage.OutageEstimates;
import dev.highlander.workloads.guard.outage.OutageFacts;
import dev.highlander.workloads.guard.outage.OutageReader;
import dev.highlander.workloads.guard.outage.Verdicts;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import dev.highlander.workloads.injected.discovery.InjectedWorkloads;
import dev.highlander.workloads.pipeline.apply.MetricsRecorder;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.cache.PendingWrites;
import dev.highlander.workloads.pipeline.cache.ReferencedResources;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Overrides;
import dev.highlander.workloads.pipeline.desired.Predecessors;
import dev.highlander.workloads.pipeline.desired.RenderCache;
import dev.highlander.workloads.pipeline.observe.CopyTurns;
import dev.highlander.workloads.pipeline.observe.SnapshotReader;
import dev.highlander.workloads.pipeline.plan.Tracker;
import dev.highlander.workloads.pipeline.status.StatusCache;
import dev.highlander.workloads.report.timeline.TimelineRecords;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Wires the components of one controller, which live as long as it does, whether it leads or not. No component knows this class. */
public final class ControllerContext implements AutoCloseable {
    /** What its client may read. */
    public enum Access {
        /** All that a controller needs. */
        CLUSTER,
        /** The namespace of the settings, as Kubernetes' role {@code edit} may. */
        NAMESPACE,
        /** The same without Leases, as the role {@code view} may. */
        NAMESPACE_WITHOUT_LEASES
    }

    public final Access access;
    public final KubernetesClient client;
    public final WorkloadSettings settings;
    public final ControllerEnvironment environment;
    public final InstantSource clock;
    public final TimeSource time;
    public final WorkloadListener listener;

    public final WorkloadMemory memory = new WorkloadMemory();
    public final Informers informers;
    public final LeaseWatch leases;
    public final HolderHistory holders;
    public final InformerCache cache;
    /** Writes to the objects of workloads. */
    public final PendingWrites pending;
    public final Overrides overrides;
    public final DesiredStates desired;
    public final RenderCache renderings;
    public final Predecessors predecessors;
    public final CopyTurns turns;
    public final RecordStore records;
    public final RunStore runs;
    public final RemovedJobs removedJobs;
    public final TimelineRecords timelines;
    public final Tracker tracker;
    public final GuardCache guards;
    public final WatchedLeases watchedLeases;
    public final NodeHeartbeats heartbeats;
    public final StatusCache statuses;
    public final MetricsRecorder metrics;
    public final SnapshotReader snapshots;
    private final Function<WorkloadKey, WorkloadReport> reports;
    public final InjectedWorkloads injected;
    public final InjectedReports injectedReports;
    public final OutageEstimates outages;
    public final Verdicts verdicts;
    private final ReferencedResources references;

    /** Starts the informers, which call {@code changed} with every workload that a change concerns, or {@code runsChanged} if it concerns no guard. */
    public ControllerContext(KubernetesClient client, Access access, WorkloadSettings settings,
            ControllerEnvironment environment, WorkloadListener listener,
            Consumer<WorkloadKey> changed, Consumer<WorkloadKey> runsChanged) {
        this.client = client;
        this.settings = settings;
        this.environment = environment;
        this.clock = environment.clock();
        this.time = environment.time();
        this.listener = listener;
        this.access = access;
        informers = newInformers(access, settings);
        // The caches ask the desired states what to keep, and the desired states read the caches.
        CompletableFuture<DesiredStates> desiredLater = new CompletableFuture<>();
        CompletableFuture<Void> objectsKnown = new CompletableFuture<>();
        // A controller that serves every namespace is a witness of every Lease.
        leases = settings.everyNamespace()
                ? new LeaseWatch(client, time)
                : new LeaseWatch(client, time, lease -> isOwnLease(lease, desiredLater.join()), objectsKnown);
        if (access == Access.NAMESPACE_WITHOUT_LEASES) {
            leases.close();
        }
        holders = new HolderHistory(leases, settings.identity().tenant(), clock);
        cache = new InformerCache(informers, memory, client, settings, holders,
                desiredLater.thenApply(states -> states::isNamedAfterWorkload), changed, runsChanged);
        pending = new PendingWrites(cache, memory);
        overrides = new Overrides(informers, client, settings, changed);
        references = new ReferencedResources(client, settings, changed);
        desired = new DesiredStates(cache, references, overrides, memory, clock);
        desiredLater.complete(desired);
        renderings = new RenderCache(settings.identity(), settings.guardImage(), settings.guard().byDefault(),
                settings.singleServer(), memory);
        predecessors = new Predecessors(cache, desired, renderings);
        records = new RecordStore(cache, settings.identity().tenant(), listener::recorded);
        runs = new RunStore(new ApiReader(client), cache, records);
        removedJobs = new RemovedJobs(cache, desired, records, clock);
        timelines = new TimelineRecords(cache, settings.identity().tenant());
        tracker = new Tracker(time, memory);
        guards = new GuardCache(clock, time, memory);
        watchedLeases = new WatchedLeases(leases::latest, time);
        statuses = new StatusCache(memory);
        metrics = new MetricsRecorder(time, listener);
        turns = new CopyTurns(cache, desired, overrides, renderings, records, memory, clock);
        snapshots = new SnapshotReader(settings.identity(), cache, pending, desired, overrides, renderings,
                predecessors, turns, records, tracker, guards, statuses, clock);
        WorkloadReports reporter = new WorkloadReports(snapshots, desired, statuses, watchedLeases, cache.kills());
        reports = access == Access.CLUSTER ? reporter::computed : reporter::stored;
        injected = new InjectedWorkloads(newInformers(access, settings), client, settings, desired, overrides, holders,
                cache.deletions(), changed);
        injectedReports = new InjectedReports(injected, guards, watchedLeases, holders, clock);
        outages = new OutageEstimates(
                key -> new OutageReader(client, clock.instant()).estimate(guardTarget(key), asController()), time);
        verdicts = new Verdicts(client, lease -> leases.latest(lease).map(LeaseWatch.Seen::record), time, clock);
        heartbeats = new NodeHeartbeats(ClusterReads.of(new ApiReader(client)), Optional.of(client), watchedLeases,
                time);
        leases.subscribe((lease, _, _) -> holders.workloadOf(lease).filter(this::mayMoveVolumes)
                .ifPresent(_ -> heartbeats.watch()));
        var _ = CompletableFuture.allOf(cache.whenObjectsKnown(), injected.whenSynced())
                .thenRun(() -> objectsKnown.complete(null));
    }

    /** The report of a declared workload: computed in a controller, and as stored outside one. */
    public WorkloadReport report(WorkloadKey key) {
        return reports.apply(key);
    }

    /** The workloads that have a guarded pod. */
    public List<GuardTarget> guardTargets() {
        return Stream.concat(desired.unsortedKeys(), injected.keys()).distinct().map(this::guardTarget)
                .filter(target -> !target.pods().isEmpty()).toList();
    }

    /** This controller as an estimate sees it. */
    public OutageFacts.Controller asController() {
        return new OutageFacts.Controller.Present(VolumeClassifier.of(settings.guard()),
                environment.controllerPods().get());
    }

    private static Informers newInformers(Access access, WorkloadSettings settings) {
        return access == Access.CLUSTER ? new Informers() : Informers.inNamespace(settings.namespace());
    }

    private GuardTarget guardTarget(WorkloadKey key) {
        return injected.get(key).isPresent() ? injected.target(key) : snapshots.guardTarget(key);
    }

    /** The pods of an injected workload, or else those of the controller's own with that key. */
    public List<Pod> podsOf(WorkloadKey key) {
        return injected.get(key).map(InjectedWorkload::pods).orElseGet(() -> cache.podsOf(key));
    }

    /** Null unless the workload is declared with a valid spec. */
    public @Nullable WorkloadSpec findDeclaredSpec(WorkloadKey key) {
        Optional<Workload> workload = desired.declared(key).valid();
        return workload.flatMap(Workload::spec).orElse(null);
    }

    /** Whether a workload is declared, or has left an object, a pod, a record or a custom resource behind. */
    boolean isOwn(WorkloadKey key) {
        return desired.isDeclared(key) || desired.resource(key).isPresent()
                || cache.objectsOf(key).findAny().isPresent()
                || !cache.podsOf(key).isEmpty() || records.record(key).isPresent();
    }

    /** Every workload that is desired or has an object or a record; lazily, and with duplicates. */
    public Stream<WorkloadKey> allKeys() {
        return Stream.<Supplier<Stream<WorkloadKey>>>of(desired::unsortedKeys, cache::present, cache::recorded)
                .flatMap(Supplier::get);
    }

    /** A standby does not read the claims, so any counts. */
    private boolean mayMoveVolumes(WorkloadKey key) {
        return access == Access.CLUSTER && settings.guard().moveVolumes()
                && podsOf(key).stream().flatMap(pod -> pod.getSpec().getVolumes().stream())
                        .anyMatch(volume -> volume.getPersistentVolumeClaim() != null);
    }

    /** A workload that has no pod at present is told by its Lease's name. */
    private boolean isOwnLease(String lease, DesiredStates states) {
        return holders.follows(lease) || declaredUsers(lease).anyMatch(states::isDeclared);
    }

    /** The keys under which a declared workload would use a Lease. Those of a persistent set end in an ordinal. */
    private static Stream<WorkloadKey> declaredUsers(String lease) {
        String namespace = lease.substring(0, lease.indexOf('/'));
        return Stream.of(WorkloadKind.values()).flatMap(kind -> {
            String prefix = namespace + "/" + GuardSettings.name(kind.type(), "");
            return Stream.of(lease, lease.substring(0, Math.max(0, lease.lastIndexOf('.'))))
                    .filter(name -> name.startsWith(prefix))
                    .map(name -> new WorkloadKey(kind, namespace, name.substring(prefix.length())));
        });
    }

    @Override
    public void close() {
        informers.close();
        references.close();
        injected.close();
        leases.close();
        heartbeats.close();
    }
}
