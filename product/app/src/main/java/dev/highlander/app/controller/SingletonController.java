package dev.highlander.app.controller;

import dev.highlander.app.connect.Clusters;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.connect.stores.OwnershipStores;
import dev.highlander.app.controller.config.LocalWorkloads;
import dev.highlander.app.controller.config.WorkloadSet;
import dev.highlander.app.controller.config.WorkloadSupply;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.ownership.Elector;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.ownership.ElectorContext;
import dev.highlander.ownership.ElectorStatus;
import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.clusters.ClusterId;
import dev.highlander.workloads.clusters.Neighbours;
import dev.highlander.workloads.clusters.NotesInCluster;
import dev.highlander.workloads.controller.ControllerEnvironment;
import dev.highlander.workloads.controller.WorkloadController;
import dev.highlander.workloads.injected.label.LabelWebhooks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The singleton controller with its elector. It reconciles while it holds the tenant's leader lease. */
public final class SingletonController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SingletonController.class);

    private final WorkloadController workloads;
    private final Elector elector;
    private final LeadershipHistory history;
    private final OwnershipStore store;
    private final Optional<ActiveClusterWatch> clusters;
    private final LeaderlessWatch leaderless;
    private final ClusterReach reach;
    private volatile Runnable afterHandOver = () -> {};
    private volatile Supplier<List<Pod>> controllerPods = List::of;

    private SingletonController(WorkloadController workloads, Elector elector, LeadershipHistory history,
            OwnershipStore store, Optional<ActiveClusterWatch> clusters, LeaderlessWatch leaderless,
            ClusterReach reach) {
        this.reach = reach;
        this.leaderless = leaderless;
        this.workloads = workloads;
        this.elector = elector;
        this.history = history;
        this.store = store;
        this.clusters = clusters;
    }

    /**
     * Starts the controller.
     *
     * @param alone whether its tenant is the only one in the cluster, and so serves the custom resources of all
     *     namespaces
     * @param client the cluster's client; the caller closes it
     * @param store the lease store; the caller closes it
     * @param announce receives a line for each change of leadership; must not block
     * @param changed called on every change that the console shows; must not block
     */
    public static SingletonController start(HighlanderConfig config, boolean alone, KubernetesClient client,
            OwnershipStore store, TimeSource time, InstantSource clock, HighlanderMetrics metrics,
            Consumer<String> announce, Runnable changed) {
        return start(config, alone, false, client, store, time, clock, metrics, announce, changed,
                new WorkloadListener() {}, LocalWorkloads.of(config));
    }

    static SingletonController start(HighlanderConfig config, boolean alone, boolean singleServer,
            KubernetesClient client,
            OwnershipStore store, TimeSource time, InstantSource clock, HighlanderMetrics metrics,
            Consumer<String> announce, Runnable changed, WorkloadListener warnings, WorkloadSupply supply) {
        WorkloadSettings settings = WorkloadSettings.of(
                new RenderIdentity(config.id(), config.cluster().name(), config.tenant(),
                        GuardStoreUrl.of(config, store)),
                config.namespace(), alone)
                .withSingleServer(singleServer).within(config.leader().lockTtl())
                .withGuardImage(GuardImage.of(config, client))
                .withGuard(GuardImage.withArchitecture(config));
        CompletableFuture<Elector> candidate = new CompletableFuture<>();
        AtomicReference<Optional<SingletonController>> started = new AtomicReference<>(Optional.empty());
        ControllerEnvironment environment = new ControllerEnvironment(clock, time, Clusters.podNamespace(client),
                () -> started.get().map(self -> self.controllerPods.get()).orElse(List.of()),
                GuardImage.registries(config.guard().registries()));
        WorkloadSet first = supply.current();
        WorkloadController workloads = WorkloadController.start(client, settings, first.workloads(), environment,
                new WorkloadMetrics(metrics, warnings, changed,
                        () -> started.get().flatMap(self -> self.clusters).ifPresent(ActiveClusterWatch::wake),
                        (seen, why) -> {
                            announce.accept("was fenced by the API server: " + why);
                            CompletableFuture<Void> _ = candidate.thenAccept(elector -> giveUp(elector, seen));
                        }));
        workloads.options().configuredSince(first.savedAt());
        first.zone().ifPresent(workloads.options()::defaultTimeZone);
        workloads.options().severalServers(first.severalServers());
        workloads.options().pruneFileWorkloads(first.prune());
        Runnable stepDown = () -> {
            CompletableFuture<Void> _ = candidate.thenAccept(Elector::handOver);
        };
        supply.connect(next -> configure(workloads, next), stepDown);
        // Warms up the connection and the classes that a new leader needs to raise the fence.
        store.fence().highest(OwnershipStores.leaderLease(config.tenant())).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.info("event=fence-not-read reason=\"{}\"", MissingPermission.explain(failure.toString()));
            }
        });
        LeadershipHistory history = new LeadershipHistory(config.id(), clock, time, metrics);
        ElectorConfig election = ElectorConfig
                .builder(OwnershipStores.leaderLease(config.tenant()).toString(), config.id())
                .ttl(config.leader().lockTtl())
                .renewal(config.leader().renewInterval())
                .build();
        LeaseStore allowed = config.remainsFollower()
                ? new FollowerLeases(store.leases(), config.leader().renewInterval(), () -> true)
                : store.leases();
        LeaseStore leases = new MeteredLeaseStore(allowed, time, metrics, lease -> {
            if (lease.name().equals(OwnershipStores.leaderLease(config.tenant()))) {
                history.seen(lease, config.leader().lockTtl());
            }
        });
        Optional<ActiveClusterWatch> clusters = store.type().spansClusters()
                ? Optional.of(ActiveClusterWatch.start(
                        new ActiveClusterWatch.Parts(workloads, leases, store.fence(), time, metrics,
                                () -> started.get().filter(self -> self.leaderless.leaderless()).isPresent(),
                                () -> started.get().ifPresent(self -> self.elector.handOver()), announce),
                        config,
                        ClusterId.of(client, config.cluster().name()), neighbours(config, client)))
                : Optional.empty();
        ClusterReach reach = new ClusterReach(() -> store.fence().highest(OwnershipStores.leaderLease(config.tenant())),
                config.leader(),
                time,
                () -> {
                    started.get().ifPresent(self -> self.yieldToStandby(announce));
                    changed.run();
                });
        workloads.tasks().trackConnection(reach::connectedSince);
        // Taking the lease without being able to act would only keep it from a controller that can.
        LeaseStore candidacy = new FollowerLeases(clusters.<LeaseStore>map(ActiveClusterWatch::affinity).orElse(leases),
                config.leader().renewInterval(), () -> reach.trouble().isPresent() || supply.whyNotLead().isPresent());
        Elector elector = Elector.start(election, ElectorContext.of(candidacy, time)
                .withFence(store.fence()),
                new LeaderCallbacks(workloads, supply, stepDown, clusters, history,
                        stepDownNotice(config, client, store), announce,
                        changed));
        candidate.complete(elector);
        store.place().onElsewhere(elector::handOver);
        store.place().meter(metrics);
        SingletonController controller = new SingletonController(workloads, elector, history, store, clusters,
                LeaderlessWatch.start(elector, workloads, time, config.leader().lockTtl(), leases,
                        OwnershipStores.leaderLease(config.tenant())),
                reach);
        started.set(Optional.of(controller));
        reach.start();
        return controller;
    }

    /** What the label's webhooks decide under a configuration. */
    public static LabelWebhooks labelAdmission(HighlanderConfig config, boolean everyNamespace,
            KubernetesClient client) {
        return new LabelWebhooks(client, settings(config, everyNamespace, client),
                GuardImage.registries(config.guard().registries()), GuardImage.pullSecrets(client),
                InstantSource.system());
    }

    /** The settings with which a configuration's workloads are rendered, apart from those of its lease store. */
    public static WorkloadSettings settings(HighlanderConfig config, boolean everyNamespace, KubernetesClient client) {
        return WorkloadSettings
                .of(new RenderIdentity(config.id(), config.cluster().name(), config.tenant()), config.namespace(),
                        everyNamespace)
                .withGuardImage(GuardImage.of(config, client)).withGuard(GuardImage.withArchitecture(config));
    }

    /** An in-memory store has no other controller. */
    private static Optional<StepDownNotice> stepDownNotice(HighlanderConfig config, KubernetesClient client,
            OwnershipStore store) {
        KubernetesFence fence = new KubernetesFence(client, config.namespace(), config.tenant());
        return switch (store.type()) {
            case MEMORY -> Optional.empty();
            case DATABASE, RAFT -> Optional.of(new StepDownNotice(fence, Duration.ZERO));
            case REDIS, LEASE ->
                Optional.of(new StepDownNotice(fence, config.leader().lockTtl().multipliedBy(9).dividedBy(10)));
        };
    }

    private static Neighbours neighbours(HighlanderConfig config, KubernetesClient client) {
        return config.cluster().lossPolicy() == NodeLossPolicy.REPLACE
                ? new NotesInCluster(client, config.namespace(), KubernetesFence.suffix(config.tenant()))
                : Neighbours.NONE;
    }

    /** The fence has rejected this leader: it gives up its lease, and remembers the fence's epoch. */
    private static void giveUp(Elector elector, OptionalLong seen) {
        if (seen.isPresent()) {
            Epoch epoch = new Epoch(seen.getAsLong());
            elector.ownership().ifPresent(ownership -> ownership.markFenced(epoch));
        } else {
            elector.handOver();
        }
    }

    /** Steps down. An in-memory store has no standby to step down for. */
    private void yieldToStandby(Consumer<String> announce) {
        if (store.type() == StorageType.MEMORY) {
            return;
        }
        if (elector.isOwner()) {
            announce.accept("steps down: " + reach.trouble().orElse("cannot reach the cluster"));
        }
        // Even without the lease, because only the Raft leader can acquire it.
        var _ = handOver(Optional.empty()).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.warn("event=step-down-failed reason=\"{}\"", failure.toString());
            }
        });
    }

    /** Takes the workloads of a changed file. Pruning is never on while they are incomplete. */
    private static void configure(WorkloadController workloads, WorkloadSet next) {
        if (!next.prune()) {
            workloads.options().pruneFileWorkloads(false);
        }
        workloads.options().configuredSince(next.savedAt());
        next.zone().ifPresent(workloads.options()::defaultTimeZone);
        workloads.options().severalServers(next.severalServers());
        workloads.configure(next.workloads());
        if (next.prune()) {
            workloads.options().pruneFileWorkloads(true);
        }
    }

    /** Sets what {@link #close} does once leadership is handed over, while the caches still follow the cluster. */
    void afterHandOver(Runnable step) {
        afterHandOver = step;
    }

    /** Says where the pods of the tenant's controllers are found. */
    void trackControllers(Supplier<List<Pod>> pods) {
        controllerPods = pods;
    }

    WorkloadController workloads() {
        return workloads;
    }

    LeadershipHistory history() {
        return history;
    }

    OwnershipStore store() {
        return store;
    }

    ElectorStatus election() {
        return elector.status();
    }

    /** The present ownership, if this controller has it. */
    Optional<Ownership> ownership() {
        return elector.ownership();
    }

    /** The cluster in which the tenant's workloads may run, as far as is known; this one's if there are no others. */
    Optional<String> activeCluster() {
        return clusters.map(ActiveClusterWatch::active).filter(name -> !name.isEmpty());
    }

    /** The cluster whose workloads must stop before this leader starts any. */
    Optional<String> waitsForCluster() {
        return clusters.map(ActiveClusterWatch::waitsFor).filter(name -> !name.isEmpty());
    }

    /** Whether the workloads run in another cluster, so that this controller does not stand for election. */
    boolean passive() {
        return clusters.filter(ActiveClusterWatch::passive).isPresent();
    }

    /** Why this controller cannot reach its cluster, if it has not for longer than a lease. */
    Optional<String> unreachable() {
        return reach.trouble();
    }

    /** Why the store does not tell which cluster is active, if it does not. Without that a leader starts nothing. */
    Optional<String> activeClusterTrouble() {
        return clusters.map(ActiveClusterWatch::trouble).filter(text -> !text.isEmpty());
    }

    /** Why the tenant's workloads are not reconciled, beyond what the elector reports. */
    Optional<String> trouble() {
        return activeClusterTrouble()
                .or(() -> waitsForCluster().map(other -> "waits until cluster " + other + " has stopped its workloads"))
                .or(() -> Optional.of("no controller leads")
                        .filter(_ -> leaderless.leaderless() && !elector.isOwner()));
    }

    /** Who leads, as far as this controller knows. */
    Optional<String> leader() {
        return Optional.ofNullable(elector.status().owner()).map(HolderId::name);
    }

    /**
     * Waits until a leader is known, up to a timeout.
     *
     * @return the leader's id, which may be this controller's; empty after the timeout
     */
    Optional<String> awaitLeader(Duration longest) throws InterruptedException {
        return elector.await(longest).map(Ownership::holder).map(HolderId::name).or(this::leader);
    }

    /**
     * Hands leadership over and goes on as a candidate.
     *
     * @param successor the preferred next leader; any if empty
     * @return completes when the lease is released, or was lost meanwhile
     */
    CompletionStage<Void> handOver(Optional<String> successor) {
        CompletionStage<?> invited = successor.filter(_ -> elector.isOwner())
                .<CompletionStage<?>>flatMap(name -> clusters.map(watch -> watch.affinity().invite(name)))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
        return invited.thenCompose(_ -> store.place().giveWay(successor))
                .thenCompose(_ -> successor.map(elector::handOver).orElseGet(elector::handOver));
    }

    @Override
    public void close() {
        reach.close();
        leaderless.close();
        boolean led = elector.isOwner();
        if (led) {
            store.place().giveWay(Optional.empty()).toCompletableFuture().join();
        }
        elector.close();
        clusters.ifPresent(ActiveClusterWatch::close);
        if (led) {
            leaderless.markUnlessSucceeded(store.type() == StorageType.MEMORY);
        }
        if (store.type() != StorageType.MEMORY) {
            leaderless.markIfUninstalled(store.fence());
        }
        afterHandOver.run();
        workloads.close();
    }
}
