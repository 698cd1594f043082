package dev.highlander.workloads.objects;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.internal.pipeline.snapshot.Tracker;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;

/**
 * Everything on which the next changes to a workload's objects depend.
 *
 * @param wanted the objects that carry it out, the main one first; none if it shall not run
 * @param present the objects that are there for it, and those that have a wanted one's name
 * @param elsewhere the namespace or name, in words, under which the same workload still is though unwanted, empty for none: it moves, and must not run
 *            twice
 * @param ownerUid the uid of the custom resource that wants it; empty if none does
 * @param tenant whose workload it is
 * @param controllerId who looks after it
 * @param epoch the epoch of who looks after it; {@link Long#MAX_VALUE} for a mere onlooker
 * @param settled by uid, the version that the API server answered to this owner's last write: whatever it says, it is what becomes of the
 *            wish here, and writing it again would change nothing
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public record ObjectSituation(WorkloadKey key, List<Rendered> wanted, List<HasMetadata> present, String elsewhere,
        String ownerUid, String tenant, String controllerId, long epoch, Map<String, String> settled) {
    /** Copies the collections. */
    public ObjectSituation {
        wanted = List.copyOf(wanted);
        present = List.copyOf(present);
        settled = Map.copyOf(settled);
    }

    /**
     * What tells versions of an object apart in what it says: its generation, or its version where there are no generations. A Deployment's
     * grows with its annotations as well; then it is compared once more.
     */
    public static String version(HasMetadata object) {
        return Tracker.version(object);
    }

}
