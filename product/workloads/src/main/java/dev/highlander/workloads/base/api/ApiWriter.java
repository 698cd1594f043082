package dev.highlander.workloads.base.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.Ownership;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.informer.Responses;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.base.objects.LostNodeTolerations;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Progress;
import dev.highlander.workloads.base.objects.Rendered;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leader's write path to the API server.
 *
 * <ol>
 * <li>A write is sent only if the ownership outlasts it.
 * <li>A write to an existing object carries the resource version on which it was decided. A create uses a name that follows from the workload's.
 * <li>A write carries the epoch, and an object with a newer one is not written.
 * <li>A status and a delete cannot carry an epoch. They conflict instead, because a new leader writes its epoch on everything that it takes over.
 * </ol>
 */
public final class ApiWriter {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /** The fence policy checks a write that leaves the epoch unchanged only under this field manager. */
    private static final String AS_LEADER = "?fieldManager=" + Marks.MANAGER;
    private static final PatchContext APPLY = new PatchContext.Builder().withPatchType(PatchType.SERVER_SIDE_APPLY)
            .withFieldManager(Marks.MANAGER)
            .withForce(true).build();

    private static final int SHIFTED_INDEX_ATTEMPTS = 20;

    private final KubernetesClient client;
    /** The client's typed operations cost several times as much. */
    private final ApiRequests requests;
    private final Authority authority;
    private final WorkloadSettings settings;

    public ApiWriter(KubernetesClient client, Authority authority, WorkloadSettings settings) {
        this.client = client;
        this.requests = new ApiRequests(client);
        this.authority = authority;
        this.settings = settings;
    }

    public long epoch() {
        return authority.epoch();
    }

    /** See {@link Authority#ownsTenant}. */
    public boolean ownsTenant() {
        return authority.ownsTenant();
    }

    /** Creates a rendered object. Fails with code 409 if its name is taken. */
    public HasMetadata create(Rendered desired, Optional<? extends HasMetadata> owner) {
        return create(withOwner(desired.object(), desired.fingerprint(), owner));
    }

    /** Creates an object that has no fingerprint, such as a Job. */
    public <T extends HasMetadata> T create(T object) {
        return post(withEpoch(object), "");
    }

    /** What the API server would create. */
    public <T extends HasMetadata> T dryRun(T object) {
        return post(withEpoch(object), "?dryRun=All");
    }

    /** Creates an object that the controller may not read; one that exists is replaced if {@code overwrite} is set. */
    public void createIfAbsent(HasMetadata object, boolean overwrite) {
        try {
            write(() -> requests.post(ObjectName.of(object).collection(), object));
        } catch (KubernetesClientException e) {
            if (e.getCode() != 409) {
                throw e;
            }
            if (overwrite) {
                overwrite(object);
            }
        }
    }

    /** Replaces an object that the controller may not read, at any version. */
    public void overwrite(HasMetadata object) {
        if (write(() -> Optional.ofNullable(client.raw(path(object), "PUT", object))).isEmpty()) {
            throw new KubernetesClientException(ObjectName.of(object) + " does not exist", 404, null);
        }
    }

    /** Deletes an object that the controller may not read, and creates it again. */
    public void recreate(HasMetadata object) {
        write(() -> client.raw(path(object), "DELETE", Map.of("apiVersion", "v1", "kind", "DeleteOptions")));
        createIfAbsent(object, false);
    }

    /** Overwrites a record, which nobody else writes. */
    public WorkloadRecord replace(WorkloadRecord old, WorkloadRecord next) {
        return replace(old, next, false);
    }

    /** The same for a record that each run writes. A host program's loses its {@code managedFields}, which nobody reads. */
    public WorkloadRecord replace(WorkloadRecord old, WorkloadRecord next, boolean ofHostProgram) {
        checkEpoch(old);
        next.setMetadata(new ObjectMetaBuilder(old.getMetadata()).build());
        if (ofHostProgram) {
            next.getMetadata().setManagedFields(List.of(new ManagedFieldsEntry()));
        }
        return put(withEpoch(next));
    }

    /** Removes the {@code managedFields} of a Lease. Later updates add none. */
    public void untrackLease(String namespace, String name) {
        write(() -> requests.merge(new ObjectName(Lease.class, namespace, name).path(),
                Map.of("metadata", Map.of("managedFields", List.of(Map.of())))));
    }

    /** Writes a record that has no epoch at its resource version, or creates it if it has none. */
    public void compareAndSwap(WorkloadRecord record) {
        if (record.getMetadata().getResourceVersion() == null) {
            post(record, "");
        } else {
            put(record);
        }
    }

