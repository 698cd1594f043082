package dev.highlander.workloads.internal.guard.rollout;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.guard.discovery.InjectedWorkloads;
import dev.highlander.workloads.internal.guard.failover.lease.GuardReport;
import dev.highlander.workloads.internal.guard.failover.lease.GuardTarget;
import dev.highlander.workloads.internal.guard.failover.placement.NodeFit;
import dev.highlander.workloads.internal.guard.pod.InjectedMarks;
import dev.highlander.workloads.internal.guard.rollout.RollbackPlanner.Observed;
import dev.highlander.workloads.internal.guard.rollout.RollbackPlanner.Plan;
import dev.highlander.workloads.internal.guard.rollout.RollbackPlanner.Step;
import dev.highlander.workloads.internal.pipeline.apply.ApiReader;
import dev.highlander.workloads.internal.pipeline.apply.ApiWriter;
import dev.highlander.workloads.internal.pipeline.apply.LeaderApi;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.internal.pipeline.snapshot.EventSubject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the rollouts in which an injected object gains or loses its guard, stops its {@link SupersededStandbys}, and carries out what
 * {@link RollbackPlanner} and {@link ProbeOwnership} decide. The cache only says which object needs a look; decisions rest on direct reads. One for each term; thread-safe for different workloads.
 */
public final class RolloutReconciler {
    private static final Logger log = LoggerFactory.getLogger(RolloutReconciler.class);
    private static final Duration POLL = Duration.ofSeconds(3);
    private static final Plan DONE = new Plan(List.of(), Optional.empty());

    private final ApiWriter writer;
    private final ApiReader reader;
    private final InjectedWorkloads workloads;
    private final GuardChange change;
    private final GuardRemovals removals;
    private final SupersededStandbys superseded;
    /** The objects that have had a guarded template or pod in this term. After a rollback the cache may show nothing of them. */
    private final Set<WorkloadKey> wereGuarded = ConcurrentHashMap.newKeySet();

    public RolloutReconciler(LeaderApi leader, InjectedWorkloads workloads) {
        this.writer = leader.api();
        this.reader = leader.reader();
        this.workloads = workloads;
        this.change = new GuardChange(leader);
        this.removals = new GuardRemovals(leader);
        this.superseded = new SupersededStandbys(leader);
    }

    /** Returns when to reconcile again. {@code guard} is the workload's present report. */
    public Optional<Duration> reconcile(WorkloadKey key, GuardReport guard) {
        GuardTarget target = workloads.target(key);
        removals.observe(target);
        if (key.kind() != WorkloadKind.SERVICE && key.kind() != WorkloadKind.PERSISTENT) {
            return Optional.empty();
        }
        ObjectName name = new ObjectName(key.kind() == WorkloadKind.SERVICE ? Deployment.class : StatefulSet.class,
                key.namespace(), key.name());
        GuardTarget.Injected cached = target.injected().orElseThrow();
        if (!target.hasVanished()) {
            wereGuarded.add(key);
        }
        boolean blocked = !target.pods().isEmpty() && target.pods().stream().allMatch(NodeFit::isUnschedulable);
        boolean changesGuard = wereGuarded.contains(key) && (!cached.guarded() || blocked);
        boolean finished = !changesGuard || (change.proceed(name, target, guard) && target.hasVanished());
        if (finished && target.hasVanished()) {
            wereGuarded.remove(key);
        }
        // The usual case costs no request.
        boolean needsNoBarrier = cached.object().map(object -> new Subject(object).template())
                .equals(Optional.of(Subject.Template.SAFE)) && !workloads.hasBarrier(key);
        Plan plan = needsNoBarrier ? DONE : plan(name);
        plan.steps().forEach(step -> apply(name, step));
        if (GuardChange.mayStopPods(target, guard)) {
            superseded.stop(new EventSubject(key, Optional.empty(), cached.object()), name, target.pods());
        }
        return Stream.concat(plan.again().stream(), Stream.ofNullable(finished ? null : POLL))
                .min(Comparator.naturalOrder());
    }

