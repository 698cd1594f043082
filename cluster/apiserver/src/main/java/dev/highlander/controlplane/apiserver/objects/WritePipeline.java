package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionChain;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.fields.FieldOwnership;
import dev.highlander.controlplane.apiserver.fields.FieldSet;
import dev.highlander.controlplane.apiserver.fields.ManagedFieldsCache;
import dev.highlander.controlplane.apiserver.fields.Owner;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.request.DeleteOptions;
import dev.highlander.controlplane.apiserver.schema.Defaulter;
import dev.highlander.controlplane.apiserver.schema.FieldProblem;
import dev.highlander.controlplane.apiserver.schema.Normalizer;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.schema.Validator;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The pipeline for every created or updated object, in Kubernetes' order: defaulting, managedFields, mutating
 * admission, the strategy's preparation, validation (which reports all errors at once) and validating admission.
 */
final class WritePipeline {
    /** The subresources for which Kubernetes records no field manager. */
    private static final Set<String> OWNERLESS = Set.of("binding", "ephemeralcontainers");
    private static final Set<String> OWN_CHANGES = Set.of("binding", "finalize", "approval");

    /** The built-in kinds whose labels a write to the status cannot change. */
    private static final Set<String> KEEP_LABELS = Set.of("deployments.apps", "apiservices.apiregistration.k8s.io",
            "flowschemas.flowcontrol.apiserver.k8s.io", "prioritylevelconfigurations.flowcontrol.apiserver.k8s.io",
            "validatingadmissionpolicies.admissionregistration.k8s.io", "volumeattachments.storage.k8s.io",
            "servicecidrs.networking.k8s.io", "resourceclaims.resource.k8s.io");
    private static final FieldSet LABELS_AND_SPEC = FieldSet
            .ofFields(List.of(List.of("metadata", "labels"), List.of("spec")));

    private final AdmissionChain admission;
    private final InstantSource clock;
    private final ManagedFieldsCache managedFields = new ManagedFieldsCache();
    private final Uids uids = new Uids();
    private volatile Stamp lastStamp = new Stamp(Instant.EPOCH, Instant.EPOCH.toString());

    private record Stamp(Instant second, String text) {}

    WritePipeline(AdmissionChain admission, InstantSource clock) {
        this.admission = admission;
        this.clock = clock;
    }

    /** The current time, truncated to seconds like Kubernetes' timestamps. */
    Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    /** The current time as a string, cached because thousands of writes share each second. */
    private String stamp() {
        Instant now = now();
        Stamp stamp = lastStamp;
        if (!stamp.second.equals(now)) {
            stamp = new Stamp(now, now.toString());
            lastStamp = stamp;
        }
        return stamp.text;
    }

    /** Defaults, admits and validates a new object in place. */
    void create(WriteRequest request, ObjectNode object) {
        Kind kind = request.kind();
        Metadata metadata = Metadata.of(object);
        metadata.node().remove("deletionTimestamp");
        metadata.node().remove("deletionGracePeriodSeconds");
        metadata.node().remove("selfLink");
        metadata.node().remove("generation");
        metadata.node().put("uid", uids.next());
        metadata.node().put("creationTimestamp", stamp());
        boolean dropsStatus = kind.hasStatus() && !kind.strategy().keepsStatusOnCreate();
        if (dropsStatus && !kind.custom()) {
            object.remove("status");
        }
        dropRepeatedOwners(request, object);
        Defaulter.fill(kind.schema(), object);
        // As in Kubernetes, fields that admission or the strategy add later have no manager.
        updateManagedFields(request, object, null);
        AdmissionRequest admitted = admission(request, Operation.CREATE, object, null);
        admission.mutate(admitted);
        if (kind.strategy().hasGeneration()) {
            metadata.setGeneration(1);
        }
        if (dropsStatus && kind.custom()) {
            // This drops its defaults too. They are not validated, and accept() restores them.
            object.remove("status");
        }
        kind.strategy().prepareForCreate(object);
        Normalizer.normalize(kind.schema(), object);

        Problems problems = new Problems();
        kind.strategy().validate(object, problems);
        Validator.validate(kind.schema(), object, problems);
        kind.strategy().validateByRules(object, null, problems);
        refuse(kind, metadata, problems.all());
        accept(request, admitted, object);
    }

