package dev.highlander.app.controller;

import dev.highlander.app.cli.Version;
import dev.highlander.app.connect.stores.OwnershipStore;
import dev.highlander.app.controller.console.WorkloadDetails;
import dev.highlander.app.controller.shards.ShardWatch;
import dev.highlander.console.model.ConfigurationView;
import dev.highlander.console.model.ControllerStatus;
import dev.highlander.console.model.ControllersView;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.LeaderControl;
import dev.highlander.console.model.LeadershipChange;
import dev.highlander.console.model.PauseView;
import dev.highlander.console.model.PodView;
import dev.highlander.console.model.RaftView;
import dev.highlander.console.model.Readiness;
import dev.highlander.console.model.RefusedException;
import dev.highlander.console.model.ServerControl;
import dev.highlander.console.model.ShardsView;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.StoreView;
import dev.highlander.console.model.WorkloadControl;
import dev.highlander.console.model.WorkloadDetail;
import dev.highlander.console.model.WorkloadStatusView;
import dev.highlander.ownership.ElectorStatus;
import dev.highlander.ownership.EpochRegression;
import dev.highlander.ownership.Ownership;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.controller.WorkloadInspection;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The console's view of a controller, and its operations. All reads are from memory, except for the output of a failed job. */
public final class ControllerView implements StatusSource, LeaderControl {
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(30);

    private final HighlanderConfig config;
    private final SingletonController controller;
    private final RecentEvents events;
    private final ShardWatch shards;
    private final Supplier<Optional<String>> clusterTrouble;
    private final InstantSource clock;
    private final Instant startedAt;
    private final SharedListing<WorkloadReport> reports;
    private final AtomicReference<Supplier<Optional<ConfigurationView>>> configuration = new AtomicReference<>(
            Optional::empty);
    private volatile Supplier<Optional<String>> whyNotLead = Optional::empty;
    private volatile Supplier<Optional<String>> peerProblem = Optional::empty;
    private volatile Supplier<Optional<String>> clockProblem = Optional::empty;
    private volatile Optional<ServerControl> servers = Optional.empty();
    private volatile boolean serverStarting;
    private volatile Optional<String> configMismatch = Optional.empty();
    private volatile Supplier<Optional<String>> filesNotInForce = Optional::empty;
    private volatile Supplier<List<ControllersView.Controller>> standbys = List::of;

    /**
     * Creates the view.
     *
     * @param clusterTrouble what is wrong with the cluster's storage, if anything; must answer from memory
     */
    public ControllerView(HighlanderConfig config, SingletonController controller, RecentEvents events,
            ShardWatch shards,
            Supplier<Optional<String>> clusterTrouble, InstantSource clock) {
        this.config = config;
        this.controller = controller;
        this.events = events;
        this.shards = shards;
        this.clusterTrouble = clusterTrouble;
        this.clock = clock;
        this.startedAt = clock.instant();
        this.reports = new SharedListing<>(() -> Stream
                .of(controller.workloads().queries().reports(), controller.workloads().queries().injectedReports(),
                        controller.workloads().queries().stoppingReports())
                .flatMap(List::stream)
                .toList(), clock);
    }

    /** Sets the source of the configuration that is shown. */
    void configuration(Supplier<Optional<ConfigurationView>> shown) {
        configuration.set(shown);
    }

    @Override
    public Optional<ConfigurationView> configuration() {
        return configuration.get().get();
    }

    void whyNotLead(Supplier<Optional<String>> source) {
        whyNotLead = source;
    }

    void peerProblem(Supplier<Optional<String>> source) {
        peerProblem = source;
    }

    void clockProblem(Supplier<Optional<String>> source) {
        clockProblem = source;
    }

    void serverStarting(boolean starting) {
        serverStarting = starting;
    }

    @Override
    public boolean isServerStarting() {
        return serverStarting;
    }

    void servers(ServerControl control) {
        servers = Optional.of(control);
    }

    @Override
    public Optional<ServerControl> servers() {
        return servers;
    }

    @Override
    public Optional<Set<String>> hostOnlyNamespaces() {
        if (servers.isEmpty() || !shards().divisions().isEmpty()) {
            return Optional.empty();
        }
        return controller.workloads().queries().hostOnlyNamespaces();
    }

    void filesNotInForce(Supplier<Optional<String>> source) {
        filesNotInForce = source;
    }

    void configMismatch(Optional<String> found) {
        configMismatch = found;
    }

    @Override
    public Optional<String> configMismatch() {
        return filesNotInForce.get().or(() -> configMismatch);
    }

