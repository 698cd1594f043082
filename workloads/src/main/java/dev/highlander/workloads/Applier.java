package dev.highlander.workloads;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.Ownership;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the API server, as the owner only.
 *
 * <p>Every write to an object that exists carries the version on which it was decided: if anybody wrote in between, an old owner or a new
 * one, it is refused with a conflict and the turn begins anew. A new object's name is a function of its workload, so a second one is
 * refused as well. Every write to an object of ours carries the epoch, and what carries a higher one is left alone.
 *
 * <p>A status and a deletion cannot carry an epoch. They are fenced by the version: a new owner writes its epoch to everything that it
 * takes over, and before a pod is deleted it is marked, so that an API server that knows the fence has judged the epoch a moment before.
 */
final class Applier {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /** By this manager the fence's policy knows an owner's writes from those of others that leave the epoch as it is. */
    private static final PatchContext MERGE = new PatchContext.Builder().withPatchType(PatchType.JSON_MERGE)
            .withFieldManager(Marks.MANAGER).build();

    private final KubernetesClient client;
    private final Authority authority;
    private final WorkloadSettings settings;

    Applier(KubernetesClient client, Authority authority, WorkloadSettings settings) {
        this.client = client;
        this.authority = authority;
        this.settings = settings;
    }

    /** Has a client learn how objects like this one are written and read, which takes a tenth of a second the first time. Nothing is sent. */
    static void rehearse(KubernetesClient client, HasMetadata object) {
        client.getKubernetesSerialization().clone(object);
    }

    long epoch() {
        return authority.epoch();
    }

    /**
     * Makes an object. Fails with code 409 if there is one of its name.
     *
     * @param annotations what is to be remembered on it
     * @return the object as it is now, with what the API server has added
     */
    HasMetadata create(Rendered wanted, Map<String, String> annotations, Optional<WorkloadResource> owner) {
        HasMetadata object = wanted.object();
        object.setMetadata(written(object.getMetadata(), wanted.fingerprint(), owner).addToAnnotations(annotations)
                .build());
        return write(() -> client.resource(object).create());
    }

    /**
     * Writes another version of an object in its place.
     *
     * @param next at the version on which it was decided
     */
    HasMetadata replace(HasMetadata next, String fingerprint, Optional<WorkloadResource> owner) {
        refuseNewer(next);
        next.setMetadata(written(next.getMetadata(), fingerprint, owner).build());
        String answer = write(() -> client.raw(path(next) + "?fieldManager=" + Marks.MANAGER, "PUT", next));
        return client.getKubernetesSerialization().unmarshal(answer, next.getClass());
    }

    /** Writes the own epoch, id and owner on an object and takes a shutdown mark away; its containers do not notice. */
    HasMetadata adopt(HasMetadata object, String fingerprint, Optional<WorkloadResource> owner) {
        ObjectNode metadata = fenced(object);
        metadata.withObject("/annotations").put(Marks.FINGERPRINT, fingerprint).putNull(Marks.CONTROLLED_SHUTDOWN);
        metadata.putObject("labels").put(Marks.CONTROLLER_ID, settings.identity().controllerId()).put(Marks.TENANT,
                settings.identity().tenant());
        if (owner.isPresent()) {
            metadata.putArray("ownerReferences").addObject().put("apiVersion", owner.get().getApiVersion())
                    .put("kind", owner.get().getKind()).put("name", owner.get().getMetadata().getName())
                    .put("uid", owner.get().getMetadata().getUid()).put("controller", true)
                    .put("blockOwnerDeletion", true);
        } else {
            metadata.putNull("ownerReferences");
        }
        return patch(object, metadata);
    }

    /** Writes the own epoch and id on an object and nothing else. */
    HasMetadata touch(HasMetadata object) {
        ObjectNode metadata = fenced(object);
        metadata.putObject("labels").put(Marks.CONTROLLER_ID, settings.identity().controllerId());
        return patch(object, metadata);
    }

