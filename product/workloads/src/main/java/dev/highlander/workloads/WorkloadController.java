package dev.highlander.workloads;

import dev.highlander.workloads.internal.EditNotes;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.guard.internal.ImageConfig;
import dev.highlander.workloads.internal.AppliedWorkloads;
import dev.highlander.workloads.internal.ControllerContext;
import dev.highlander.workloads.internal.ControllerContext.Access;
import dev.highlander.workloads.internal.LeaderTerm;
import dev.highlander.workloads.internal.RemovedCopies;
import dev.highlander.workloads.internal.RolloutRules;
import dev.highlander.workloads.internal.guard.failover.lease.ControllerWitness;
import dev.highlander.workloads.internal.guard.outage.NodeLoss;
import dev.highlander.workloads.internal.guard.outage.NodeLossReader;
import dev.highlander.workloads.internal.kinds.cron.CronStrategy;
import dev.highlander.workloads.internal.pipeline.apply.ApiReader;
import dev.highlander.workloads.internal.pipeline.apply.RecordStore;
import dev.highlander.workloads.internal.pipeline.desired.Rendering;
import dev.highlander.workloads.internal.pipeline.notify.Notifier;
import dev.highlander.workloads.internal.pipeline.notify.Sender;
import dev.highlander.workloads.internal.pipeline.notify.ServerProblem;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.internal.pipeline.status.UnknownStatus;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The singleton controller. It is a standby with a warm informer cache from its start, and reconciles from {@link #lead} to {@link #standDown}.
 *
 * <p>Thread-safe. Pods keep running when it is closed.
 */
public final class WorkloadController implements AutoCloseable {
    private static final int INJECTED_SYNC_SECONDS = 10;
    private static final Logger log = LoggerFactory.getLogger(WorkloadController.class);
    private static final Duration FIRST_SYNC = Duration.ofSeconds(1);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OBSERVER_TIMEOUT = Duration.ofMinutes(1);

    /** Empty on a standby. */
    private volatile Optional<LeaderTerm> term = Optional.empty();
    private final Thread warmUp = Thread.ofVirtual().name("workloads-warm-up").unstarted(this::warmUp);
    private final WorkloadListener listener;
    private final ControllerContext context;

    private WorkloadController(KubernetesClient client, Access access, WorkloadSettings settings, InstantSource clock,
            TimeSource time,
            WorkloadListener listener) {
        this.listener = listener;
        this.context = new ControllerContext(client, access, settings, clock, time, listener, this::changed,
                this::runsChanged);
        context.overrides.onTenantPause(() -> {
            recheck(_ -> true);
            listener.changed();
        });
    }

    /**
     * Starts a standby.
     *
     * @param client stays the caller's
     * @param configured the workloads of the config file
     * @param clock the time of day for schedules, statuses and events
     * @param time the clock for delays
     */
    public static WorkloadController start(KubernetesClient client, WorkloadSettings settings,
            List<Workload> configured, InstantSource clock,
            TimeSource time, WorkloadListener listener) {
        WorkloadController controller = new WorkloadController(client, Access.CLUSTER, settings, clock, time, listener);
        controller.configure(configured);
        controller.warmUp.start();
        return controller;
    }

    /**
     * Starts an observer of the custom resources in the settings' namespace, and waits for its caches. It reads no other namespace, accepts
     * {@link #orders}, and cannot lead.
     *
     * @param readsLeases whether the client may watch that namespace's Leases
     * @throws KubernetesClientException if the caches do not sync in time
     */
    public static WorkloadController observe(KubernetesClient client, WorkloadSettings settings, boolean readsLeases,
            InstantSource clock, TimeSource time) throws InterruptedException {
        WorkloadController observer = new WorkloadController(client,
                readsLeases ? Access.NAMESPACE : Access.NAMESPACE_WITHOUT_LEASES, settings, clock, time,
                new WorkloadListener() {});
        try {
            observer.context.leases.start(settings.namespace());
            if (!observer.context.informers.awaitSync(OBSERVER_TIMEOUT)
                    || !observer.context.leases.awaitSync(OBSERVER_TIMEOUT)) {
                throw new KubernetesClientException(
                        "its objects were not listed within " + OBSERVER_TIMEOUT.toSeconds() + " s");
            }
            observer.restoreTimelines();
            return observer;
        } catch (InterruptedException | RuntimeException e) {
            observer.close();
            throw e;
        }
    }

    /** Offers this controller as a witness to guarded workloads, as leader and as standby, until the result is closed. Its argument is no API. */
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

    /** Lets the expected outage of a workload take into account where the pods of the tenant's controllers run. */
    public void trackControllers(Supplier<List<Pod>> pods) {
        context.controllerPods = pods;
    }

    /** Whether the leader sees a guarded holder that does not write its Lease, so that it or its successor depends on every witness. */
    public boolean hasSilentHolder() {
        return context.guards.hasSilentHolder();
    }

    /** Lets guarded workloads go without a command. Call it before {@link #lead}; its parameter's type is no API. */
    public void readImagesFrom(ImageConfig.Source registries) {
        context.registries = registries;
    }

    /** Names the namespace of this controller's pod, where it keeps its notifications if it may. Call it before {@link #lead}. */
    public void runsIn(String namespace) {
        context.controllerNamespace = namespace;
    }

    /** Whether the informer cache has synced; nothing is reconciled before. */
    public boolean synced() {
        return context.informers.synced();
    }

    /** Replaces the workloads of the config file. */
    public void configure(List<Workload> configured) {
        if (!context.settings.singleServer() && configured.stream().anyMatch(WorkloadController::failsOver)) {
            // Also on a standby, which must know the silent servers when it takes over.
            context.heartbeats.watch();
        }
        context.predecessors.configure(configured).forEach(this::changed);
        listener.changed();
    }

    private static boolean failsOver(Workload workload) {
        return workload.spec().isPresent() && workload.spec().get().template().failsOver();
    }

    /** Says since when entries of the config file have been in force, if that is not when this controller got them. Call it before {@link #configure}. */
    public void configuredSince(Map<WorkloadKey, Instant> times) {
        context.desired.savedAt(times);
    }

    /** Sets the time zone of the schedules that name none; this machine's by default. */
    public void defaultTimeZone(ZoneId zone) {
        if (!zone.equals(context.desired.defaultZone())) {
            context.desired.defaultZone(zone);
            recheck(_ -> true);
        }
    }

    /** Says whether several servers share the store. A host program must then say where it runs, or it is refused. */
    public void severalServers(boolean several) {
        if (context.desired.severalServers(several)) {
            recheck(_ -> true);
        }
    }

    /** Whether objects from a config file are removed when this controller's has no entry for them, as they are by default. */
    public void pruneFileWorkloads(boolean prune) {
        context.desired.pruneFileWorkloads(prune);
        context.cache.present().forEach(context.predecessors::note);
        recheck(_ -> true);
    }

    /** Which processes have completed and how far cron jobs have come, as short opaque texts by workload, for {@link #importRunRecords} in another cluster. */
    public Map<String, String> runRecords() {
        return context.records.export();
    }

    /** Takes the {@link #runRecords} of another cluster, before {@link #lead}. For each workload the newer record counts. */
    public void importRunRecords(Map<String, String> exported) {
        context.records.importFrom(exported);
    }

    /** Whether any custom resource is this tenant's. */
    public boolean hasResources() {
        return context.cache.resources().anyMatch(context.cache::isOurs);
    }

    /** While no controller of the tenant leads, {@link #reports} show every status as unknown. */
    public void leaderless(boolean nobodyLeads) {
        context.statuses.leaderless(nobodyLeads);
        listener.changed();
    }

    /**
     * Marks the status of the tenant's custom resources as unknown; the next leader overwrites that. Waits for the API server.
     *
     * @param stillLeaderless asked before each write
     */
    public void markStatusUnknown(BooleanSupplier stillLeaderless) {
        context.cache.resources()
                .filter(context.cache::isOurs)
                .takeWhile(_ -> term.isEmpty() && stillLeaderless.getAsBoolean())
                .forEach(resource -> UnknownStatus.write(context.client, resource, context.clock.instant()));
    }

    /**
     * Becomes the leader. Returns at once; reconciling starts when the cache has synced.
     *
     * @throws IllegalStateException if it leads already
     */
    public synchronized void lead(Authority authority) {
        if (context.access != Access.CLUSTER) {
            throw new IllegalStateException("an observer of one namespace cannot lead");
        }
        if (term.isPresent()) {
            throw new IllegalStateException(
                    "already leading; step down before leading with epoch " + authority.epoch());
        }
        LeaderTerm next = new LeaderTerm(context, authority, this::runsChanged);
        context.statuses.leading(true);
        term = Optional.of(next);
        next.start();
    }

    /**
     * Leads only to stop every workload of the tenant in this cluster, because they are to run in another. The next {@link #lead} starts them again.
     * Claims of persistent sets stay.
     *
     * @throws IllegalStateException if it leads already
     */
    public synchronized void evacuate(Authority authority) {
        context.desired.evacuate(true);
        lead(authority);
    }

    /** Reconciles some workloads again, because they have just come to this leader. No effect on a standby. */
    public void recheck(Predicate<WorkloadKey> some) {
        LeaderTerm leader = term.orElse(null);
        if (leader == null) {
            return;
        }
        Stream<WorkloadKey> all = Stream.concat(context.allKeys(), context.injected.keys());
        all.filter(some).distinct().forEach(leader.queue()::enqueue);
    }

    /** Every desired workload, whichever controller reconciles it. */
    public Set<WorkloadKey> workloads() {
        return context.desired.keys();
    }

    /** The length of the work queue; zero on a standby. */
    public int waiting() {
        return term.map(leader -> leader.queue().metrics().ready()).orElse(0);
    }

    /** Whether the cache shows an object of the tenant's workloads, or has not synced. */
    public boolean occupied() {
        return !synced() || context.cache.present().findAny().isPresent();
    }

    /** Whether the API server confirms that the tenant has no pod in this cluster. */
    public boolean vacant() {
        if (occupied()) {
            return false;
        }
        PodList pods = context.client.pods()
                .inAnyNamespace()
                .withLabel(Marks.MANAGED_BY, Marks.MANAGER)
                .withLabel(Marks.TENANT, context.settings.identity().tenant())
                .list();
        return pods.getItems().isEmpty();
    }

    /** Becomes a standby again, after the writes in flight. Pods keep running. Idempotent. */
    public synchronized void standDown() {
        LeaderTerm leader = term.orElse(null);
        if (leader == null) {
            return;
        }
        term = Optional.empty();
        leader.close();
        context.guards.clear();
        context.statuses.leading(false);
        context.desired.evacuate(false);
        listener.changed();
    }

    /** The status of every workload, in the order of their keys; complete only once {@link #synced}. */
    public List<WorkloadReport> reports() {
        return workloads().stream().map(context::report).toList();
    }

    /** The status of the removed workloads whose pods are still stopping, or whose runs go on. */
    public List<WorkloadReport> stoppingReports() {
        return Stream.concat(context.predecessors.stopping(), context.removedJobs.finishing().stream()).distinct()
                .map(context::report).toList();
    }

    /** The status of the jobs of one name that have left the config file, and whose history is kept. */
    public List<WorkloadReport> removedJobReports(String name) {
        return context.removedJobs.keys().stream().filter(key -> key.name().equals(name)).map(context::report).toList();
    }

    /** Sets how long the history of a job that has left the config file is kept; 30 days by default. */
    public void keepRemovedJobs(Duration duration) {
        context.removedJobs.keepFor(duration);
    }

    /** What the last edits of the config file leave running or do not start, as lines for people. */
    public List<String> describeEdit(List<WorkloadKey> added, List<WorkloadKey> changed) {
        return new EditNotes(context).of(added, changed);
    }

    /** The status of the workloads that {@code inject} has guarded, in the order of their keys. The controller only follows their Leases. */
    public List<WorkloadReport> injectedReports() {
        List<WorkloadReport> reports = new ArrayList<>();
        for (WorkloadKey key : context.injected.keys().sorted().toList()) {
            context.injectedReports.of(key).ifPresent(reports::add);
        }
        return Collections.unmodifiableList(reports);
    }

    /** The {@link #reports} of the workloads with one name, in any namespace. */
    public List<WorkloadReport> reports(String name) {
        Stream<WorkloadKey> named = context.desired.unsortedKeys().filter(key -> key.name().equals(name));
        return named.distinct().sorted().map(context::report).toList();
    }

    /** Everything that is known of one workload, from memory. */
    public WorkloadInspection inspect(WorkloadKey key) {
        return context.injectedReports.inspect(key).orElseGet(() -> inspectOwn(key));
    }

    /** How far a declared workload has followed its spec, from memory. The result's type is no API. */
    public RolloutRules progress(WorkloadKey key) {
        Snapshot snapshot = context.snapshots.readOrBare(key, OptionalLong.empty());
        return new RolloutRules(snapshot, context.report(key).status(),
                new RemovedCopies(context.cache, context.desired).of(snapshot));
    }

    /** Which pods the declared workloads still want, once {@link #synced}. The result's type is no API. */
    public AppliedWorkloads applied() {
        return new AppliedWorkloads(context.snapshots, context.cache, new ApiReader(context.client));
    }

    /** What the loss of a guarded workload's node would take, as a JSON tree; empty without a guarded pod. Waits for the API server. */
    public Map<String, Object> expectedOutage(WorkloadKey key) {
        return context.access == Access.CLUSTER ? context.outages.of(key) : Map.of();
    }

    /** Whether a guarded workload would survive the loss of its node, as a JSON tree from memory; empty if it has no verdict. */
    public Map<String, Object> verdict(WorkloadKey key) {
        return context.verdicts.of(key);
    }

    /** Brings each {@link #verdict} up to date. Call it every few seconds, from a thread that may wait for the API server. */
    public void refreshVerdicts() {
        if (synced()) {
            context.verdicts.refresh(context.guardTargets(), context.asController(), hasSilentHolder());
        }
    }

    /**
     * The cluster's {@code nodes} and, if the node exists, what its {@code loss} would do, as a JSON tree. Waits for the API server.
     *
     * @param node empty for the first
     */
    public Map<String, Object> nodeLoss(String node) {
        NodeLossReader reader = new NodeLossReader(context.client, context.verdicts.reader());
        List<String> nodes = reader.nodes();
        String lostNode = node.isEmpty() && !nodes.isEmpty() ? nodes.getFirst() : node;
        Optional<NodeLoss> loss = reader.read(lostNode, context.guardTargets(), _ -> context.asController(),
                this::findNodeLossPolicy);
        return loss.isEmpty() ? Map.of("nodes", nodes) : Map.of("nodes", nodes, "loss", loss.get().document());
    }

    private Optional<NodeLossPolicy> findNodeLossPolicy(WorkloadKey key) {
        Snapshot snapshot = context.snapshots.readOrBare(key, OptionalLong.empty());
        return snapshot.rendering().map(rendering -> rendering.spec() instanceof ServiceSpec service
                ? service.effectiveNodeLossPolicy()
                : ((ProcessSpec) rendering.spec()).nodeLossPolicy());
    }

    private WorkloadInspection inspectOwn(WorkloadKey key) {
        Snapshot snapshot = context.snapshots.readOrBare(key, OptionalLong.empty());
        WorkloadReport report = context.report(key);
        Optional<WorkloadSpec> spec = snapshot.rendering().map(Rendering::spec);
        return new WorkloadInspection(report, spec, snapshot.observed().pods(), CronStrategy.state(snapshot),
                snapshot.history().lastExit(), context.holders.of(key));
    }

    /** Whether an object is this tenant's, or was created for one of its workloads. An object that is not cached is judged by its name. */
    public boolean concerns(ObjectReference about) {
        return context.cache.concerns(about,
                other -> context.injected.concerns(other) || context.desired.isNamedAfterWorkload(other));
    }

    /** Completes when {@link #concerns} knows the tenant's objects. */
    public CompletionStage<Void> whenObjectsKnown() {
        // The controller may lack the right to list injected objects.
        return CompletableFuture.allOf(context.informers.whenSynced(), context.injected.whenSynced()
                .completeOnTimeout(null, INJECTED_SYNC_SECONDS, TimeUnit.SECONDS));
    }

    /** The custom resources that this tenant neither serves nor takes a spec from. */
    public List<WorkloadResource> foreignResources() {
        return context.cache.resources().filter(this::isForeign).toList();
    }

    private boolean isForeign(WorkloadResource resource) {
        return !context.cache.isOurs(resource) && context.desired.referrers(resource.key()).isEmpty();
    }

    /** Every pod of this tenant, also those of injected workloads. */
    public List<Pod> pods() {
        List<Pod> pods = new ArrayList<>(context.cache.pods().toList());
        for (WorkloadKey key : context.injected.keys().toList()) {
            context.injected.get(key).ifPresent(workload -> pods.addAll(workload.pods()));
        }
        return Collections.unmodifiableList(pods);
    }

    /** Operator commands, which a standby accepts too. */
    public WorkloadOrders orders() {
        return orders("");
    }

    /** The same, with an author for the runs that they start or stop and the workloads that they suspend. */
    public WorkloadOrders orders(String author) {
        return new WorkloadOrders(context.client, context.desired, context.overrides, context.snapshots,
                context.records, context.injectedReports, context.leases, context::podsOf,
                context.settings.identity().tenant(), context.access != Access.CLUSTER, context.clock, author);
    }

    /** A cron job's runs with their kept output, the newest first. Waits for the API server. */
    public List<RecordedRun> runs(WorkloadKey key) {
        return context.runs.list(key).reversed();
    }

    /** The workloads' namespaces, unless one of them is a container. */
    public Optional<Set<String>> hostOnlyNamespaces() {
        Set<String> namespaces = new TreeSet<>();
        for (WorkloadKey key : context.desired.unsortedKeys().toList()) {
            WorkloadSpec spec = findDeclaredSpec(key);
            if (spec != null && !spec.template().isHostProgram()) {
                return Optional.empty();
            }
            namespaces.add(key.namespace());
        }
        return injectedReports().isEmpty() ? Optional.of(namespaces) : Optional.empty();
    }

    /** Sends what is due, if this controller leads. Call it every second, from one thread that may wait for the API server. Its types are no API. */
    public Notifier.Status sendNotifications(Sender sender) {
        return sendNotifications(sender, Map.of());
    }

    /** The same, and reports the server's present problems with their causes. */
    public Notifier.Status sendNotifications(Sender sender, Map<ServerProblem, String> problems) {
        Optional<Notifier> notifier = term.flatMap(LeaderTerm::notifier);
        return notifier.isPresent() ? notifier.get().tick(sender, problems) : Notifier.Status.STANDBY;
    }

    /** The logs of workloads. */
    public WorkloadLogs logs() {
        return new WorkloadLogs(context.client, context::podsOf, context.records, context.runs, context.holders,
                this::isHostProgram, context.clock);
    }

    private boolean isHostProgram(WorkloadKey key) {
        WorkloadSpec spec = findDeclaredSpec(key);
        return spec == null ? context.removedJobs.isHostProgram(key) : spec.template().isHostProgram();
    }

    private @Nullable WorkloadSpec findDeclaredSpec(WorkloadKey key) {
        Optional<Workload> workload = context.desired.declared(key).valid();
        return workload.flatMap(Workload::spec).orElse(null);
    }

    /** How many workloads failed their last reconciliation; zero on a standby. */
    public int failing() {
        return term.map(leader -> leader.queue().failing()).orElse(0);
    }

    /** Why one of the {@link #failing} workloads fails; empty if none does. */
    public Optional<String> failure() {
        return term.flatMap(LeaderTerm::failure);
    }

    @Override
    public void close() {
        warmUp.interrupt();
        standDown();
        context.close();
    }

    /** For tests: whether no reconciliation runs or is ready to run. */
    boolean isIdle() {
        return term.map(LeaderTerm::isIdle).orElse(true);
    }

    /** For tests, which compare the caches with the API server. */
    ControllerContext context() {
        return context;
    }

    /** Plans every workload once, so that a takeover finds the renderings cached and the classes loaded. */
    private void warmUp() {
        try {
            if (!context.informers.awaitSync(FIRST_SYNC)) {
                RecordStore.installDefinition(context.client);
            }
            while (!context.informers.awaitSync(SYNC_TIMEOUT)) {
                log.debug("waiting for the informer cache");
            }
            restoreTimelines();
            context.renderings.detectVersion(context.client);
            Set<WorkloadKind> loaded = EnumSet.noneOf(WorkloadKind.class);
            for (WorkloadKey key : workloads()) {
                if (term.isPresent() || Thread.interrupted()) {
                    return;
                }
                context.report(key);
                if (loaded.add(key.kind())) {
                    // The first serialization of a type takes a tenth of a second.
                    Stream.concat(context.cache.mainObjectsOf(key), context.cache.resource(key).stream())
                            .forEach(context.client.getKubernetesSerialization()::clone);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private void restoreTimelines() {
        context.holders.synced(this::isKnown, context.timelines.all());
        context.timelines.restored();
    }

    private boolean isKnown(WorkloadKey key) {
        return context.desired.isDeclared(key) || context.injected.isKnown(key)
                || context.timelines.get(key).isPresent();
    }

    private void changed(WorkloadKey key) {
        runsChanged(key);
        term.ifPresent(leader -> leader.enqueueGuard(key));
    }

    /** Informers call this before {@link #context} is set, but there is no term by then. */
    private void runsChanged(WorkloadKey key) {
        LeaderTerm leader = term.orElse(null);
        if (leader != null) {
            context.predecessors.note(key);
            leader.enqueue(key);
            context.desired.referrers(key).forEach(leader.queue()::enqueue);
        }
        listener.changed();
    }
}
