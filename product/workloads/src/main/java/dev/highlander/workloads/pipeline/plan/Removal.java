package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Reason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Plans for a workload that is no longer desired, or not yet: its objects are deleted, orphaned, or left for a restore to finish. */
public final class Removal {
    /** How long a restored object waits for its custom resource, which Velero restores after pods and Deployments. */
    private static final Duration RESTORE_TIMEOUT = Duration.ofMinutes(10);
    private static final String VELERO_RESTORE = "velero.io/restore-name";

    private Removal() {}

    static Plan plan(Snapshot snapshot, boolean evacuated, KindStrategy strategy) {
        Scope scope = snapshot.scope();
        // A Job has no owner after a restore, so the garbage collector would leave it.
        List<HasMetadata> objects = Stream.concat(snapshot.observed().objects().stream(),
                snapshot.observed().jobs().stream().filter(job -> job.getMetadata().getOwnerReferences().isEmpty()))
                .toList();
        if (evacuated) {
            return Planner.remove(scope, objects, snapshot.observed().pods());
        }
        if (objects.stream()
                .anyMatch(object -> isRestoredByVelero(object) && mayPrecedeItsWorkload(snapshot, object))) {
            return Plan.of(Phase.Pending, Reason.Restoring, "waits for its custom resource").requeue(Plan.RESYNC);
        }
        // The garbage collector may already have removed the owner references, and then the finalizer "orphan".
        List<Action.Orphan> orphans = snapshot.observed().objects().stream()
                .filter(object -> scope.ownsByLabel(object) && !object.isMarkedForDeletion() && !isOrphaned(object)
                        && snapshot.resource()
                                .filter(owner -> owner.hasFinalizer("orphan") || new MarkedObject(object).ownedBy(""))
                                .isPresent())
                .map(Action.Orphan::new).toList();
        if (!orphans.isEmpty()) {
            return Plan.of(Phase.Stopping, Reason.Orphaning, "its pods are left running").with(orphans)
                    .requeue(Plan.SOON);
        }
        if (objects.stream().anyMatch(Removal::isOrphaned)) {
            return Planner.remove(scope,
                    snapshot.observed().objects().stream().filter(object -> !isOrphaned(object)).toList(), List.of());
        }
        Optional<Plan> finishing = hasLeftFile(snapshot) ? strategy.finish(snapshot) : Optional.empty();
        return finishing.orElseGet(() -> Planner.remove(scope, objects, snapshot.observed().pods()));
    }

    /** Whether the main object was made for an entry of a config file, and this leader may write it. */
    private static boolean hasLeftFile(Snapshot snapshot) {
        HasMetadata main = snapshot.main().orElse(null);
        return main != null && snapshot.resource().isEmpty() && new MarkedObject(main).fromFile()
                && !main.isMarkedForDeletion() && snapshot.scope().ownsByLabel(main)
                && !snapshot.scope().hasNewerEpoch(main);
    }

    public static boolean isOrphaned(HasMetadata object) {
        return new MarkedObject(object).annotation(Marks.ORPHANED).equals("true");
    }

    public static boolean isRestoredByVelero(HasMetadata object) {
        return !new MarkedObject(object).label(VELERO_RESTORE).isEmpty();
    }

    /** Whether an object is new and this controller has never seen its workload, so that a restore may be in progress. */
    public static boolean mayPrecedeItsWorkload(Snapshot snapshot, HasMetadata object) {
        return !snapshot.tracked().wasDesired() && snapshot.resource().isEmpty()
                && snapshot.now().isBefore(
                        Timestamps.orEpoch(object.getMetadata().getCreationTimestamp()).plus(RESTORE_TIMEOUT));
    }
}
