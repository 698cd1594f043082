package dev.highlander.workloads;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.ownership.Ownership;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.informer.Responses;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.guard.ClientApi;
import dev.highlander.workloads.objects.Change;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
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
    private static final String AS_MANAGER = "?fieldManager=" + Marks.MANAGER;

    private static final PatchContext APPLY = new PatchContext.Builder().withPatchType(PatchType.SERVER_SIDE_APPLY)
            .withFieldManager(Marks.MANAGER).withForce(true).build();
    private static final PatchContext FOR_OTHERS = new PatchContext.Builder().withPatchType(PatchType.JSON_MERGE)
            .withFieldManager("highlander-preserved").build();

    private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(5);

    private final KubernetesClient client;
    /** For the writes that every pod gets; the client's typed operations cost several times as much. */
    private final ApiRequests requests;
    private final Authority authority;
    private final WorkloadSettings settings;

    Applier(KubernetesClient client, Authority authority, WorkloadSettings settings) {
        this.client = client;
        this.requests = new ApiRequests(client);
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
    HasMetadata create(Rendered wanted, Map<String, String> annotations, Optional<? extends HasMetadata> owner) {
        HasMetadata object = wanted.object();
        object.setMetadata(written(object.getMetadata(), wanted.fingerprint(), owner).addToAnnotations(annotations)
                .build());
        return Responses.read(write(() -> requests.post(collection(object), object)), object.getClass());
    }

    /** Creates an object that carries no fingerprint, such as a Job. Fails with code 409 if there is one of its name. */
    <T extends HasMetadata> T create(T object) {
        PodTemplates.annotate(object.getMetadata(), Marks.EPOCH, Long.toString(authority.epoch()));
        return write(() -> client.resource(object).create());
    }

    /** Overwrites a record, which nobody else writes. */
    WorkloadRecord replace(WorkloadRecord old, WorkloadRecord next) {
        refuseNewer(old);
        next.setMetadata(new ObjectMetaBuilder(old.getMetadata())
                .addToAnnotations(Marks.EPOCH, Long.toString(authority.epoch())).build());
        // The fence judges an update that leaves the epoch as it is only under our field manager.
        return client.getKubernetesSerialization().unmarshal(
                write(() -> Optional.ofNullable(client.raw(path(next) + AS_MANAGER, "PUT", next))
                        .orElseThrow(() -> new KubernetesClientException("the record was deleted", 404, null))),
                WorkloadRecord.class);
    }

    /** Updates our fields of an object by server-side apply; those that others set survive. */
    HasMetadata apply(Change.Update update, Optional<? extends HasMetadata> owner) {
        HasMetadata next = update.next();
        next.setMetadata(written(next.getMetadata(), update.fingerprint(), owner).build());
        HasMetadata prepared = prepareApply(update.present(), next);
        try {
            return apply(prepared, next);
        } catch (KubernetesClientException e) {
            if (e.getCode() != 422) {
                throw e;
            }
            // Somebody's edit cannot coexist with ours, such as another port under our port's name. A merge patch replaces our lists whole.
            return apply(prepareApply(patch(prepared, JSON.objectNode().set("spec", tree(next).path("spec"))), next),
                    next);
        }
    }

    private HasMetadata prepareApply(HasMetadata present, HasMetadata next) {
        refuseNewer(present);
        // The informer cache has no managedFields.
        JsonNode live = tree(client.resource(name(present)).require());
        ObjectNode patch = JSON.objectNode();
        FieldOwnership.consolidated(live)
                .ifPresent(entries -> patch.putObject("metadata").set("managedFields", entries));
        // The API server defaults rollingUpdate, so no apply removes it, and it is invalid beside Recreate.
        if (tree(next).at("/spec/strategy/type").asText().equals("Recreate")
                && live.at("/spec/strategy").has("rollingUpdate")) {
            patch.withObject("/spec/strategy").put("type", "Recreate").putNull("rollingUpdate");
        }
        return patch.isEmpty() ? present : patch(present, patch);
    }

    private HasMetadata apply(HasMetadata present, HasMetadata next) {
        next.getMetadata().setResourceVersion(present.getMetadata().getResourceVersion());
        return write(() -> client.resource(name(next)).patch(APPLY, tree(next).toString()));
    }

    /** Sends a merge patch, with our epoch and the object's version added. */
    <T extends HasMetadata> T patch(T object, ObjectNode patch) {
        refuseNewer(object);
        patch.withObject("/metadata/annotations").put(Marks.EPOCH, Long.toString(authority.epoch()));
        return patchWithoutEpoch(object, patch);
    }

    /** Sends a merge patch to what a Kubernetes controller has derived from our objects, at the version at hand. */
    @SuppressWarnings("unchecked") // an instance of the same class
    <T extends HasMetadata> T patchWithoutEpoch(T object, ObjectNode patch) {
        patch.withObject("/metadata").setAll(versioned(object));
        return (T) Responses.read(write(() -> requests.patch(path(object) + AS_MANAGER, patch.toString())),
                object.getClass());
    }

    /** Sends a merge patch under another field manager, so that our next apply leaves its fields alone. */
    HasMetadata patchForOthers(HasMetadata object, ObjectNode patch) {
        return write(() -> client.resource(name(object)).patch(FOR_OTHERS, patch.toString()));
    }

    /** Writes a CronJob's status. */
    CronJob report(CronJob cron, CronJobStatus status) {
        ObjectNode patch = JSON.objectNode().set("metadata", versioned(cron));
        patch.putObject("status").putNull("active").setAll(tree(status));
        return write(() -> client.resource(name(cron)).subresource("status").patch(MERGE, patch.toString()));
    }

    /** A workload's objects of one type as the API server has them now, for decisions that must not rest on a cache. */
    <T extends HasMetadata> List<T> list(Class<T> type, WorkloadKey key) {
        return client.resources(type).inNamespace(key.namespace()).withLabel(Marks.APP, key.name()).list().getItems()
                .stream()
                .filter(object -> new MarkedObject(object).belongsTo(settings.identity().tenant(), key)).toList();
    }

    /** Writes the own epoch, id and owner on an object and takes a shutdown mark away; its containers do not notice. */
    HasMetadata adopt(HasMetadata object, String fingerprint, Optional<? extends HasMetadata> owner) {
        ObjectNode metadata = fenced(object);
        metadata.withObject("/annotations").put(Marks.FINGERPRINT, fingerprint).putNull(Marks.CONTROLLED_SHUTDOWN);
        metadata.putObject("labels").put(Marks.CONTROLLER_ID, settings.identity().controllerId()).put(Marks.TENANT,
                settings.identity().tenant());
        ArrayNode owners = metadata.putArray("ownerReferences");
        Stream.concat(owner.map(Applier::reference).stream(), new MarkedObject(object).foreignOwners().stream())
                .forEach(reference -> owners.add(tree(reference)));
        return patchMetadata(object, metadata);
    }

    /** Writes the own epoch and id on an object and nothing else. */
    HasMetadata touch(HasMetadata object) {
        ObjectNode metadata = fenced(object);
        metadata.putObject("labels").put(Marks.CONTROLLER_ID, settings.identity().controllerId());
        return patchMetadata(object, metadata);
    }

    /** Marks an object as being stopped on purpose; the answer is the version to delete. */
    HasMetadata mark(HasMetadata object) {
        ObjectNode metadata = fenced(object);
        metadata.withObject("/annotations").put(Marks.CONTROLLED_SHUTDOWN, "true");
        return patchMetadata(object, metadata);
    }

    /**
     * Removes an object, if it still is the version at hand. A pod is asked to end within its own grace period.
     *
     * @return the object as it is while it goes; nothing if it has gone
     */
    Optional<HasMetadata> delete(HasMetadata object) {
        ObjectNode options = JSON.objectNode();
        // A pod of an earlier version may have a grace period of 0, which would make this a forced deletion.
        if (object instanceof Pod pod && Objects.equals(pod.getSpec().getTerminationGracePeriodSeconds(), 0L)) {
            options.put("gracePeriodSeconds", 1);
        }
        return delete(object, options);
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

    /** The same for a guarded pod that holds no lease, whatever has happened to it since it was read. */
    void abandonGuarded(Pod pod) {
        write(() -> client.raw(path(pod), "DELETE", Map.of("apiVersion", "v1", "kind", "DeleteOptions",
                "gracePeriodSeconds", 0, "preconditions", Map.of("uid", pod.getMetadata().getUid()))));
    }

    /** A guard's Lease. Its writes are compare-and-swaps that anybody may make, so they need no ownership. */
    LeaseObject lease(String namespace, String name) {
        return new RemoteLeaseObject(new ClientApi(client, LEASE_TIMEOUT), namespace, name);
    }

    /**
     * Creates an object that the controller may not read.
     *
     * @param overwrite whether one that exists is replaced
     */
    void createUnlessPresent(HasMetadata object, boolean overwrite) {
        try {
            write(() -> client.resource(object).create());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 409) {
                throw e;
            }
            if (overwrite) {
                write(() -> client.raw(path(object), "PUT", object));
            }
        }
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
        patchMetadata(pod, metadata);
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
        return answer == null || json.unmarshal(answer, GenericKubernetesResource.class).getKind().equals("Status")
                ? Optional.empty()
                : Optional.of(json.unmarshal(answer, object.getClass()));
    }

    private static String path(HasMetadata object) {
        return collection(object) + "/" + object.getMetadata().getName();
    }

    private static String collection(HasMetadata object) {
        String version = object.getApiVersion();
        return (version.contains("/") ? "/apis/" : "/api/") + version + "/namespaces/"
                + object.getMetadata().getNamespace() + "/" + HasMetadata.getPlural(object.getClass());
    }

    private HasMetadata patchMetadata(HasMetadata object, ObjectNode metadata) {
        return patch(object, JSON.objectNode().set("metadata", metadata));
    }

    /**
     * An object of the same kind and name with nothing in it. The client copies what it is to patch, which took a third of the time of a take-over, and looks at
     * no more than that; given a name alone, it would read the object first.
     */
    @SuppressWarnings("unchecked") // an instance of the same class
    private static <T extends HasMetadata> T name(T object) {
        try {
            T empty = (T) object.getClass().getConstructor().newInstance();
            empty.setMetadata(new ObjectMetaBuilder().withName(object.getMetadata().getName())
                    .withNamespace(object.getMetadata().getNamespace()).build());
            return empty;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(object.getClass() + " has no constructor without arguments", e);
        }
    }

    /** The metadata of an object that is written as a whole. */
    private ObjectMetaBuilder written(ObjectMeta metadata, String fingerprint, Optional<? extends HasMetadata> owner) {
        return new ObjectMetaBuilder(metadata).addToAnnotations(Marks.FINGERPRINT, fingerprint)
                .addToAnnotations(Marks.EPOCH, Long.toString(authority.epoch()))
                .withOwnerReferences(owner.map(Applier::reference).stream().toList());
    }

    private static OwnerReference reference(HasMetadata owner) {
        return new OwnerReferenceBuilder().withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
                .withName(owner.getMetadata().getName())
                .withUid(owner.getMetadata().getUid()).withController(true)
                .withBlockOwnerDeletion(owner instanceof WorkloadResource).build();
    }

    private ObjectNode tree(Object value) {
        return client.getKubernetesSerialization().convertValue(value, ObjectNode.class);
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
