package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Objects;
/** A node's request, as {@link NodeRestriction} examines it. */
record NodeWrite(String node, AdmissionRequest request, ClusterReader cluster) {
    boolean creates() {
        return request.operation() == AdmissionRequest.Operation.CREATE;
    }

    boolean updates() {
        return request.operation() == AdmissionRequest.Operation.UPDATE;
    }

    /** The new object; empty for a deletion. */
    ObjectNode object() {
        return Objects.requireNonNullElseGet(request.object(), Json::object);
    }

    /** The stored object; empty for a creation. */
    ObjectNode old() {
        return Objects.requireNonNullElseGet(request.old(), Json::object);
    }

    /** Whether the list or map at a JSON pointer is unchanged. An empty one equals a missing one. */
    boolean keeps(String pointer) {
        JsonNode now = object().at(pointer);
        JsonNode before = old().at(pointer);
        return now.equals(before) || (now.isEmpty() && before.isEmpty());
    }

    /** Returns a stored core object, or rejects the request with 404. */
    ObjectNode existing(String plural, String namespace, String name) {
        ObjectNode found = cluster.get(plural, namespace, name);
        if (found == null) {
            throw ApiStatus.notFound("", plural, name);
        }
        return found;
    }

    /** Rejects the request with 403 unless it is allowed. The rule completes the sentence "node NAME …". */
    void require(boolean allowed, String rule) {
        if (!allowed) {
            throw ApiStatus.forbidden(request.kind().group(), request.kind().plural(), request.name(),
                    "node \"" + node + "\" " + rule);
        }
    }
}
