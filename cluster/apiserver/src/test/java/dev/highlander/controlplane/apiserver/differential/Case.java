package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.io.IOException;

/**
 * A dry run of a write with a mutated sample.
 *
 * @param edits values by JSON pointer; null removes, and an index past the end appends
 */
record Case(Write write, ObjectNode edits) {
    private static final int CONFLICT = 409;

    /** A create mutates the original sample. Other writes mutate the stored object. */
    enum Write {
        CREATE, UPDATE, STATUS
    }

    Response run(Server server, Sample sample, Kind kind, ObjectNode base) throws IOException {
        if (write == Write.CREATE) {
            return server.send("POST", sample.collection(kind) + "?dryRun=All", edited(base));
        }
        String path = sample.path(kind) + (write == Write.STATUS ? "/status" : "") + "?dryRun=All";
        Response response = server.send("PUT", path, edited(base));
        if (response.status() != CONFLICT) {
            return response;
        }
        // The servers write the status of some kinds by themselves.
        base.setAll(sample.stored(server, kind));
        return server.send("PUT", path, edited(base));
    }

    private byte[] edited(ObjectNode base) {
        ObjectNode object = base.deepCopy();
        edits.forEachEntry((text, value) -> {
            JsonPointer pointer = JsonPointer.compile(text);
            JsonNode parent = object.at(pointer.head());
            int index = pointer.last().getMatchingIndex();
            if (parent instanceof ObjectNode fields) {
                fields.remove(pointer.last().getMatchingProperty());
                if (!value.isNull()) {
                    fields.set(pointer.last().getMatchingProperty(), value.deepCopy());
                }
            } else if (parent instanceof ArrayNode items && index >= 0) {
                items.remove(index);
                if (!value.isNull()) {
                    items.insert(index, value.<JsonNode>deepCopy());
                }
            }
        });
        return Json.bytes(object);
    }
}
