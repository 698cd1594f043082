package dev.highlander.workloads.controller;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.controller.ControllerContext.Access;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.report.logs.WorkloadLogs;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The singleton controller. It is a standby with a warm informer cache from its start, and reconciles from {@link #lead} to {@link #standDown}.
 *
 * <p>Thread-safe. Pods keep running when it is closed.
 */
public final class WorkloadController implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WorkloadController.class);
    private static final Duration FIRST_SYNC = Duration.ofSeconds(1);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OBSERVER_TIMEOUT = Duration.ofMinutes(1);

    /** Empty on a standby. */
    private volatile Optional<LeaderTerm> term = Optional.empty();
    private final Thread warmUp = Thread.ofVirtual().name("workloads-warm-up").unstarted(this::warmUp);
    private final WorkloadListener listener;
    private final ControllerContext context;

    private WorkloadController(KubernetesClient client, Access access, WorkloadSettings settings,
            ControllerEnvironment environment, WorkloadListener listener) {
        this.listener = listener;
        this.context = new ControllerContext(client, access, settings, environment, listener, this::changed,
                this::runsChanged);
        context.overrides.onTenantPause(() -> {
            recheckAll();
            listener.changed();
        });
    }

    /**
     * Starts a standby.
     *
     * @param client stays the caller's
     * @param configured the workloads of the config file
     */
    public static WorkloadController start(KubernetesClient client, WorkloadSettings settings,
            List<Workload> configured, ControllerEnvironment environment, WorkloadListener listener) {
        WorkloadController controller = new WorkloadController(client, Access.CLUSTER, settings, environment, listener);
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
                readsLeases ? Access.NAMESPACE : Access.NAMESPACE_WITHOUT_LEASES, settings,
                ControllerEnvironment.of(clock, time), new WorkloadListener() {});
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

    /** What this controller knows. */
    public WorkloadQueries queries() {
        return new WorkloadQueries(context, () -> term);
    }

    /** Operator commands, which a standby accepts too. */
    public WorkloadOrders orders() {
        return new WorkloadOrders(context, "");
    }

    /** The options that may change while it runs. */
    public WorkloadOptions options() {
        return new WorkloadOptions(context, this::recheckAll);
    }

    /** The work that the caller starts or schedules. */
    public ControllerTasks tasks() {
        return new ControllerTasks(context, () -> term);
    }

    /** Its part in a move to or from another cluster. */
    public ClusterMoves clusterMoves() {
        return new ClusterMoves(context, this::evacuate);
    }

    /** The logs of workloads. */
    public WorkloadLogs logs() {
        return new WorkloadLogs(context.client, context::podsOf, context.records, context.runs, context.holders,
                this::isHostProgram, context.clock);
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

    /** See {@link ClusterMoves#evacuate}. */
    private synchronized void evacuate(Authority authority) {
        context.desired.evacuate(true);
        lead(authority);
    }

    private boolean isHostProgram(WorkloadKey key) {
        WorkloadSpec spec = context.findDeclaredSpec(key);
        return spec == null ? context.removedJobs.isHostProgram(key) : spec.template().isHostProgram();
    }

    private void recheckAll() {
        tasks().recheck(_ -> true);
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
            for (WorkloadKey key : context.desired.keys()) {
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
