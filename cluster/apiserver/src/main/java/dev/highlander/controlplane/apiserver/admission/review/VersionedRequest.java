package dev.highlander.controlplane.apiserver.admission.review;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.expressions.WriteFacts;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.ScalePaths;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.kinds.rules.ScaleForm;
import dev.highlander.controlplane.apiserver.schema.Decoder;
import dev.highlander.controlplane.apiserver.schema.Defaulter;
import dev.highlander.controlplane.apiserver.schema.FieldValidation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An admission request as webhooks and policies see it, possibly converted to another API version. A scale request
 * appears as an update of a {@code Scale}, and a binding as the creation of a {@code Binding}. Not thread-safe.
 */
final class VersionedRequest {
    private static final String BINDING = "binding";

    private final AdmissionRequest request;
    private final Kind kind;
    private @Nullable ObjectNode object;
    private @Nullable ObjectNode old;
    private @Nullable List<Kind> equivalents;

    /** Presents the request in its original version. */
    VersionedRequest(AdmissionRequest request) {
        this(request, request.kind());
    }

    private VersionedRequest(AdmissionRequest request, Kind kind) {
        this.request = request;
        this.kind = kind;
    }

    Kind kind() {
        return kind;
    }

    AdmissionRequest request() {
        return request;
    }

    /** The same write in another version. */
    // A registry has one instance per kind.
    @SuppressWarnings("ReferenceEquality")
    VersionedRequest as(Kind version) {
        return version == kind ? this : new VersionedRequest(request, version);
    }

    /** The other versions in which the same objects are served. */
    List<Kind> equivalents() {
        if (equivalents == null) {
            Kind own = request.kind();
            equivalents = request.registry().kinds().stream()
                    .filter(other -> other.storage().collection().equals(own.storage().collection())
                            && other.plural().equals(own.plural()) && !other.groupVersion().equals(own.groupVersion())
                            && !other.verbs().isEmpty())
                    .toList();
        }
        return equivalents;
    }

    /** The AdmissionReview's {@code operation}. */
    String operation() {
        return request.subresource().equals(BINDING) ? Operation.CREATE.name() : request.operation().name();
    }

    /** The request's namespace. For an existing Namespace, this is its own name. */
    String namespace() {
        boolean namespace = request.kind().group().isEmpty() && request.kind().plural().equals("namespaces");
        return namespace && request.operation() != Operation.CREATE ? request.name() : request.namespace();
    }

    /** The new object, or null for a deletion. Must not be modified. */
    @Nullable
    ObjectNode object() {
        if (object == null && request.object() != null) {
            object = request.subresource().equals(BINDING) ? binding(request.object()) : form(request.object());
        }
        return object;
    }

    /** The stored object, or null for a creation. Must not be modified. */
    @Nullable
    ObjectNode old() {
        if (old == null && request.old() != null && !request.subresource().equals(BINDING)) {
            old = form(request.old());
        }
        return old;
    }

    private ObjectNode form(ObjectNode own) {
        ScalePaths paths = request.kind().scale();
        if (request.subresource().equals(Subresource.SCALE) && paths != null) {
            return ScaleForm.of(own, paths);
        }
        return isWhole(own) ? convert(own, request.kind(), kind) : own;
    }

    /** Whether the object has the resource's own kind, unlike an Eviction or connect options. */
    private boolean isWhole(ObjectNode shown) {
        return shown.path("kind").asText().equals(request.kind().names().kind());
    }

    private static ObjectNode convert(ObjectNode object, Kind from, Kind to) {
        return from.groupVersion().equals(to.groupVersion())
                ? object
                : to.storage().fromStorage().apply(from.storage().toStorage().apply(object.deepCopy()));
    }

    private static ObjectNode binding(ObjectNode pod) {
        ObjectNode binding = Json.object().put("kind", "Binding").put("apiVersion", "v1");
        Metadata.of(binding).node().put("name", Metadata.of(pod).name()).put("namespace", Metadata.of(pod).namespace());
        binding.putObject("target").put("kind", "Node").put("name", pod.path("spec").path("nodeName").asText());
        return binding;
    }