    /**
     * Defaults, admits and validates an updated object in place, without modifying {@code old}. The request's
     * subresource determines which fields can change.
     */
    void update(WriteRequest request, ObjectNode object, ObjectNode old) {
        Kind kind = request.kind();
        boolean status = request.subresource().equals(Subresource.STATUS);
        // Subresources such as binding and finalize may change fields that are otherwise immutable.
        boolean part = Subresource.PARTS.contains(request.subresource());
        boolean own = part || OWN_CHANGES.contains(request.subresource());
        Metadata metadata = Metadata.of(object);
        Metadata before = Metadata.of(old);
        metadata.keepSystemFieldsOf(before);
        metadata.keepField("resourceVersion", before);
        AdmissionRequest admitted = admission(request, Operation.UPDATE, object, old);
        admission.validateAsSent(admitted);
        if (!kind.custom()) {
            keepOtherParts(object, old, kind, status, own);
        }
        dropRepeatedOwners(request, object);
        Defaulter.fill(kind.schema(), object);
        if (request.subresource().isEmpty()) {
            StoredTemplates.ignoreIneffectiveChange(object, old, kind, request.warnings());
        }
        updateManagedFields(request, object, old);
        if (kind.custom()) {
            // Only now, because a custom resource's managedFields are computed from the whole request body.
            keepOtherParts(object, old, kind, status, own);
        }
        admission.mutate(admitted);
        Problems problems = new Problems();
        if (status) {
            kind.strategy().prepareForStatusUpdate(object, old);
        } else if (!own) {
            kind.strategy().prepareForUpdate(object, old);
        }
        Normalizer.normalize(kind.schema(), object);
        if (!status && (part || !own) && kind.strategy().hasGeneration()
                && (differs(object, old, kind) || annotationsCount(kind, metadata, before))) {
            metadata.setGeneration(before.generation() + 1);
        }
        if (status) {
            kind.strategy().validateStatusUpdate(object, old, problems);
        } else if (part) {
            kind.strategy().validate(object, problems);
            kind.strategy().validatePartUpdate(request.subresource(), object, old, problems);
        } else if (!own) {
            kind.strategy().validate(object, problems);
            kind.strategy().validateUpdate(object, old, problems);
        }
        if (status) {
            Validator.validateStatusUpdate(kind.schema(), object, old, problems);
            kind.strategy().validateStatusByRules(object, old, problems);
        } else {
            Validator.validateUpdate(kind.schema(), object, old, problems);
            kind.strategy().validateByRules(object, old, problems);
        }
        request.warnings().addAll(problems.warnings());
        refuse(kind, metadata, introduced(kind, problems, old));
        accept(request, admitted, object);
    }

    /** Runs validating admission and collects warnings. A custom resource is then pruned and defaulted as on a read. */
    private void accept(WriteRequest request, AdmissionRequest admitted, ObjectNode object) {
        Kind kind = request.kind();
        admission.validate(admitted);
        request.warnings().addAll(kind.strategy().warnings(object));
        if (kind.custom()) {
            Normalizer.conform(kind.schema(), object);
        }
    }

    /** Runs admission for a deletion. */
    void delete(WriteRequest request, ObjectNode old, DeleteOptions options) {
        admit(new AdmissionRequest(Operation.DELETE, request.kind(), request.namespace(), request.name(),
                request.subresource(), null, old, request.user(), options.dryRun(),
                request.options().requestedFieldManager(), request.registry(), options::document, request.warnings()));
    }

