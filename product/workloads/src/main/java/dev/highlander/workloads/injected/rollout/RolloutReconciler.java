package dev.highlander.workloads.injected.rollout;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.guard.lease.GuardReport;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.pod.GateVersion;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.discovery.InjectedWorkloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finishes the rollouts in which an injected object gains or loses its guard, stops its {@link SupersededStandbys}, and carries out what
 * {@link ProbeOwnership} decides. The cache only says which object needs a look; decisions rest on direct reads. One for each term; thread-safe for different workloads.
 */
public final class RolloutReconciler {
    private static final Duration POLL = Duration.ofSeconds(3);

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
        if (target.pods().stream().anyMatch(pod -> GateVersion.guardsOnlyMain(pod.getSpec()))) {
            return Optional.empty(); // Its status says how to replace these pods safely.
        }
        boolean blocked = !target.pods().isEmpty() && target.pods().stream().allMatch(NodeFit::isUnschedulable);
        boolean changesGuard = wereGuarded.contains(key) && (!cached.guarded() || blocked);
        boolean finished = !changesGuard || (change.proceed(name, target, guard) && target.hasVanished());
        if (finished && target.hasVanished()) {
            wereGuarded.remove(key);
        }
        // The usual case costs no request.
        if (workloads.object(key).filter(object -> new Subject(object).isUnguarded()).isPresent()) {
            repairProbeOwnership(name);
        }
        if (GuardChange.mayStopPods(target, guard)) {
            superseded.stop(new EventSubject(key, Optional.empty(), cached.object()), name, target.pods());
        }
        return finished ? Optional.empty() : Optional.of(POLL);
    }

    private void repairProbeOwnership(ObjectName name) {
        JsonNode json = reader.json(name.path()).orElse(null);
        if (json == null) {
            return;
        }
        HasMetadata object = reader.client().getKubernetesSerialization().convertValue(json, name.type());
        // The next apply without the guard removes the label; an undo does not.
        boolean undone = new Subject(object).isUnguarded()
                && object.getMetadata().getLabels().containsKey(InjectedMarks.INJECTED);
        if (undone && !object.isMarkedForDeletion() && workloads.isOurs(object)) {
            ProbeOwnership.repair(json).ifPresent(patch -> writer.patch(object, patch));
        }
    }
}
