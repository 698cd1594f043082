package dev.highlander.controlplane.apiserver.endpoint;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.patch.JsonPatch;
import dev.highlander.controlplane.apiserver.patch.MergePatch;
import dev.highlander.controlplane.apiserver.patch.PatchBody;
import dev.highlander.controlplane.apiserver.patch.StrategicMergePatch;
import java.io.IOException;

/** A parsed JSON, merge or strategic merge patch. Unlike server-side apply, these ignore field ownership. */
@FunctionalInterface
interface RequestedPatch {
    /** The patched tree, not yet checked; {@code old} may be changed. */
    ObjectNode apply(ObjectNode old);

    /**
     * Reads the body.
     *
     * @param form any form but {@link PatchType#APPLY}, which is no function of the old tree alone
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 for malformed patches
     */
    static RequestedPatch read(PatchType form, Exchange exchange, Kind kind) throws IOException {
        byte[] body = RequestBodies.read(exchange);
        return switch (form) {
            case JSON -> JsonPatch.parse(body)::apply;
            case MERGE -> {
                ObjectNode patch = PatchBody.object(body);
                yield old -> MergePatch.into(old, patch);
            }
            case STRATEGIC -> {
                ObjectNode patch = PatchBody.object(body);
                yield old -> StrategicMergePatch.apply(old, patch, kind.schema());
            }
            case APPLY -> throw new IllegalArgumentException("server-side apply is handled separately");
        };
    }
}
