package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.kinds.ScalePaths;
import dev.highlander.controlplane.apiserver.kinds.rules.ScaleForm;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.ObjectVerbs;
import dev.highlander.controlplane.apiserver.objects.Result;
import dev.highlander.controlplane.apiserver.objects.WriteRequest;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter;
import dev.highlander.controlplane.apiserver.present.Representation;
import dev.highlander.controlplane.apiserver.present.Representation.Form;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.schema.FieldPath;
import dev.highlander.controlplane.apiserver.schema.Problems;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.IOException;
import java.util.Set;

/** The {@code scale} subresource, which exposes any scalable resource as an {@code autoscaling/v1} Scale. */
final class ScaleEndpoint {
    private static final GroupVersion AUTOSCALING = new GroupVersion("autoscaling", "v1");

    private final ObjectVerbs verbs;

    ScaleEndpoint(ObjectVerbs verbs) {
        this.verbs = verbs;
    }

    void handle(RequestInfo.Resource request, Registry.Snapshot registry, User user, Exchange exchange,
            ResponseWriter response)
            throws IOException {
        Kind kind = request.kind();
        ScalePaths paths = kind.scale();
        Kind scaleKind = registry.findByKind(AUTOSCALING, "Scale");
        if (paths == null || scaleKind == null) {
            throw ApiStatus.noSuchResource();
        }
        Representation representation = Representation.choose(exchange.headers("Accept"),
                request.query().flag("pretty"),
                Set.of(Form.OBJECT));
        ObjectNode scale = switch (request.verb()) {
            case "get" -> read(request, paths);
            case "update" -> {
                WriteRequest write = WriteRequests.read(request, registry, user, exchange, "UpdateOptions");
                response.warnings(write.warnings());
                ObjectNode wanted = RequestBodies.decode(scaleKind, exchange, write);
                yield replicate(write, paths, _ -> wanted);
            }
            case "patch" -> {
                PatchType form = PatchType.of(exchange, scaleKind);
                WriteRequest write = WriteRequests.patch(request, registry, user, exchange, form);
                response.warnings(write.warnings());
                if (form == PatchType.APPLY) {
                    ObjectNode wanted = applied(write, scaleKind, exchange);
                    yield replicate(write, paths, _ -> wanted);
                }
                RequestedPatch patch = RequestedPatch.read(form, exchange, scaleKind);
                yield replicate(write, paths, now -> RequestBodies.convert(scaleKind, patch.apply(now), write));
            }
            default -> throw ApiStatus.methodNotAllowed();
        };
        response.send(200, representation.encoding().mediaType(), ObjectPresenter.bytes(scale, representation));
    }

    private ObjectNode read(RequestInfo.Resource request, ScalePaths paths) {
        Kind kind = request.kind();
        ObjectNode object = ObjectCodec.decode(verbs.get(kind, request.namespace(), request.name()), kind);
        if (kind.custom() && object.at(paths.specReplicas()).isMissingNode()) {
            throw ApiStatus.internal(
                    "the spec replicas field \"" + paths.specReplicas().replace('/', '.') + "\" does not exist");
        }
        return ScaleForm.of(object, paths);
    }

    /** Reads an applied Scale, which must set {@code spec.replicas}. */
    private static ObjectNode applied(WriteRequest write, Kind scaleKind, Exchange exchange) throws IOException {
        ObjectNode scale = ApplyBodies.read(write, scaleKind, exchange);
        if (!scale.path("spec").path("replicas").isInt()) {
            Problems problems = new Problems();
            problems.required(FieldPath.of("spec", "replicas"), "an applied scale must set spec.replicas");
            throw ApiStatus.invalid("autoscaling", "Scale", write.name(), problems.all());
        }
        return scale;
    }

    /** Computes the desired Scale from the current one. */
    private interface ScaleUpdate {
        ObjectNode wanted(ObjectNode now);
    }

    private ObjectNode replicate(WriteRequest write, ScalePaths paths, ScaleUpdate update) {
        Result result = verbs.modify(write, object -> {
            ObjectNode now = ScaleForm.of(object, paths);
            ObjectNode wanted = update.wanted(now);
            Metadata metadata = Metadata.of(wanted);
            if (!metadata.resourceVersion().isEmpty()
                    && !metadata.resourceVersion().equals(Metadata.of(object).resourceVersion())) {
                throw ApiStatus.conflict(write.kind().group(), write.kind().plural(), write.name(),
                        ObjectVerbs.MODIFIED);
            }
            int replicas = wanted.path("spec").path("replicas").asInt(0);
            // A custom resource reports this with its own errors.
            if (replicas < 0 && !write.kind().custom()) {
                Problems problems = new Problems();
                problems.invalid(FieldPath.of("spec", "replicas"), TextNode.valueOf(Integer.toString(replicas)),
                        "must be greater than or equal to 0");
                throw ApiStatus.invalid("autoscaling", "Scale", write.name(), problems.all());
            }
            JsonPointer pointer = JsonPointer.compile(paths.specReplicas());
            object.withObject(pointer.head()).put(pointer.last().getMatchingProperty(), replicas);
            return object;
        });
        return switch (result) {
            case Result.Stored(var entry, _) -> ScaleForm.of(ObjectCodec.decode(entry, write.kind()), paths);
            case Result.Shown(var object, _) -> ScaleForm.of(object, paths);
            case Result.Gone _ -> throw ApiStatus.notFound(write.kind().group(), write.kind().plural(), write.name());
        };
    }
}