    /** The {@code AdmissionRequest} without the objects. */
    ObjectNode document() {
        ObjectNode document = Json.object();
        Kind own = request.kind();
        document.set("kind", kind(kind));
        document.set("resource", resource(kind));
        putIfAny(document, "subResource", request.subresource());
        document.set("requestKind", kind(own));
        document.set("requestResource", resource(own));
        putIfAny(document, "requestSubResource", request.subresource());
        putIfAny(document, "name", request.name());
        putIfAny(document, "namespace", namespace());
        document.put("operation", operation());
        document.set("userInfo", user(request.user()));
        document.put("dryRun", request.dryRun());
        document.set("options", request.options().get());
        return document;
    }

    /** The kind that the object has at this version, which need not be that of the resource. */
    private ObjectNode kind(Kind version) {
        ObjectNode shown = object() == null ? old() : object();
        GroupVersion group = version.groupVersion();
        String name = version.names().kind();
        if (shown != null && !shown.path("kind").asText(name).equals(name)) {
            group = GroupVersion.parse(shown.path("apiVersion").asText());
            name = shown.path("kind").asText();
        }
        return Json.object().put("group", group.group()).put("version", group.version()).put("kind", name);
    }

    private static ObjectNode resource(Kind version) {
        return Json.object().put("group", version.group()).put("version", version.version())
                .put("resource", version.plural());
    }

    private static void putIfAny(ObjectNode document, String field, String text) {
        if (!text.isEmpty()) {
            document.put(field, text);
        }
    }

    private static ObjectNode user(User user) {
        ObjectNode info = Json.object().put("username", user.name());
        putIfAny(info, "uid", user.uid());
        ArrayNode groups = info.putArray("groups");
        user.groups().forEach(groups::add);
        if (!user.extra().isEmpty()) {
            ObjectNode extra = info.putObject("extra");
            user.extra().forEach((key, values) -> {
                ArrayNode list = extra.putArray(key);
                values.forEach(list::add);
            });
        }
        return info;
    }

    /** The request's variables for CEL expressions. */
    WriteFacts facts(ClusterReader cluster, Authorizer authorizer) {
        boolean inNamespace = request.kind().namespaced() && !request.namespace().isEmpty();
        return WriteFacts.of(this::object, this::old, this::document,
                () -> inNamespace ? cluster.get("namespaces", "", request.namespace()) : null, authorizer,
                request.user());
    }

    /**
     * Replaces the request's object with a mutated one. Converts it to the request's version, prunes unknown fields,
     * applies defaults and restores the server-managed fields.
     *
     * @param changed the mutated object, in this view's version
     * @return whether the object changed
     * @throws dev.highlander.controlplane.apiserver.schema.DocumentException if it no longer fits the kind's schema
     */
    boolean replace(ObjectNode changed) {
        ObjectNode target = request.object();
        ScalePaths paths = request.kind().scale();
        if (target == null || request.subresource().equals(BINDING) || changed.equals(object())) {
            return false;
        }
        if (request.subresource().equals(Subresource.SCALE) && paths != null) {
            JsonPointer pointer = JsonPointer.compile(paths.specReplicas());
            target.withObject(pointer.head()).put(pointer.last().getMatchingProperty(),
                    changed.path("spec").path("replicas").asInt(0));
        } else if (isWhole(target)) {
            Kind own = request.kind();
            ObjectNode next = new Decoder(own.schema(), own.groupVersion().apiVersion(), own.names().kind())
                    .convert(convert(changed, kind, own), FieldValidation.IGNORE).object();
            Defaulter.fill(own.schema(), next);
            restoreServerFields(next, target);
            take(target, next);
        }
        object = null;
        return true;
    }

    private void restoreServerFields(ObjectNode next, ObjectNode target) {
        Metadata before = Metadata.of(target);
        Metadata after = Metadata.of(next);
        after.keepSystemFieldsOf(before);
        after.keepField("resourceVersion", before);
        after.keepField("namespace", before);
        after.keepField("managedFields", before);
        if (request.kind().hasStatus() && request.subresource().isEmpty()) {
            JsonNode status = target.get("status");
            if (status == null) {
                next.remove("status");
            } else {
                next.set("status", status);
            }
        }
    }

    /** Overwrites the object and its metadata node in place, because callers hold references to both. */
    private static void take(ObjectNode target, ObjectNode next) {
        ObjectNode metadata = Metadata.of(target).node();
        ObjectNode changed = Metadata.of(next).node();
        metadata.removeAll();
        metadata.setAll(changed);
        next.set("metadata", metadata);
        target.removeAll();
        for (Map.Entry<String, JsonNode> field : next.properties()) {
            target.set(field.getKey(), field.getValue());
        }
    }
}
