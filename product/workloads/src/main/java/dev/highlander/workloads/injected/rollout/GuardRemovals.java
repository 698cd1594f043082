package dev.highlander.workloads.injected.rollout;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.lease.GuardTarget;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records a Warning on an object whose template has lost the guard, as after a {@code helm upgrade} without the post-renderer. One for each term;
 * thread-safe for different workloads.
 */
final class GuardRemovals {
    private static final Map<WorkloadKind, Class<? extends HasMetadata>> TYPES = Map.of(WorkloadKind.SERVICE,
            Deployment.class, WorkloadKind.PERSISTENT, StatefulSet.class, WorkloadKind.CRON_JOB, CronJob.class);

    private final LeaderApi leader;
    /** For each workload with a guarded template or pod, whether the loss of its guard has been reported. */
    private final Map<WorkloadKey, Boolean> reported = new ConcurrentHashMap<>();

    GuardRemovals(LeaderApi leader) {
        this.leader = leader;
    }

    void observe(GuardTarget target) {
        WorkloadKey key = target.key();
        if (target.injected().orElseThrow().guarded()) {
            reported.put(key, false);
            return;
        }
        if (!target.hasVanished()) {
            // A guarded pod shows a removal that has happened before this term.
            reported.putIfAbsent(key, false);
        }
        if (!reported.getOrDefault(key, true)) {
            reported.put(key, warnIfUnguarded(key));
        }
        if (target.hasVanished()) {
            reported.remove(key);
        }
    }

    /** An object also leaves the cache when it is deleted or changes its tenant, so this reads it. Returns whether it has warned. */
    private boolean warnIfUnguarded(WorkloadKey key) {
        HasMetadata object = leader.reader()
                .get(new ObjectName(Objects.requireNonNull(TYPES.get(key.kind())), key.namespace(), key.name()))
                .orElse(null);
        if (object == null || object.isMarkedForDeletion() || InjectedMarks.keyOf(object).isPresent()) {
            return false;
        }
        leader.events().warning(new EventSubject(key, Optional.empty(), Optional.of(object)), Reason.GuardRemoved,
                "its pod template has lost the guard, so new pods take no lease and do not fail over. If that was not"
                        + " intended, deploy it again through `highlander inject`, or with the guard's label");
        return true;
    }
}
