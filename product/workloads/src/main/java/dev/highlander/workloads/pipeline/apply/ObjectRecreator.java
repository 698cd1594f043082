package dev.highlander.workloads.pipeline.apply;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes an object whose immutable fields must change, and creates its successor with what others had set. One for each term; thread-safe for different workloads.
 *
 * <p>A StatefulSet's successor is a copy that differs only in those fields, so it adopts the pods without replacing them. The copy has the old
 * fingerprint, so an ordinary update then applies the rest of the spec. Any other successor keeps only labels and annotations.
 */
final class ObjectRecreator {
    private static final Logger log = LoggerFactory.getLogger(ObjectRecreator.class);
    private static final JsonMapper JSON = new JsonMapper();

    private final ApiWriter api;
    private final ApiReader reader;
    /** The objects that have no successor yet. */
    private final Map<WorkloadKey, Map<ObjectName, HasMetadata>> deleted;

    ObjectRecreator(LeaderApi leader) {
        this.api = leader.api();
        this.reader = leader.reader();
        this.deleted = leader.memory().newMap();
    }

    /** Returns the object while it terminates; empty if it is gone. */
    Optional<HasMetadata> delete(WorkloadKey key, HasMetadata object) {
        // The informer cache has no managedFields. If the two differ otherwise, the deletion conflicts.
        HasMetadata live = reader.get(ObjectName.of(object)).orElse(object);
        Optional<HasMetadata> terminating = object instanceof StatefulSet
                ? api.deleteOrphaning(object)
                : api.delete(object);
        deleted.computeIfAbsent(key, _ -> new HashMap<>()).put(ObjectName.of(object), live);
        return terminating;
    }

    /** Creates the successor of a deleted object; empty if none of this name was deleted. */
    Optional<HasMetadata> createSuccessor(WorkloadKey key, Rendered desired, Optional<HasMetadata> owner) {
        ObjectName name = ObjectName.of(desired.object());
        Map<ObjectName, HasMetadata> waiting = deleted.get(key);
        if (waiting == null || !waiting.containsKey(name)) {
            return Optional.empty();
        }
        HasMetadata old = waiting.get(name);
        HasMetadata copy = old instanceof StatefulSet set
                ? createCopy(set, (StatefulSet) desired.object(), owner)
                : null;
        HasMetadata created = copy == null ? api.create(desired, owner) : copy;
        waiting.remove(name);
        ObjectNode patch = copy == null ? foreignMetadata(old) : fieldManagers(old);
        return Optional.of(patch.isEmpty() ? created : api.patchPreserved(created, patch));
    }

    /** Null if the old pod template cannot be used: it mounts a volume that was removed, or admission now rejects it. */
    private @Nullable HasMetadata createCopy(StatefulSet old, StatefulSet wanted, Optional<HasMetadata> owner) {
        if (!claimNames(wanted).containsAll(claimNames(old))) {
            return null;
        }
        StatefulSet copy = new StatefulSetBuilder().withNewMetadata().withName(old.getMetadata().getName())
                .withNamespace(old.getMetadata().getNamespace()).withLabels(old.getMetadata().getLabels())
                .withAnnotations(old.getMetadata().getAnnotations()).removeFromAnnotations(Marks.SAME_SPEC)
                .endMetadata()
                .withNewSpecLike(old.getSpec()).withServiceName(wanted.getSpec().getServiceName())
                .withVolumeClaimTemplates(wanted.getSpec().getVolumeClaimTemplates()).endSpec().build();
        try {
            return api.create(new Rendered(copy, new MarkedObject(old).annotation(Marks.FINGERPRINT)), owner);
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isPermanent(e) && e.getCode() != 400) {
                throw e;
            }
            log.warn("cannot recreate an object with its old pod template object=\"{}\" error=\"{}\"",
                    ObjectName.of(old), ApiErrors.message(e));
            return null;
        }
    }

    private static List<String> claimNames(StatefulSet set) {
        return set.getSpec().getVolumeClaimTemplates().stream().map(claim -> claim.getMetadata().getName()).toList();
    }

    /** A merge patch that gives each field back to its manager. A creator manages all, so our next apply would remove the fields of others. */
    private static ObjectNode fieldManagers(HasMetadata old) {
        ObjectNode patch = JSON.createObjectNode();
        patch.putObject("metadata").set("managedFields", JSON.valueToTree(old.getMetadata().getManagedFields()));
        return patch;
    }

    /** A merge patch with the labels and annotations that are neither the controller's nor the workload's. */
    private static ObjectNode foreignMetadata(HasMetadata old) {
        List<String> own = List.of(new MarkedObject(old).annotation(Marks.OWN_NAMES).split(",", -1));
        ObjectNode patch = JSON.createObjectNode();
        Map.of("/metadata/labels", old.getMetadata().getLabels(), "/metadata/annotations",
                old.getMetadata().getAnnotations())
                .forEach((path, entries) -> entries.entrySet().stream()
                        .filter(entry -> !Marks.isMark(entry.getKey()) && !own.contains(entry.getKey()))
                        .forEach(entry -> patch.withObject(path).put(entry.getKey(), entry.getValue())));
        return patch;
    }
}
