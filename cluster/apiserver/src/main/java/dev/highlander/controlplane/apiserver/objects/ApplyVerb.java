package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.fields.FieldOwnership;
import dev.highlander.controlplane.apiserver.fields.Owner;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.schema.Decoder;
import dev.highlander.controlplane.apiserver.schema.DocumentException;
import dev.highlander.controlplane.apiserver.schema.FieldValidation;
import dev.highlander.controlplane.apiserver.status.ApiStatus;

/** Implements the server-side apply verb, which creates the object if it does not exist. */
final class ApplyVerb {
    private final UpdateVerb updating;
    private final WritePipeline rules;

    ApplyVerb(UpdateVerb updating, WritePipeline rules) {
        this.updating = updating;
        this.rules = rules;
    }

    /**
     * Applies a configuration to an object or its status.
     *
     * @param configuration the applied configuration, decoded without defaults or zero values; not modified
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 409 with a cause for each field conflict,
     *     unless forced; otherwise as for an update
     */
    Result apply(WriteRequest request, ObjectNode configuration) {
        Kind kind = request.kind();
        Decoder decoder = new Decoder(kind.schema(), kind.groupVersion().apiVersion(), kind.names().kind());
        FieldOwnership ownership = WritePipeline.ownership(request);
        Owner manager = WritePipeline.owner(request);
        boolean mayCreate = request.subresource().isEmpty();
        return updating.update(request, mayCreate, live -> {
            ObjectNode merged = ownership.apply(live, configuration, manager, request.options().force(),
                    rules.now().toString());
            try {
                if (!kind.custom()) {
                    return decoder.convert(merged, FieldValidation.IGNORE).object();
                }
                // Kubernetes does not prune what is applied: a null in a field that is not nullable is an error.
                ObjectNode head = merged.objectNode().set("metadata", merged.get("metadata"));
                return decoder.convert(head, FieldValidation.IGNORE).object()
                        .setAll(merged.<ObjectNode>without("metadata"));
            } catch (DocumentException e) {
                throw ApiStatus.badRequest(e.getMessage());
            }
        });
    }
}