    /** Runs admission for a subresource request that does not itself write the object, such as exec or eviction. */
    void admit(WriteRequest request, boolean creation, ObjectNode asked) {
        admit(new AdmissionRequest(creation ? Operation.CREATE : Operation.CONNECT, request.kind(),
                request.namespace(), request.name(), request.subresource(), asked, null, request.user(),
                request.options().dryRun(), request.options().requestedFieldManager(), request.registry(),
                () -> creation ? request.options().document(true) : Json.object(), request.warnings()));
    }

    private void admit(AdmissionRequest admitted) {
        admission.mutate(admitted);
        admission.validate(admitted);
    }

    /** Updates managedFields. Server-side apply has already done so while merging. */
    private void updateManagedFields(WriteRequest request, ObjectNode object, @Nullable ObjectNode old) {
        Kind kind = request.kind();
        boolean apply = request.options().apply();
        if (!apply && UntrackedObjects.include(kind, object, old)) {
            Metadata.of(object).node().remove("managedFields");
            return;
        }
        Owner owner = owner(request);
        if (request.subresource().equals(Subresource.SCALE) && kind.scale() != null && old != null) {
            List<String> replicas = List.of(kind.scale().specReplicas().substring(1).split("/", -1));
            if (apply) {
                FieldOwnership.applyScale(old, object, replicas, owner, request.options().force(), stamp());
            } else {
                FieldOwnership.scale(old, object, replicas, owner);
            }
        } else if (!apply && !OWNERLESS.contains(request.subresource())) {
            if (old == null) {
                managedFields.record(ownership(request), object, owner, stamp());
            } else {
                ownership(request).update(old, object, owner, stamp());
            }
        }
    }

    /** The request's field manager. */
    static Owner owner(WriteRequest request) {
        return new Owner(request.options().fieldManager(),
                request.options().apply() ? Owner.Operation.APPLY : Owner.Operation.UPDATE,
                request.kind().groupVersion().apiVersion(), request.subresource());
    }

    /** The field tracker for the request's kind and subresource. */
    static FieldOwnership ownership(WriteRequest request) {
        Kind kind = request.kind();
        FieldSet untouched = switch (request.subresource()) {
            case Subresource.STATUS ->
                KEEP_LABELS.contains(kind.storage().collection()) ? LABELS_AND_SPEC : FieldOwnership.SPEC;
            default -> kind.hasStatus() ? FieldOwnership.STATUS : FieldSet.EMPTY;
        };
        return new FieldOwnership(kind.schema(), untouched);
    }

    private static AdmissionRequest admission(WriteRequest request, Operation operation, @Nullable ObjectNode object,
            @Nullable ObjectNode old) {
        String name = object == null ? request.name() : Metadata.of(object).name();
        return new AdmissionRequest(operation, request.kind(), request.namespace(), name, request.subresource(), object,
                old, request.user(), request.options().dryRun(), request.options().requestedFieldManager(),
                request.registry(), () -> request.options().document(operation == Operation.CREATE),
                request.warnings(), !request.name().isEmpty());
    }

    /**
     * Ratchets validation: drops the errors that the stored object has too. An object accepted under laxer rules can
     * thus still be updated and lose its finalizers.
     */
    private static List<FieldProblem> introduced(Kind kind, Problems problems, ObjectNode old) {
        if (problems.isEmpty()) {
            return List.of();
        }
        Problems before = new Problems();
        kind.strategy().validate(old, before);
        if (!kind.custom()) {
            Validator.validate(kind.schema(), old, before);
        }
        Set<FieldProblem> known = new HashSet<>(before.all());
        // The rest of a custom resource has been ratcheted as in Kubernetes.
        known.removeIf(problem -> kind.custom() && !problem.field().startsWith("metadata"));
        // These do not show the value, so a worse one would look the same.
        known.removeIf(problem -> problem.kind() == FieldProblem.Kind.TOO_LONG
                || problem.kind() == FieldProblem.Kind.TOO_MANY);
        // A stored CEL expression may move to another place in its list. The message contains the expression.
        Set<String> storedExpressions = known.stream().filter(problem -> problem.field().matches(".*[eE]xpression"))
                .map(FieldProblem::message).collect(Collectors.toSet());
        List<FieldProblem> introduced = problems.all().stream()
                .filter(problem -> !known.contains(problem) && !storedExpressions.contains(problem.message())).toList();
        // Do not ratchet errors that prevented the CEL rules from running.
        return introduced.isEmpty() && kind.custom() && Validator.blocksRules(problems) ? problems.all() : introduced;
    }

