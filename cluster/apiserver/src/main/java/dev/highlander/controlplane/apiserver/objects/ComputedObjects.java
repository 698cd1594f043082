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

/** A read-only virtual resource, whose objects are computed on request instead of being stored. */
public interface ComputedObjects {
    /** Whether the request is for this resource. */
    boolean answers(RequestInfo.Resource request);

    /**
     * The objects that a request asks for.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 404 if the one that is asked for does not exist
     */
    List<ObjectNode> find(RequestInfo.Resource request);

    /** Wraps the result of {@link #find} as a list response. */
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