    private WorkloadRecord put(WorkloadRecord record) {
        return read(write(() -> requests.put(path(record) + AS_LEADER, record)), record);
    }

    /** Sets an annotation on the record that owns a guard's rights, or removes it if the value is empty. */
    public void annotateOwner(WorkloadRecord owner, String name, String value) {
        ObjectMetaBuilder metadata = new ObjectMetaBuilder(owner.getMetadata()).removeFromAnnotations(name);
        WorkloadRecord annotated = new WorkloadRecord();
        annotated.setMetadata((value.isEmpty() ? metadata : metadata.addToAnnotations(name, value)).build());
        replace(annotated, annotated);
    }

    /** Updates our fields of an object by server-side apply; those that others set survive. */
    public HasMetadata apply(HasMetadata object, HasMetadata configuration, String fingerprint,
            Optional<? extends HasMetadata> owner) {
        HasMetadata next = withEpoch(withOwner(configuration, fingerprint, owner));
        HasMetadata prepared = prepareApply(object, next);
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

    /** Sends a merge patch with our epoch. */
    public <T extends HasMetadata> T patch(T object, ObjectNode patch) {
        checkEpoch(object);
        patch.withObject("/metadata/annotations").put(Marks.EPOCH, Long.toString(epoch()));
        return merge(object, AS_LEADER, patch);
    }

    /**
     * Sends a merge patch to a pod. One that Kubernetes has derived from a template has no epoch, and gets none. One with an earlier leader's epoch is
     * taken over by the same write, because the fence would reject that epoch.
     */
    public Pod patchPod(Pod pod, ObjectNode patch) {
        long carried = new MarkedObject(pod).epoch();
        if (carried > 0 && carried < epoch()) {
            patch.withObject("/metadata/labels").put(Marks.CONTROLLER_ID, settings.identity().controllerId());
            return patch(pod, patch);
        }
        return merge(pod, AS_LEADER, patch);
    }

    /** Sends a merge patch under another field manager, so that our next apply leaves its fields alone. */
    public <T extends HasMetadata> T patchPreserved(T object, ObjectNode patch) {
        return read(write(() -> requests.patch(path(object) + "?fieldManager=highlander-preserved", patch.toString())),
                object);
    }

    /** Merges into the status subresource. */
    public <T extends HasMetadata> T patchStatus(T object, ObjectNode status) {
        checkEpoch(object);
        return merge(object, "/status" + AS_LEADER, JSON.objectNode().set("status", status));
    }

    /** Writes our epoch, id and owner on an object that matches the spec. */
    public HasMetadata adopt(HasMetadata object, String fingerprint, Optional<? extends HasMetadata> owner) {
        ObjectNode patch = JSON.objectNode();
        patch.withObject("/metadata/annotations").put(Marks.FINGERPRINT, fingerprint).putNull(Marks.CONTROLLED_SHUTDOWN)
                .putNull(Marks.ORPHANED);
        patch.withObject("/metadata/labels").put(Marks.CONTROLLER_ID, settings.identity().controllerId())
                .put(Marks.TENANT, settings.identity().tenant());
        ArrayNode owners = patch.withArray("/metadata/ownerReferences");
        Stream.concat(owner.map(ApiWriter::reference).stream(), new MarkedObject(object).foreignOwners().stream())
                .forEach(reference -> owners.add(tree(reference)));
        return patchMetadata(object, patch);
    }

    /** Writes only our epoch and id, so that the writes of an earlier leader conflict. */
    public HasMetadata fence(HasMetadata object) {
        ObjectNode patch = JSON.objectNode();
        patch.withObject("/metadata/labels").put(Marks.CONTROLLER_ID, settings.identity().controllerId());
        return patchMetadata(object, patch);
    }

    private HasMetadata patchMetadata(HasMetadata object, ObjectNode patch) {
        Progress.sameSpecAfterAnnotating(object)
                .ifPresent(range -> patch.withObject("/metadata/annotations").put(Marks.SAME_SPEC, range));
        return patch(object, patch);
    }

    /** Marks an object as stopped on purpose, which has the fence check our epoch just before the delete. Returns the version to delete. */
    public HasMetadata markStopping(HasMetadata object) {
        return annotate(object, Marks.CONTROLLED_SHUTDOWN, "true");
    }

    public HasMetadata annotate(HasMetadata object, String name, String value) {
        ObjectNode patch = JSON.objectNode();
        patch.withObject("/metadata/annotations").put(name, value);
        return patch(object, patch);
    }

    /** Removes the scheduling gate {@link Marks#GATE}, and writes the pod's affinity with it. */
    public void openGate(Pod pod) {
        ObjectNode patch = JSON.objectNode();
        ArrayNode gates = patch.putObject("spec").putArray("schedulingGates");
        pod.getSpec().getSchedulingGates().stream().filter(gate -> !Marks.GATE.equals(gate.getName()))
                .forEach(gate -> gates.addObject().put("name", gate.getName()));
        if (pod.getSpec().getAffinity() != null) {
            patch.withObject("/spec").set("affinity", tree(pod.getSpec().getAffinity()));
        }
        patchPod(pod, patch);
    }

    /** See {@link LostNodeTolerations}. */
    public void tolerateLostNode(Pod pod) {
        ObjectNode patch = JSON.objectNode();
        ArrayNode tolerations = patch.putObject("spec").putArray("tolerations");
        LostNodeTolerations.of(pod).forEach(toleration -> tolerations.add(tree(toleration)));
        patchPod(pod, patch);
    }

    public Pod removeLegacyFinalizer(Pod pod) {
        return patch(pod, finalizerPatch(pod, Marks.LEGACY_POD_FINALIZER, false));
    }

    /** Writes our epoch on a custom resource, and adds or removes our finalizer. Of two tenants in one namespace, the first to label it keeps it. */
    public WorkloadResource claim(WorkloadResource resource, boolean finalizer) {
        ObjectNode patch = finalizerPatch(resource, Marks.FINALIZER, finalizer);
        patch.withObject("/metadata/annotations").put(Marks.CLAIMED_UID, resource.getMetadata().getUid());
        if (new MarkedObject(resource).label(Marks.TENANT).isEmpty()) {
            patch.withObject("/metadata/labels").put(Marks.TENANT, settings.identity().tenant());
        }
        return patch(resource, patch);
    }

    /** Replaces the newer epoch of a custom resource. The caller has made sure that no leader of this cluster wrote it. */
    public WorkloadResource resetEpoch(WorkloadResource resource) {
        ObjectNode patch = JSON.objectNode();
        patch.withObject("/metadata/annotations").put(Marks.EPOCH, Long.toString(epoch()));
        return merge(resource, AS_LEADER, patch);
    }

    /** Deletes an object at the version at hand, after its dependents if it may have pods. Returns it while it terminates; empty if it is gone. */
    public Optional<HasMetadata> deleteWithPods(HasMetadata object) {
        return object instanceof Pod
                ? delete(object)
                : delete(object, JSON.objectNode().put("propagationPolicy", "Foreground"));
    }

    /** The same, but the garbage collector deletes its pods afterwards. */
    public Optional<HasMetadata> deleteBeforePods(HasMetadata object) {
        return delete(object, JSON.objectNode().put("propagationPolicy", "Background"));
    }

    /** The same, leaving its dependents. */
    public Optional<HasMetadata> deleteOrphaning(HasMetadata object) {
        return delete(object, JSON.objectNode().put("propagationPolicy", "Orphan"));
    }

    /** The same with the default propagation. */
    public Optional<HasMetadata> delete(HasMetadata object) {
        // A pod of an earlier version may have a grace period of 0, which would make this a forced deletion.
        boolean noGrace = object instanceof Pod pod
                && Objects.equals(pod.getSpec().getTerminationGracePeriodSeconds(), 0L);
        return delete(object, noGrace ? JSON.objectNode().put("gracePeriodSeconds", 1) : JSON.objectNode());
    }

    /** Deletes a pod that the scheduler would try again only after five minutes, unless it has been scheduled or deleted meanwhile. */
    public void replaceUnschedulable(Pod pod) {
        try {
            delete(pod);
        } catch (KubernetesClientException e) {
            if (!ApiErrors.isConflict(e)) {
                throw e;
            }
        }
    }

    /** Removes a pod without its node's confirmation that it has stopped. */
    public void forceDelete(Pod pod) {
        delete(pod, JSON.objectNode().put("gracePeriodSeconds", 0));
    }

    /** The same for a guarded pod that holds no lease, at any resource version. */
    public void forceDeleteGuarded(Pod pod) {
        write(() -> client.raw(path(pod), "DELETE",
                Map.of("apiVersion", "v1", "kind", "DeleteOptions", "gracePeriodSeconds", 0, "preconditions",
                        Map.of("uid", pod.getMetadata().getUid()))));
    }

    /** Fails as {@link #forceDeleteGuarded} would, and deletes nothing. The API server ignores the query of a deletion that has a body. */
    public void dryRunForceDelete(Pod pod) {
        write(() -> client.raw(path(pod), "DELETE", Map.of("apiVersion", "v1", "kind", "DeleteOptions",
                "gracePeriodSeconds", 0, "dryRun", List.of("All"))));
    }

    /** Deletes a Job's unscheduled pod as the Job controller does when it suspends a Job: without its tracking finalizer, a pod counts as no failure. */
    public void deleteUncounted(Pod pod) {
        removeFinalizer(pod, "batch.kubernetes.io/job-tracking");
        forceDeleteGuarded(pod);
    }

    public void removeFinalizer(Pod pod, String finalizer) {
        patchPod(pod, finalizerPatch(pod, finalizer, false));
    }

    /** Asks a volume's driver to detach it. The attachment stays until the driver has removed its finalizer. */
    public void deleteAttachment(String name, String uid) {
        write(() -> client.raw("/apis/storage.k8s.io/v1/volumeattachments/" + name, "DELETE",
                Map.of("apiVersion", "v1", "kind", "DeleteOptions", "preconditions", Map.of("uid", uid))));
    }

    /** Removes an entry from a Node's {@code volumesInUse}. A patch names it by its index, which the removal of another entry shifts. */
    public void removeVolumeInUse(String name, String entry) {
        for (int attempt = 1;; attempt++) {
            Node node = client.nodes().withName(name).require();
            int index = node.getStatus().getVolumesInUse().indexOf(entry);
            if (index < 0) {
                return;
            }
            String pointer = "/status/volumesInUse/" + index;
            ArrayNode patch = JSON.arrayNode();
            patch.addObject().put("op", "test").put("path", pointer).put("value", entry);
            patch.addObject().put("op", "remove").put("path", pointer);
            try {
                write(() -> client.resource(node).subresource("status").patch(
                        new PatchContext.Builder().withPatchType(PatchType.JSON).withFieldManager(Marks.MANAGER)
                                .build(),
                        patch.toString()));
                return;
            } catch (KubernetesClientException e) {
                if (e.getCode() != 422 || attempt == SHIFTED_INDEX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Writes a guard's Lease by a compare-and-swap; false if it has changed. A Lease carries its holder's epoch, not the leader's. */
    public boolean writeLease(String namespace, String name, LeaseRecord record) {
        return write(() -> {
            try {
                return new ApiReader(client).leaseObject(namespace, name).write(record).isPresent();
            } catch (IOException e) {
                throw ClientApi.unchecked(namespace + "/" + name, e);
            }
        });
    }

    /** Scales a user's object unless its spec has changed. The status of an object that rolls out changes too often for a resource version. */
    public void scale(HasMetadata object, int replicas, String fieldManager) {
        checkEpoch(object);
        String epoch = Long.toString(epoch());
        ArrayNode patch = JSON.arrayNode();
        patch.addObject().put("op", "test").put("path", "/metadata/uid").put("value", object.getMetadata().getUid());
        patch.addObject().put("op", "test").put("path", "/metadata/generation").put("value",
                object.getMetadata().getGeneration());
        patch.addObject().put("op", "add").put("path", "/spec/replicas").put("value", replicas);
        if (object.getMetadata().getAnnotations().isEmpty()) {
            patch.addObject().put("op", "add").put("path", "/metadata/annotations").putObject("value").put(Marks.EPOCH,
                    epoch);
        } else {
            patch.addObject().put("op", "add").put("path", "/metadata/annotations/" + Marks.EPOCH.replace("/", "~1"))
                    .put("value", epoch);
        }
        write(() -> client.resource(object).patch(
                new PatchContext.Builder().withPatchType(PatchType.JSON).withFieldManager(fieldManager).build(),
                patch.toString()));
    }

    /** Scales a ReplicaSet to 0 at that resource version. The subresource cannot carry an epoch. */
    public void stopReplicaSet(String namespace, String name, String version) {
        ObjectNode patch = JSON.objectNode();
        patch.putObject("metadata").put("resourceVersion", version);
        patch.putObject("spec").put("replicas", 0);
        write(() -> requests.patch(new ObjectName(ReplicaSet.class, namespace, name).path() + "/scale",
                patch.toString()));
    }

    /** Throws a {@link StaleEpochException} if an object carries a newer epoch than ours. */
    public void checkEpoch(HasMetadata object) {
        long carried = new MarkedObject(object).epoch();
        if (carried > epoch()) {
            throw new StaleEpochException(
                    ObjectName.of(object) + " carries epoch " + carried + ", this controller's is " + epoch(), false);
        }
    }

    private HasMetadata prepareApply(HasMetadata object, HasMetadata next) {
        checkEpoch(object);
        // The informer cache has no managedFields.
        JsonNode live = tree(client.resource(object).require());
        ObjectNode patch = JSON.objectNode();
        FieldOwnership.consolidated(live)
                .ifPresent(entries -> patch.putObject("metadata").set("managedFields", entries));
        // The API server defaults rollingUpdate, so no apply removes it, and it is invalid beside Recreate.
        if (tree(next).at("/spec/strategy/type").asText().equals("Recreate")
                && live.at("/spec/strategy").has("rollingUpdate")) {
            patch.withObject("/spec/strategy").put("type", "Recreate").putNull("rollingUpdate");
        }
        return patch.isEmpty() ? object : patch(object, patch);
    }

    private HasMetadata apply(HasMetadata object, HasMetadata next) {
        next.getMetadata().setResourceVersion(object.getMetadata().getResourceVersion());
        return write(() -> client.resource(next).patch(APPLY, tree(next).toString()));
    }

    private <T extends HasMetadata> T post(T object, String query) {
        return read(write(() -> requests.post(ObjectName.of(object).collection() + query, object)), object);
    }

    private <T extends HasMetadata> T merge(T object, String pathSuffix, ObjectNode patch) {
        patch.withObject("/metadata").setAll(preconditions(object));
        return read(write(() -> requests.patch(path(object) + pathSuffix, patch.toString())), object);
    }

    private Optional<HasMetadata> delete(HasMetadata object, ObjectNode options) {
        checkEpoch(object);
        options.put("apiVersion", "v1").put("kind", "DeleteOptions").set("preconditions", preconditions(object));
        String response = write(() -> client.raw(path(object), "DELETE", options));
        KubernetesSerialization json = client.getKubernetesSerialization();
        return response == null || json.unmarshal(response, GenericKubernetesResource.class).getKind().equals("Status")
                ? Optional.empty()
                : Optional.of(json.unmarshal(response, object.getClass()));
    }

    private <T extends @Nullable Object> T write(Ownership.Action<T, RuntimeException> request) {
        try {
            return authority.within(settings.writeBound(), request);
        } catch (KubernetesClientException e) {
            throw StaleEpochException.in(e).<RuntimeException>map(stale -> stale).orElse(e);
        }
    }

    private <T extends HasMetadata> T withEpoch(T object) {
        PodTemplates.annotate(object.getMetadata(), Marks.EPOCH, Long.toString(epoch()));
        return object;
    }

    private static HasMetadata withOwner(HasMetadata object, String fingerprint,
            Optional<? extends HasMetadata> owner) {
        object.setMetadata(new ObjectMetaBuilder(object.getMetadata()).addToAnnotations(Marks.FINGERPRINT, fingerprint)
                .withOwnerReferences(owner.map(ApiWriter::reference).stream().toList()).build());
        return object;
    }

    private static OwnerReference reference(HasMetadata owner) {
        return new OwnerReferenceBuilder(ObjectName.referenceTo(owner)).withController(true)
                .withBlockOwnerDeletion(owner instanceof WorkloadResource).build();
    }

    private static ObjectNode finalizerPatch(HasMetadata object, String finalizer, boolean present) {
        ObjectNode patch = JSON.objectNode();
        if (present != object.hasFinalizer(finalizer)) {
            Stream.concat(object.getFinalizers().stream().filter(other -> !other.equals(finalizer)),
                    Stream.of(finalizer).filter(_ -> present))
                    .forEach(patch.withArray("/metadata/finalizers")::add);
        }
        return patch;
    }

    private static ObjectNode preconditions(HasMetadata object) {
        return JSON.objectNode().put("uid", object.getMetadata().getUid()).put("resourceVersion",
                object.getMetadata().getResourceVersion());
    }

    private static String path(HasMetadata object) {
        return ObjectName.of(object).path();
    }

    @SuppressWarnings("unchecked") // an instance of the same class
    private static <T extends HasMetadata> T read(byte[] response, T like) {
        return (T) Responses.read(response, like.getClass());
    }

    private ObjectNode tree(Object value) {
        return client.getKubernetesSerialization().convertValue(value, ObjectNode.class);
    }
}