    @Override
    public ControllerStatus controller() {
        ElectorStatus election = controller.election();
        List<LeadershipChange> changes = controller.history().newestFirst();
        Optional<Ownership> ownership = controller.ownership();
        boolean leads = ownership.isPresent();
        Optional<LeadershipChange> newest = changes.stream().findFirst();
        Optional<Duration> remaining = ownership.map(Ownership::remaining);
        ControllerStatus.Leadership leadership = new ControllerStatus.Leadership(leads,
                ownership.map(held -> held.epoch().value()).orElse(election.lastLease() == null
                        ? 0L
                        : election.lastLease().epoch().value()),
                // Without its store it knows only who led before.
                leads || store().connected() ? controller.leader().orElse("") : "",
                changes.stream().map(LeadershipChange::from).filter(from -> !from.isEmpty()).findFirst().orElse(""),
                leads ? newest.map(LeadershipChange::timestamp) : Optional.empty(),
                newest.map(LeadershipChange::timestamp), newest.map(LeadershipChange::reason).orElse(""),
                controller.history().count(), controller.history().failovers(), config.leader().lockTtl(),
                remaining.orElse(Duration.ZERO));
        String trouble = trouble(election);
        boolean degraded = !trouble.isEmpty();
        return new ControllerStatus(config.id(), config.tenant(), config.cluster().name(), Version.text(),
                "java" + Runtime.version().feature(), startedAt,
                degraded ? ControllerStatus.State.Degraded : ControllerStatus.State.Normal, leadership, store(),
                clusterHealthy(), trouble);
    }

    /** The reasons why this controller is not ready; empty if it is. */
    private String trouble(ElectorStatus election) {
        return Stream
                .of(controller.unreachable(), raft().map(RaftView::waiting).filter(reason -> !reason.isEmpty()),
                        Optional.ofNullable(election.regression()).map(EpochRegression::message),
                        Optional.ofNullable(election.trouble()).map(MissingPermission::explain), clusterTrouble.get(),
                        whyNotLead.get(), controller.trouble(),
                        configuration().map(ConfigurationView::refused).filter(refused -> !refused.isEmpty())
                                .map(refused -> "the changed configuration was rejected: " + refused),
                        configMismatch(), peerProblem.get(), clockProblem.get(),
                        Optional.of("cannot list the cluster's objects; the log names the missing permission or CRD")
                                .filter(_ -> !controller.workloads().queries().synced()
                                        && clock.instant().isAfter(startedAt.plus(SYNC_TIMEOUT))),
                        // Any other failure, such as a full quota, is the workload's own, and shows in its status.
                        controller.workloads().queries().failure().flatMap(MissingPermission::in)
                                .map(denial -> "cannot reconcile a workload: " + denial))
                .flatMap(Optional::stream).findFirst().orElse("");
    }

    private boolean clusterHealthy() {
        return controller.workloads().queries().synced() && clusterTrouble.get().isEmpty()
                && controller.unreachable().isEmpty();
    }

    @Override
    public Readiness readiness() {
        if (!clusterHealthy()) {
            return Readiness.not("cluster health issue");
        }
        Optional<String> raft = controller.store().place().whyNotReady();
        if (raft.isPresent()) {
            return Readiness.not("error: " + raft.get());
        }
        StoreView store = store();
        String cause = controller.election().trouble();
        if (!store.connected() && store.type().equals("lease") && cause != null) {
            // The cluster is healthy, so it has rejected the Lease, as it does in a namespace that does not exist.
            return Readiness.not("error: " + MissingPermission.explain(cause));
        }
        if (!store.connected()) {
            return Readiness.not(store.type().equals("redis")
                    ? "redis connection issue"
                    : "error: the store " + store.type() + " does not answer");
        }
        if (controller.activeClusterTrouble().isPresent()) {
            return Readiness.not("error: the store " + store.type() + " has not reported which cluster is active");
        }
        // A standby is ready too, because it can take over.
        if (controller.leader().isPresent() || controller.passive()) {
            return Readiness.READY;
        }
        return Readiness.not(cause == null ? "recent leadership change" : "error: " + MissingPermission.explain(cause));
    }

    @Override
    public List<WorkloadStatusView> workloads() {
        return views(reports.get());
    }

    @Override
    public List<WorkloadStatusView> workloads(String name) {
        List<WorkloadReport> named = Stream.concat(controller.workloads().queries().reports(name).stream(),
                controller.workloads().queries().injectedReports().stream()
                        .filter(report -> report.key().name().equals(name)))
                .toList();
        // A workload that moves to another namespace does not make its name ambiguous.
        if (named.isEmpty()) {
            named = controller.workloads().queries().stoppingReports().stream()
                    .filter(report -> report.key().name().equals(name))
                    .toList();
        }
        return views(named);
    }

