package dev.highlander.controlplane.apiserver.objects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.store.Entry;
import dev.highlander.controlplane.store.Key;
import dev.highlander.controlplane.store.Revision;
import java.util.ArrayList;
import java.util.List;

/** Objects that are kept nowhere, but made when somebody asks for them. They can be read, and nothing else. */
public interface ComputedObjects {
    /** Whether a request is for these. */
    boolean answers(RequestInfo.Resource request);

    /**
     * The objects that a request asks for.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 404 if the one that is asked for does not exist
     */
    List<ObjectNode> find(RequestInfo.Resource request);

    /** The same as a list that can be presented like any other. */
    default Listing list(RequestInfo.Resource request, Registry.Snapshot registry) {
        List<Entry> entries = new ArrayList<>();
        for (ObjectNode object : find(request)) {
            JsonNode metadata = object.path("metadata");
            Key key = new Key(request.kind().storage().collection(), metadata.path("namespace").asText(),
                    metadata.path("name").asText());
            entries.add(new Entry(key, Revision.ZERO, Revision.ZERO,
                    ObjectCodec.encode(object, request.kind(), registry)));
        }
        return new Listing(request.kind(), Revision.ZERO, entries, "", -1, "");
    }
}
