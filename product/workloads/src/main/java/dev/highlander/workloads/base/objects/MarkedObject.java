package dev.highlander.workloads.base.objects;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the {@link Marks} of an object. A foreign object has none. */
public record MarkedObject(HasMetadata object) {
    /** An annotation; empty if it is not there. */
    public String annotation(String name) {
        return value(object.getMetadata().getAnnotations(), name);
    }

    /** A label; empty if it is not there. */
    public String label(String name) {
        return value(object.getMetadata().getLabels(), name);
    }

    /** The highest epoch that wrote it; zero if none did. */
    public long epoch() {
        try {
            String epoch = annotation(Marks.EPOCH);
            return epoch.isEmpty() ? 0 : Long.parseLong(epoch);
        } catch (NumberFormatException e) {
            return 0; // somebody else's writing
        }
    }

    /** Whether it was asked to go. */
    public boolean ending() {
        return object.getMetadata().getDeletionTimestamp() != null;
    }

    /** Whether one of our owner references names the uid, or there is none if the uid is empty. Those of others do not count. */
    public boolean ownedBy(String uid) {
        List<String> owners = owners().stream().filter(MarkedObject::isOurs)
                .map(owner -> "WorkloadRecord".equals(owner.getKind()) ? Marks.FILE_OWNER : owner.getUid()).toList();
        return uid.isEmpty() ? owners.isEmpty() : owners.contains(uid);
    }

    /** Whether a workload's object was made for an entry of a config file, not for a custom resource. */
    public boolean fromFile() {
        return ownedBy("") || ownedBy(Marks.FILE_OWNER);
    }

    /** The owner references that others have added. */
    public List<OwnerReference> foreignOwners() {
        return owners().stream().filter(owner -> !isOurs(owner)).toList();
    }

    private static boolean isOurs(OwnerReference owner) {
        return String.valueOf(owner.getApiVersion()).startsWith(CustomResources.GROUP + "/");
    }

    /** Whether it is a tenant's: its label says so, or it was made by a Go controller, which wrote no tenant. */
    public boolean isOf(String tenant) {
        String whose = label(Marks.TENANT);
        return label(Marks.MANAGED_BY).equals(Marks.MANAGER) && (whose.isEmpty() || whose.equals(tenant));
    }

    /** Whether it belongs to a tenant's workload. */
    public boolean belongsTo(String tenant, WorkloadKey workload) {
        return isOf(tenant) && workload().equals(Optional.of(workload));
    }

    /** The names of its labels and annotations that are no marks: a rendered object's are those that its workload asks for itself. */
    public List<String> ownNames() {
        return Stream.of(object.getMetadata().getLabels(), object.getMetadata().getAnnotations())
                .filter(Objects::nonNull).flatMap(texts -> texts.keySet().stream()).filter(name -> !Marks.isMark(name))
                .distinct().sorted().toList();
    }

    /** The workload that it was made for: by its labels, or by what it is if a Go controller made it. */
    public Optional<WorkloadKey> workload() {
        String app = label(Marks.APP);
        return app.isEmpty() || !label(Marks.MANAGED_BY).equals(Marks.MANAGER)
                ? Optional.empty()
                : kind(app).map(kind -> new WorkloadKey(kind, object.getMetadata().getNamespace(), app));
    }

    private Optional<WorkloadKind> kind(String app) {
        String kind = label(Marks.KIND);
        return kind.isEmpty()
                ? legacyKind(app)
                : Arrays.stream(WorkloadKind.values()).filter(one -> one.type().equals(kind)).findFirst();
    }

    private Optional<WorkloadKind> legacyKind(String app) {
        return switch (object) {
            case Deployment _ -> Optional.of(WorkloadKind.SERVICE);
            // The Go controller made Services for persistent sets only.
            case StatefulSet _ -> Optional.of(WorkloadKind.PERSISTENT);
            case Service _ -> Optional.of(WorkloadKind.PERSISTENT);
            case CronJob _ -> Optional.of(WorkloadKind.CRON_JOB);
            case Pod pod when pod.getMetadata().getName().equals(Marks.podName(app)) ->
                Optional.of(WorkloadKind.PROCESS);
            default -> owners().stream().flatMap(owner -> ofOwner(owner.getKind()).stream()).findFirst();
        };
    }

    private static Optional<WorkloadKind> ofOwner(String kind) {
        return switch (kind) {
            case "ReplicaSet" -> Optional.of(WorkloadKind.SERVICE);
            case "StatefulSet" -> Optional.of(WorkloadKind.PERSISTENT);
            case "Job", "CronJob" -> Optional.of(WorkloadKind.CRON_JOB);
            default -> Optional.empty();
        };
    }

    private List<OwnerReference> owners() {
        List<OwnerReference> owners = object.getMetadata().getOwnerReferences();
        return owners == null ? List.of() : owners;
    }

    private static String value(@Nullable Map<String, String> map, String name) {
        return map == null ? "" : map.getOrDefault(name, "");
    }
}