    private static void refuse(Kind kind, Metadata metadata, List<FieldProblem> problems) {
        if (!problems.isEmpty()) {
            throw ApiStatus.invalid(kind.group(), kind.names().kind(), metadata.name(), problems);
        }
    }

    /** Copies the parts that this write cannot change from the old object. */
    private static void keepOtherParts(ObjectNode object, ObjectNode old, Kind kind, boolean status, boolean own) {
        if (status) {
            keepAllButStatus(object, old, kind);
            if (KEEP_LABELS.contains(kind.storage().collection())) {
                Metadata.of(object).keepField("labels", Metadata.of(old));
            }
        } else if (kind.hasStatus() && !own) {
            keep(object, old, "status");
        }
    }

    /**
     * Resets everything except status and metadata to the old object. Custom resources also keep their old metadata,
     * and built-in kinds their old ownerReferences.
     */
    private static void keepAllButStatus(ObjectNode object, ObjectNode old, Kind kind) {
        JsonNode status = object.get("status");
        JsonNode metadata = object.get("metadata");
        object.removeAll();
        for (Map.Entry<String, JsonNode> field : old.properties()) {
            boolean replaced = field.getKey().equals("status")
                    || (field.getKey().equals("metadata") && !kind.custom() && metadata instanceof ObjectNode);
            // A placeholder preserves the field order until the value is set below.
            object.set(field.getKey(), replaced ? object.nullNode() : field.getValue().deepCopy());
        }
        if (status == null) {
            object.remove("status");
        } else {
            object.set("status", status);
        }
        if (kind.custom() && metadata instanceof ObjectNode sent) {
            Metadata.of(object).keepField("managedFields", new Metadata(sent));
        } else if (metadata instanceof ObjectNode changed) {
            new Metadata(changed).keepField("ownerReferences", Metadata.of(old));
            object.set("metadata", changed);
        }
    }

    private static void keep(ObjectNode object, ObjectNode old, String field) {
        JsonNode value = old.get(field);
        if (value == null) {
            object.remove(field);
        } else {
            object.set(field, value.deepCopy());
        }
    }

    /** Whether anything changed outside metadata and, if the kind has that subresource, status. */
    private static boolean differs(ObjectNode object, ObjectNode old, Kind kind) {
        return differsIn(object, old, kind) || differsIn(old, object, kind);
    }

    private static boolean annotationsCount(Kind kind, Metadata metadata, Metadata before) {
        return kind.strategy().countsAnnotations()
                && !metadata.node().path("annotations").equals(before.node().path("annotations"));
    }

    private static boolean differsIn(ObjectNode object, ObjectNode other, Kind kind) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            String name = field.getKey();
            boolean apart = name.equals("metadata") || (name.equals("status") && kind.hasStatus());
            if (!apart && !field.getValue().equals(other.get(name))) {
                return true;
            }
        }
        return false;
    }

    private static void dropRepeatedOwners(WriteRequest request, ObjectNode object) {
        if (object.path("metadata").get("ownerReferences") instanceof ArrayNode owners && owners.size() > 1) {
            List<JsonNode> distinct = owners.valueStream().distinct().toList();
            if (distinct.size() < owners.size()) {
                owners.removeAll().addAll(distinct);
                request.warnings().add(".metadata.ownerReferences contains duplicate entries; they have been removed");
            }
        }
    }
}
