package dev.highlander.controlplane.apiserver.present;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.objects.Listing;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter.IncludeObject;
import dev.highlander.controlplane.apiserver.present.Representation.Encoding;
import dev.highlander.controlplane.apiserver.present.Representation.Form;
import dev.highlander.controlplane.store.Entry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Encodes a list in the negotiated representation. For plain JSON, stored bytes are copied to the response without
 * parsing.
 */
public final class ListPresenter {
    private final InstantSource clock;

    /** Uses {@code clock} for the ages in tables. */
    public ListPresenter(InstantSource clock) {
        this.clock = clock;
    }

    public void write(Listing listing, Representation representation, IncludeObject include, OutputStream out)
            throws IOException {
        if (representation.equals(Representation.JSON)) {
            writeObjects(listing, out);
            return;
        }
        if (representation.form() == Form.METADATA && representation.encoding() == Encoding.JSON
                && !representation.pretty() && listing.kind().storage().isAsServed()) {
            writeMetadata(listing, out);
            return;
        }
        ObjectNode tree = switch (representation.form()) {
            case OBJECT, DISCOVERY_V2, DISCOVERY_V2BETA1 -> objects(listing);
            case METADATA -> partials(listing);
            case TABLE -> table(listing, include);
        };
        out.write(ObjectPresenter.bytes(tree, representation));
    }

    /** Estimates the encoded size, to choose between a buffered and a streamed response. */
    public static long estimate(Listing listing) {
        long size = 0;
        for (Entry entry : listing.items()) {
            size += entry.document().size();
        }
        return size;
    }

    private static void writeObjects(Listing listing, OutputStream out) throws IOException {
        Kind kind = listing.kind();
        byte[] head = Json.bytes(head(kind, listing));
        out.write(head, 0, head.length - 1);
        out.write(",\"items\":[".getBytes(StandardCharsets.US_ASCII));
        boolean first = true;
        if (!ObjectCodec.isKeptAsServed(kind)) {
            for (ObjectNode object : ObjectCodec.decodeAll(listing.items(), kind)) {
                if (!first) {
                    out.write(',');
                }
                first = false;
                out.write(Json.bytes(item(kind, object)));
            }
            out.write("]}".getBytes(StandardCharsets.US_ASCII));
            return;
        }
        // Items of built-in lists omit kind and apiVersion, which are a prefix of the stored bytes. Custom resources
        // keep them.
        int skipped = kind.custom()
                ? 0
                : SplitObject.prefix(kind.names().kind(), kind.groupVersion().apiVersion()).length;
        for (Entry entry : listing.items()) {
            if (!first) {
                out.write(',');
            }
            first = false;
            byte[] start = entry.document().head();
            if (skipped > 0) {
                out.write('{');
            }
            out.write(start, skipped, start.length - skipped);
            out.write(entry.modified().toString().getBytes(StandardCharsets.US_ASCII));
            out.write(ObjectCodec.served(entry.document().tail(), kind));
        }
        out.write("]}".getBytes(StandardCharsets.US_ASCII));
    }

    private static void writeMetadata(Listing listing, OutputStream out) throws IOException {
        byte[] head = Json.bytes(head("PartialObjectMetadataList", "meta.k8s.io/v1", listing));
        out.write(head, 0, head.length - 1);
        out.write(",\"items\":[".getBytes(StandardCharsets.US_ASCII));
        boolean first = true;
        for (Entry entry : listing.items()) {
            if (!first) {
                out.write(',');
            }
            first = false;
            out.write(SplitObject.metadataOnly(entry.document().head(), entry.modified().toString(),
                    entry.document().tail()));
        }
        out.write("]}".getBytes(StandardCharsets.US_ASCII));
    }

    private static ObjectNode objects(Listing listing) {
        Kind kind = listing.kind();
        ObjectNode list = head(kind, listing);
        ArrayNode items = list.putArray("items");
        ObjectCodec.decodeAll(listing.items(), kind).forEach(object -> items.add(item(kind, object)));
        return list;
    }

    private static ObjectNode item(Kind kind, ObjectNode object) {
        if (!kind.custom()) {
            object.remove("kind");
            object.remove("apiVersion");
        }
        return object;
    }

    private static ObjectNode partials(Listing listing) {
        ObjectNode list = head("PartialObjectMetadataList", "meta.k8s.io/v1", listing);
        ArrayNode items = list.putArray("items");
        for (ObjectNode object : ObjectCodec.decodeAll(listing.items(), listing.kind())) {
            items.add(ObjectPresenter.partial(object));
        }
        return list;
    }

    private ObjectNode table(Listing listing, IncludeObject include) {
        Kind kind = listing.kind();
        ObjectNode table = ObjectPresenter.tableHead(listing.revision().toString());
        describePage(table.withObject("/metadata"), listing);
        table.set("columnDefinitions", ObjectPresenter.columns(kind));
        ArrayNode rows = table.putArray("rows");
        Instant now = clock.instant();
        for (ObjectNode object : ObjectCodec.decodeAll(listing.items(), kind)) {
            rows.add(ObjectPresenter.row(kind, object, include, now));
        }
        return table;
    }

    private static ObjectNode head(Kind kind, Listing listing) {
        ObjectNode head = head(kind.names().listKind(), kind.groupVersion().apiVersion(), listing);
        if (kind.custom()) {
            // Kubernetes includes an empty continue field only for custom resources.
            head.withObject("/metadata").put("continue", listing.continueToken());
        }
        return head;
    }

    private static ObjectNode head(String kind, String apiVersion, Listing listing) {
        ObjectNode head = Json.object().put("kind", kind).put("apiVersion", apiVersion);
        describePage(head.putObject("metadata").put("resourceVersion", listing.revision().toString()), listing);
        return head;
    }

    /** Adds the pagination and shard fields to a list's metadata. */
    private static void describePage(ObjectNode metadata, Listing listing) {
        if (!listing.continueToken().isEmpty()) {
            metadata.put("continue", listing.continueToken());
        }
        if (listing.remaining() > 0) {
            metadata.put("remainingItemCount", listing.remaining());
        }
        if (!listing.shard().isEmpty()) {
            // Confirms that the server applied the shard selector. Without this, the client must filter by itself.
            metadata.putObject("shardInfo").put("selector", listing.shard());
        }
    }
}