    private Plan plan(ObjectName name) {
        Optional<Barrier> barrier = reader.get(Deployment.class, name.namespace(), Barrier.name(name))
                .map(found -> new Barrier(found, reader.client().pods().inNamespace(name.namespace())
                        .withLabel(InjectedMarks.BARRIER, Barrier.name(name)).list().getItems()));
        Optional<JsonNode> json = reader.json(name.path());
        if (json.isEmpty()) {
            return new Plan(barrier.stream().map(Barrier::deployment).<Step>map(Step.Delete::new).toList(),
                    Optional.empty());
        }
        HasMetadata object = reader.client().getKubernetesSerialization().convertValue(json.get(), name.type());
        // A rollback may take the tenant's label off the object.
        if (object.isMarkedForDeletion()
                || !(workloads.isOurs(object)
                        || barrier.filter(found -> workloads.isOurs(found.deployment())).isPresent())) {
            return DONE;
        }
        Subject subject = new Subject(object);
        boolean unguarded = subject.template() == Subject.Template.UNGUARDED;
        // The next apply without the guard removes the label; an undo does not.
        Optional<ObjectNode> repair = json.filter(_ -> unguarded && RollbackPlanner.isLabelled(object))
                .flatMap(ProbeOwnership::repair);
        if (repair.isPresent()) {
            return new Plan(List.of(new Step.Patch(object, repair.get())), Optional.of(Duration.ZERO));
        }
        if (unguarded && barrier.isEmpty()) {
            return DONE;
        }
        // ReplicaSets before pods: one that wants none now has made its last.
        List<JsonNode> sets = unguarded && object instanceof Deployment ? replicaSets(subject) : List.of();
        return RollbackPlanner.plan(subject, new Observed(
                reader.client().pods().inNamespace(name.namespace()).withLabelSelector(subject.selector()).list()
                        .getItems(),
                wanted(sets, true), wanted(sets, false), barrier));
    }

    private List<JsonNode> replicaSets(Subject subject) {
        String selector = subject.selector().getMatchLabels().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue()).collect(Collectors.joining(","));
        return reader
                .json("/apis/apps/v1/namespaces/" + subject.object().getMetadata().getNamespace()
                        + "/replicasets?labelSelector=" + URLEncoder.encode(selector, StandardCharsets.UTF_8))
                .orElseThrow().path("items").valueStream().filter(set -> set.at("/metadata/ownerReferences/0/uid")
                        .asText().equals(subject.object().getMetadata().getUid()))
                .toList();
    }

    /** A ReplicaSet that has not yet acted on its spec may still create a pod. */
    private static int wanted(List<JsonNode> sets, boolean guarded) {
        return sets.stream()
                .filter(set -> guarded == set.at("/spec/template/spec/initContainers").valueStream()
                        .anyMatch(container -> container.path("name").asText().equals(GuardedPod.AGENT)))
                .mapToInt(set -> set.at("/spec/replicas").asInt()
                        + (set.at("/status/observedGeneration").asLong() < set.at("/metadata/generation").asLong()
                                ? 1
                                : 0))
                .sum();
    }

    private void apply(ObjectName name, Step step) {
        switch (step) {
            case Step.Create(Deployment barrier) -> {
                Deployment _ = writer.create(barrier);
                log.info("created a barrier against unguarded pods object=\"{}\" barrier={}", name,
                        barrier.getMetadata().getName());
            }
            case Step.Patch(Pod pod, ObjectNode patch) -> writer.patchPod(pod, patch);
            case Step.Patch(HasMetadata object, ObjectNode patch) -> writer.patch(object, patch);
            case Step.Delete(HasMetadata object) -> {
                writer.delete(object);
                log.info("deleted a barrier, or a pod that waited for it object=\"{}\" deleted=\"{}\"", name,
                        ObjectName.of(object));
            }
            case Step.ForceDelete(var pod) -> writer.forceDeleteGuarded(pod);
            case Step.Warn(String message) ->
                log.warn("a manifest of an earlier version needs attention object=\"{}\" reason=\"{}\"", name, message);
        }
    }
}
