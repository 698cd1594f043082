package dev.highlander.workloads.base.objects;

import dev.highlander.resources.WorkloadKey;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.OptionalLong;

/**
 * Whose workload is planned, and by whom. Decides which objects may be written.
 *
 * @param epoch the leader's; empty on a standby, which plans only to show a status
 */
public record Scope(WorkloadKey key, String tenant, String controllerId, OptionalLong epoch) {
    public boolean isLeader() {
        return epoch.isPresent();
    }

    /** Whether an object was created for this workload, by this tenant or by the Go controller. */
    public boolean owns(HasMetadata object) {
        return new MarkedObject(object).belongsTo(tenant, key);
    }

    /** The Go controller wrote no tenant label, so its objects may be another tenant's. They are adopted, but never deleted as undesired. */
    public boolean ownsByLabel(HasMetadata object) {
        return owns(object) && !new MarkedObject(object).label(Marks.TENANT).isEmpty();
    }

    public boolean hasNewerEpoch(HasMetadata object) {
        return isLeader() && new MarkedObject(object).epoch() > epoch.getAsLong();
    }

    public boolean hasOlderEpoch(HasMetadata object) {
        return isLeader() && new MarkedObject(object).epoch() < epoch.getAsLong();
    }

    /** Whether an object's metadata differs from what this leader would write for the owner with that uid. */
    public boolean needsAdoption(HasMetadata object, String ownerUid) {
        MarkedObject marked = new MarkedObject(object);
        return isLeader() && (hasOlderEpoch(object) || marked.annotation(Marks.FINGERPRINT).isEmpty()
                || !marked.label(Marks.CONTROLLER_ID).equals(controllerId)
                || !marked.annotation(Marks.CONTROLLED_SHUTDOWN).isEmpty()
                || !marked.annotation(Marks.ORPHANED).isEmpty() || !marked.ownedBy(ownerUid));
    }
}