    /** Marks an object as being stopped on purpose; the answer is the version to delete. */
    HasMetadata mark(HasMetadata object) {
        ObjectNode metadata = fenced(object);
        metadata.withObject("/annotations").put(Marks.CONTROLLED_SHUTDOWN, "true");
        return patch(object, metadata);
    }

    /**
     * Removes an object, if it still is the version at hand. A pod is asked to end within its own grace period.
     *
     * @return the object as it is while it goes; nothing if it has gone
     */
    Optional<HasMetadata> delete(HasMetadata object) {
        return delete(object, JSON.objectNode());
    }

    /** The same, and what was made for it goes before it does. */
    Optional<HasMetadata> deleteWithPods(HasMetadata object) {
        return delete(object, JSON.objectNode().put("propagationPolicy", "Foreground"));
    }

    /** The same, and what was made for it stays for who comes after it. */
    Optional<HasMetadata> deleteAlone(HasMetadata object) {
        return delete(object, JSON.objectNode().put("propagationPolicy", "Orphan"));
    }

    /** Takes a pod out of the cluster although nobody has said that its processes have ended. */
    void abandon(Pod pod) {
        delete(pod, JSON.objectNode().put("gracePeriodSeconds", 0));
    }

    /** Whether a node is not there any more, or has not been heard of for so long that the cluster says so. */
    boolean isLost(String node) {
        Node seen = client.nodes().withName(node).get();
        return seen == null || seen.getStatus() == null || seen.getStatus().getConditions().stream()
                .anyMatch(condition -> "Ready".equals(condition.getType()) && "Unknown".equals(condition.getStatus()));
    }

    /** Takes a Go controller's finalizer from a pod. */
    void letGo(Pod pod) {
        ObjectNode metadata = fenced(pod);
        finalizersWithout(pod, Marks.LEGACY_POD_FINALIZER).forEach(metadata.putArray("finalizers")::add);
        patch(pod, metadata);
    }

    /** Whether a custom resource has yet to be taken over: it carries the epoch of an owner before this one, or none. */
    boolean takesOver(WorkloadResource resource) {
        return new MarkedObject(resource).epoch() < authority.epoch();
    }

    /**
     * Writes the own epoch on a custom resource, and has it wait at its deletion until its pod is gone, or no longer.
     *
     * <p>From then on what an old owner says of it meets another version than the one it has seen. If nothing said whose it is, its label
     * does now: of two tenants with one namespace the first has it, and the other leaves it alone.
     */
    void claim(WorkloadResource resource, boolean waits) {
        ObjectNode metadata = fenced(resource);
        if (new MarkedObject(resource).label(Marks.TENANT).isEmpty()) {
            metadata.putObject("labels").put(Marks.TENANT, settings.identity().tenant());
        }
        if (waits != resource.hasFinalizer(Marks.FINALIZER)) {
            List<String> finalizers = finalizersWithout(resource, Marks.FINALIZER);
            if (waits) {
                finalizers.add(Marks.FINALIZER);
            }
            finalizers.forEach(metadata.putArray("finalizers")::add);
        }
        ObjectNode patch = JSON.objectNode().set("metadata", metadata);
        write(() -> client.resource(name(resource)).patch(MERGE, patch.toString()));
    }

    /** Writes a status; what it leaves empty is removed. */
    void report(WorkloadResource resource, WorkloadStatus status) {
        refuseNewer(resource);
        ObjectNode patch = JSON.objectNode();
        patch.set("metadata", versioned(resource));
        patch.set("status", StatusJson.of(status));
        write(() -> client.resource(name(resource)).subresource("status").patch(MERGE, patch.toString()));
    }

    /** The object of a name as the API server has it now, past every cache. */
    Optional<HasMetadata> look(HasMetadata desired) {
        return Optional.ofNullable(client.resource(desired).get());
    }