    @Override
    public List<WorkloadStatusView> removedJobs(String name) {
        return views(controller.workloads().queries().removedJobReports(name));
    }

    @Override
    public WorkloadDetail detail(WorkloadStatusView workload) {
        WorkloadKind kind = Stream.of(WorkloadKind.values()).filter(one -> one.type().equals(workload.kind().type()))
                .findFirst()
                .orElseThrow();
        WorkloadKey key = new WorkloadKey(kind, workload.namespace(), workload.name());
        WorkloadInspection seen = controller.workloads().queries().inspect(key);
        return WorkloadDetails.of(workload, clusterHealthy() ? controller.workloads().queries().withOutput(seen) : seen,
                config.cluster().name(), events::about,
                clusterTrouble.get().or(controller::unreachable)
                        .or(() -> activeCluster().filter(active -> !active.equals(config.cluster().name()))
                                .map(active -> "the active cluster is " + active + "; ask a controller there")));
    }

    /** Sets the source of the tenant's other controllers. */
    void standbys(Supplier<List<ControllersView.Controller>> known) {
        standbys = known;
    }

    @Override
    public ControllersView controllers() {
        List<ControllersView.Controller> known = standbys.get();
        if (servers.isPresent() && clusterTrouble.get().isPresent()) {
            known = known.stream().map(other -> new ControllersView.Controller(other.id(), "unknown", false, ""))
                    .toList();
        }
        return ControllersView.of(this, known);
    }

    private List<WorkloadStatusView> views(List<WorkloadReport> some) {
        Optional<String> stale = clusterTrouble.get().or(controller::unreachable);
        return some.stream().map(report -> stale.isPresent()
                ? unknown(WorkloadDetails.view(report), stale.get())
                : WorkloadDetails.view(report).withVerdict(controller.workloads().queries().verdict(report.key())))
                .toList();
    }

    @Override
    public Optional<PauseView> tenantPause() {
        return controller.workloads().orders().tenantPause().map(WorkloadDetails::view);
    }

    @Override
    public Map<WorkloadControl.Name, PauseView> workloadPauses() {
        Map<WorkloadControl.Name, PauseView> pauses = new LinkedHashMap<>();
        controller.workloads().orders().workloadPauses()
                .forEach((key, pause) -> pauses.put(WorkloadDetails.name(key), WorkloadDetails.view(pause)));
        return pauses;
    }

    @Override
    public List<PodView> pods() {
        return controller.workloads().queries().pods().stream().map(ControllerView::view).toList();
    }

    @Override
    public List<EventView> events() {
        return events.newestFirst();
    }

    @Override
    public ShardsView shards() {
        return shards.view();
    }

    @Override
    public List<LeadershipChange> leadership() {
        return controller.history().newestFirst();
    }

    @Override
    public StoreView store() {
        OwnershipStore store = controller.store();
        return new StoreView(store.type().toString(), store.address(), store.connected().getAsBoolean(),
                controller.election().failures());
    }

    @Override
    public Optional<String> activeCluster() {
        return controller.activeCluster();
    }

    @Override
    public Optional<RaftView> raft() {
        return controller.store().place().raft();
    }

    @Override
    public CompletionStage<Boolean> stepDown(Optional<String> successor) {
        boolean leads = controller.ownership().isPresent();
        List<String> candidates = controllers().controllers().stream()
                .filter(other -> other.self() || other.role().equals("standby")).map(ControllersView.Controller::id)
                .toList();
        if (leads && servers.isPresent() && successor.isPresent() && !candidates.contains(successor.get())) {
            return CompletableFuture.failedFuture(new RefusedException(
                    successor.get() + " is no running standby; expected one of " + String.join(", ", candidates)));
        }
        return controller.handOver(successor).thenApply(_ -> leads);
    }

    /**
     * Marks a status as unknown. A cluster that is unreachable or cannot store writes does not report that a pod has
     * ended.
     */
    private static WorkloadStatusView unknown(WorkloadStatusView last, String why) {
        return new WorkloadStatusView(last.kind(), last.namespace(), last.name(), false, false, Phase.Unknown.name(),
                last.restarts(),
                last.lastTransition(), "the status may be outdated: " + why, last.origin(), last.details(),
                last.guard());
    }

    private static PodView view(Pod pod) {
        return new PodView(pod.getMetadata().getNamespace(), pod.getMetadata().getName(), WorkloadDetails.state(pod),
                Optional.ofNullable(pod.getSpec().getNodeName()).orElse(""),
                instant(Optional.ofNullable(pod.getMetadata().getCreationTimestamp()).orElse("")));
    }

    private static Optional<Instant> instant(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
