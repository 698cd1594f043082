package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The Lease that owns the rights of a labelled object's agents, so that they outlast the object, an uninstall and our CRDs. Nobody holds it.
 *
 * <p>Under 0.5.0 the WorkloadRecord owned them, and the controller may neither change their owners nor delete them. They are freed in steps, which any leader can
 * continue: copy the record's content to this Lease, delete that version of the record with {@code Orphan}, create it again, and remove the copy.
 */
record RightsOwner(LeaderApi leader, String namespace, String guardName) {
    static Lease blank(String namespace, String guardName) {
        return new LeaseBuilder().withNewMetadata().withNamespace(namespace).withName("rights." + guardName)
                .addToLabels(InjectedMarks.GUARD, "rights").endMetadata().build();
    }

    HasMetadata getOrCreate() {
        return get().orElseGet(() -> {
            leader.api().createIfAbsent(blank(namespace, guardName), false);
            return get().orElseThrow(
                    () -> new KubernetesClientException("the Lease that owns them was deleted", 409, null));
        });
    }

    /** Takes the next step to free the rights from a record. {@link LabelRecords#update} creates it again. */
    void takeOverFrom(WorkloadRecord cached) {
        HasMetadata lease = getOrCreate();
        if (LabelRecords.resolutionsIn(cached).ownsNoRights()) {
            setCopy(lease, null);
        } else if (!cached.isMarkedForDeletion() && leader.reader().get(ObjectName.of(cached))
                .filter(live -> live.getMetadata().getResourceVersion()
                        .equals(cached.getMetadata().getResourceVersion()))
                .isPresent()) {
            setCopy(lease, cached.getMetadata().getAnnotations().get(LabelRecords.RESOLUTIONS));
            leader.api().deleteOrphaning(cached);
        }
    }

    /** Deletes the Lease, and the rights with it. */
    void delete() {
        get().ifPresent(leader.api()::delete);
    }

    private void setCopy(HasMetadata lease, @Nullable String content) {
        if (!Objects.equals(content, lease.getMetadata().getAnnotations().get(LabelRecords.RESOLUTIONS))) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.putObject("metadata").put("resourceVersion", lease.getMetadata().getResourceVersion())
                    .putObject("annotations").put(LabelRecords.RESOLUTIONS, content);
            leader.api().patchPreserved(lease, patch);
        }
    }

    private Optional<HasMetadata> get() {
        return leader.reader().get(ObjectName.of(blank(namespace, guardName)));
    }
}