    private Optional<HasMetadata> delete(HasMetadata object, ObjectNode options) {
        refuseNewer(object);
        options.put("apiVersion", "v1").put("kind", "DeleteOptions").set("preconditions", versioned(object));
        String answer = write(() -> client.raw(path(object), "DELETE", options));
        KubernetesSerialization json = client.getKubernetesSerialization();
        return json.unmarshal(answer, GenericKubernetesResource.class).getKind().equals("Status")
                ? Optional.empty()
                : Optional.of(json.unmarshal(answer, object.getClass()));
    }

    private static String path(HasMetadata object) {
        String version = object.getApiVersion();
        return (version.contains("/") ? "/apis/" : "/api/") + version + "/namespaces/"
                + object.getMetadata().getNamespace() + "/" + HasMetadata.getPlural(object.getClass()) + "/"
                + object.getMetadata().getName();
    }

    private HasMetadata patch(HasMetadata object, ObjectNode metadata) {
        ObjectNode patch = JSON.objectNode().set("metadata", metadata);
        return write(() -> client.resource(name(object)).patch(MERGE, patch.toString()));
    }

    /**
     * An object of the same kind and name with nothing in it. The client copies what it is to patch, which took a third of the time of a take-over, and looks at
     * no more than that; given a name alone, it would read the object first.
     */
    private static HasMetadata name(HasMetadata object) {
        try {
            HasMetadata empty = object.getClass().getConstructor().newInstance();
            empty.setMetadata(new ObjectMetaBuilder().withName(object.getMetadata().getName())
                    .withNamespace(object.getMetadata().getNamespace()).build());
            return empty;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(object.getClass() + " has no constructor without arguments", e);
        }
    }

    /** The metadata of an object that is written as a whole. */
    private ObjectMetaBuilder written(ObjectMeta metadata, String fingerprint, Optional<WorkloadResource> owner) {
        return new ObjectMetaBuilder(metadata).addToAnnotations(Marks.FINGERPRINT, fingerprint)
                .addToAnnotations(Marks.EPOCH, Long.toString(authority.epoch()))
                .withOwnerReferences(owner.map(resource -> new OwnerReferenceBuilder()
                        .withApiVersion(resource.getApiVersion()).withKind(resource.getKind())
                        .withName(resource.getMetadata().getName()).withUid(resource.getMetadata().getUid())
                        .withController(true).withBlockOwnerDeletion(true).build()).stream().toList());
    }

    private <T extends @Nullable Object> T write(Ownership.Action<T, RuntimeException> action) {
        try {
            return authority.within(settings.writeBound(), action);
        } catch (KubernetesClientException e) {
            throw StaleEpochException.in(e).<RuntimeException>map(stale -> stale).orElse(e);
        }
    }

    /** The metadata of a patch to an object that carries the epoch. */
    private ObjectNode fenced(HasMetadata object) {
        refuseNewer(object);
        ObjectNode metadata = versioned(object);
        metadata.putObject("annotations").put(Marks.EPOCH, Long.toString(authority.epoch()));
        return metadata;
    }

    /**
     * Leaves alone what carries a higher epoch.
     *
     * @throws StaleEpochException if it does
     */
    void refuseNewer(HasMetadata object) {
        long carried = new MarkedObject(object).epoch();
        if (carried > authority.epoch()) {
            throw new StaleEpochException(object.getKind() + " " + object.getMetadata().getNamespace() + "/"
                    + object.getMetadata().getName() + " carries epoch " + carried + ", this controller's is "
                    + authority.epoch(), false);
        }
    }

    private static ObjectNode versioned(HasMetadata object) {
        return JSON.objectNode().put("uid", object.getMetadata().getUid()).put("resourceVersion",
                object.getMetadata().getResourceVersion());
    }

    private static List<String> finalizersWithout(HasMetadata object, String finalizer) {
        List<String> finalizers = new ArrayList<>(object.getFinalizers());
        finalizers.remove(finalizer);
        return finalizers;
    }
}
