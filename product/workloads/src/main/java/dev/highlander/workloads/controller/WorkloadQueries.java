package dev.highlander.workloads.controller;

import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.ServiceSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.controller.ControllerContext.Access;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.ShownRuns;
import dev.highlander.workloads.guard.outage.NodeLoss;
import dev.highlander.workloads.guard.outage.NodeLossReader;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a controller knows of its workloads, as leader and as standby. It responds from memory, unless a method says otherwise. Thread-safe. */
public final class WorkloadQueries {
    private static final Logger log = LoggerFactory.getLogger(WorkloadQueries.class);
    private static final int INJECTED_SYNC_SECONDS = 10;

    private final ControllerContext context;
    /** Empty on a standby. */
    private final Supplier<Optional<LeaderTerm>> term;

    WorkloadQueries(ControllerContext context, Supplier<Optional<LeaderTerm>> term) {
        this.context = context;
        this.term = term;
    }

    /** Whether the informer cache has synced; nothing is reconciled before. */
    public boolean synced() {
        return context.informers.synced();
    }

    /** Every desired workload, whichever controller reconciles it. */
    public Set<WorkloadKey> workloads() {
        return context.desired.keys();
    }

    /** The status of every workload, in the order of their keys; complete only once {@link #synced}. */
    public List<WorkloadReport> reports() {
        return workloads().stream().map(context::report).toList();
    }

    /** The {@link #reports} of the workloads with one name, in any namespace. */
    public List<WorkloadReport> reports(String name) {
        Stream<WorkloadKey> named = context.desired.unsortedKeys().filter(key -> key.name().equals(name));
        return named.distinct().sorted().map(context::report).toList();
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

    /** The status of the workloads that {@code inject} has guarded, in the order of their keys. The controller only follows their Leases. */
    public List<WorkloadReport> injectedReports() {
        List<WorkloadReport> reports = new ArrayList<>();
        for (WorkloadKey key : context.injected.keys().sorted().toList()) {
            context.injectedReports.of(key).ifPresent(reports::add);
        }
        return Collections.unmodifiableList(reports);
    }

    /** Everything that is known of one workload, from memory. */
    public WorkloadInspection inspect(WorkloadKey key) {
        return context.injectedReports.inspect(key).orElseGet(() -> inspectOwn(key));
    }

    private WorkloadInspection inspectOwn(WorkloadKey key) {
        Snapshot snapshot = context.snapshots.readOrBare(key, OptionalLong.empty());
        WorkloadReport report = context.report(key);
        Optional<WorkloadSpec> spec = snapshot.rendering().map(Rendering::spec);
        return new WorkloadInspection(report, spec, snapshot.observed().pods(), CronStrategy.state(snapshot),
                key.kind() == WorkloadKind.CRON_JOB
                        ? ShownRuns.lastExit(context.runs.current(key), snapshot.history().lastExit())
                        : snapshot.history().lastExit(),
                context.holders.of(key));
    }

    /** Completes the last exit of an unhealthy cron job from its history, if memory lacks the output. Then it waits for the API server. */
    public WorkloadInspection withOutput(WorkloadInspection seen) {
        if (seen.cron().isEmpty() || seen.report().status().healthy() || !seen.lastExit().log().isEmpty()) {
            return seen;
        }
        try {
            RunHistory.Exit exit = ShownRuns.lastExit(context.runs.list(seen.report().key()),
                    seen.cron().get().history().lastExit());
            return new WorkloadInspection(seen.report(), seen.spec(), seen.pods(), seen.cron(), exit, seen.holders());
        } catch (KubernetesClientException e) {
            log.debug("the last exit is shown without output workload=\"{}\"", seen.report().key(), e);
            return seen;
        }
    }

    /** How far a declared workload has followed its spec, from memory. */
    public RolloutRules progress(WorkloadKey key) {
        Snapshot snapshot = context.snapshots.readOrBare(key, OptionalLong.empty());
        return new RolloutRules(snapshot, context.report(key).status(),
                new RemovedCopies(context.cache, context.desired).of(snapshot), context.cache.kills().podOf(key));
    }

    /** Which pods the declared workloads still want, once {@link #synced}. */
    public AppliedWorkloads applied() {
        return new AppliedWorkloads(context.snapshots, context.cache, new ApiReader(context.client));
    }

    /** What the last edits of the config file leave running or do not start, as lines for people. */
    public List<String> describeEdit(List<WorkloadKey> added, List<WorkloadKey> changed) {
        return new EditNotes(context).of(added, changed);
    }

    /** A cron job's runs with their kept output, the newest first. Waits for the API server. */
    public List<RecordedRun> runs(WorkloadKey key) {
        return context.runs.list(key).reversed();
    }

    /** The same as people see them. */
    public List<RecordedRun> shownRuns(WorkloadKey key) {
        List<RecordedRun> runs = runs(key);
        Optional<CronState> state = CronStrategy.state(context.snapshots.readOrBare(key, OptionalLong.empty()));
        return runs.stream().map(run -> ShownRuns.of(run, state)).toList();
    }

    /** Every pod of this tenant, also those of injected workloads. */
    public List<Pod> pods() {
        List<Pod> pods = new ArrayList<>(context.cache.pods().toList());
        for (WorkloadKey key : context.injected.keys().toList()) {
            context.injected.get(key).ifPresent(workload -> pods.addAll(workload.pods()));
        }
        return Collections.unmodifiableList(pods);
    }

    /** What the loss of a guarded workload's node would take, as a JSON tree; empty without a guarded pod. Waits for the API server. */
    public Map<String, Object> expectedOutage(WorkloadKey key) {
        return context.access == Access.CLUSTER ? context.outages.of(key) : Map.of();
    }

    /** Whether a guarded workload would survive the loss of its node, as a JSON tree from memory; empty if it has no verdict. */
    public Map<String, Object> verdict(WorkloadKey key) {
        return context.verdicts.of(key);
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

    /** Whether the leader sees a guarded holder that does not write its Lease, so that it or its successor depends on every witness. */
    public boolean hasSilentHolder() {
        return context.guards.hasSilentHolder();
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

    /** Whether any custom resource is this tenant's. */
    public boolean hasResources() {
        return context.cache.resources().anyMatch(context.cache::isOurs);
    }

    /** The custom resources that this tenant neither serves nor takes a spec from. */
    public List<WorkloadResource> foreignResources() {
        return context.cache.resources().filter(this::isForeign).toList();
    }

    private boolean isForeign(WorkloadResource resource) {
        return !context.cache.isOurs(resource) && context.desired.referrers(resource.key()).isEmpty();
    }

    /** The workloads' namespaces, unless one of them is a container. */
    public Optional<Set<String>> hostOnlyNamespaces() {
        Set<String> namespaces = new TreeSet<>();
        for (WorkloadKey key : context.desired.unsortedKeys().toList()) {
            WorkloadSpec spec = context.findDeclaredSpec(key);
            if (spec != null && !spec.template().isHostProgram()) {
                return Optional.empty();
            }
            namespaces.add(key.namespace());
        }
        return injectedReports().isEmpty() ? Optional.of(namespaces) : Optional.empty();
    }

    /** The length of the work queue; zero on a standby. */
    public int waiting() {
        return term.get().map(leader -> leader.queue().metrics().ready()).orElse(0);
    }

    /** How many workloads failed their last reconciliation; zero on a standby. */
    public int failing() {
        return term.get().map(leader -> leader.queue().failing()).orElse(0);
    }

    /** Why one of the {@link #failing} workloads fails; empty if none does. */
    public Optional<String> failure() {
        return term.get().flatMap(LeaderTerm::failure);
    }
}
