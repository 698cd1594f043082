package dev.highlander.controlplane.apiserver.present;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.SplitObject;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.objects.ObjectCodec;
import dev.highlander.controlplane.apiserver.objects.WatchEvent;
import dev.highlander.controlplane.apiserver.present.ObjectPresenter.IncludeObject;
import dev.highlander.controlplane.apiserver.present.Representation.Encoding;
import dev.highlander.controlplane.apiserver.present.Representation.Form;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Document;
import dev.highlander.controlplane.store.Entry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Encodes watch events. A JSON frame with an object or its metadata is assembled once from the stored bytes, without
 * parsing, and shared by all watchers.
 */
public final class WatchFrames {
    /**
     * The size of the frame cache, a power of two. A late watcher rebuilds its frame. Kept small, because the garbage
     * collector copies every cached frame.
     */
    private static final int CACHE_SLOTS = 16;
    private static final byte[] FRAME_END = {'}', '\n'};

    private final AtomicReferenceArray<Shared> objects = new AtomicReferenceArray<>(CACHE_SLOTS);
    private final AtomicReferenceArray<Shared> metadata = new AtomicReferenceArray<>(CACHE_SLOTS);
    private final InstantSource clock;

    /** Uses {@code clock} for the ages in tables. */
    public WatchFrames(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns the encoder for one watch. */
    public Session session(Kind kind, Representation representation, Query query) {
        return new Session(kind, representation, IncludeObject.of(query.get("includeObject")));
    }

    // The frame's array goes to all sockets without copying, and entries are compared by identity on purpose.
    @SuppressWarnings({"ArrayRecordComponent", "ReferenceEquality"})
    private record Shared(Entry entry, long revision, WatchEvent.Type type, Kind kind, byte[] frame) {
        boolean is(Kind wanted, WatchEvent event) {
            return event.entry() == entry && event.shownAt().value() == revision && event.type() == type
                    && wanted.groupVersion().equals(kind.groupVersion());
        }
    }

    /** Encodes one watch's events in its negotiated representation. */
    public final class Session {
        private final Kind kind;
        private final Representation representation;
        private final IncludeObject include;
        /** The frame cache for this representation, or null if its frames are not shared. */
        private final @Nullable AtomicReferenceArray<Shared> shared;
        private boolean columnsSent;

        private Session(Kind kind, Representation representation, IncludeObject include) {
            this.kind = kind;
            this.representation = representation;
            this.include = include;
            this.shared = representation.encoding() != Encoding.JSON || !ObjectCodec.isKeptAsServed(kind)
                    ? null
                    : switch (representation.form()) {
                        case OBJECT -> objects;
                        case METADATA -> metadata;
                        case DISCOVERY_V2, DISCOVERY_V2BETA1, TABLE -> null;
                    };
        }

        /** The media type of the stream. */
        public String contentType() {
            return representation.encoding() == Encoding.YAML ? "application/yaml;stream=watch" : "application/json";
        }

        /** The frame of an event. */
        public byte[] frame(WatchEvent event) {
            return switch (event.type()) {
                case ADDED, MODIFIED, DELETED -> shared == null ? own(event) : shared(shared, event);
                case BOOKMARK -> encode("BOOKMARK", bookmark(event, false));
                case INITIAL_EVENTS_END -> encode("BOOKMARK", bookmark(event, true));
            };
        }

        /** Encodes an ERROR event, which ends the stream. */
        public byte[] error(ApiStatus status) {
            return encode("ERROR", StatusDocument.failure(status));
        }

        private byte[] shared(AtomicReferenceArray<Shared> recent, WatchEvent event) {
            int slot = (int) (event.shownAt().value() & (CACHE_SLOTS - 1));
            Shared found = recent.get(slot);
            if (found != null && found.is(kind, event)) {
                return found.frame();
            }
            Entry entry = entry(event);
            byte[] head = ("{\"type\":\"" + event.type() + "\",\"object\":").getBytes(StandardCharsets.US_ASCII);
            Document document = entry.document();
            String revision = event.shownAt().toString();
            byte[] frame = representation.form() == Form.METADATA
                    ? joined(head, SplitObject.metadataOnly(document.head(), revision, document.tail()), FRAME_END)
                    : joined(head, document.head(), revision.getBytes(StandardCharsets.US_ASCII),
                            ObjectCodec.served(document.tail(), kind), FRAME_END);
            recent.set(slot, new Shared(entry, event.shownAt().value(), event.type(), kind, frame));
            return frame;
        }

        private byte[] own(WatchEvent event) {
            ObjectNode object = ObjectCodec.decodeAt(entry(event), kind, event.shownAt());
            return encode(event.type().name(), switch (representation.form()) {
                case OBJECT, DISCOVERY_V2, DISCOVERY_V2BETA1 -> object;
                case METADATA -> ObjectPresenter.partial(object);
                case TABLE -> row(event, object);
            });
        }

        /** As in Kubernetes, only the first event includes the column definitions. */
        private ObjectNode row(WatchEvent event, ObjectNode object) {
            ObjectNode table = ObjectPresenter.tableHead(event.shownAt().toString());
            if (columnsSent) {
                table.putNull("columnDefinitions");
            } else {
                table.set("columnDefinitions", ObjectPresenter.columns(kind));
                columnsSent = true;
            }
            table.putArray("rows").add(ObjectPresenter.row(kind, object, include, clock.instant()));
            return table;
        }

        private ObjectNode bookmark(WatchEvent event, boolean endOfInitial) {
            ObjectNode object = switch (representation.form()) {
                case OBJECT, DISCOVERY_V2, DISCOVERY_V2BETA1 -> Json.object()
                        .put("kind", kind.names().kind())
                        .put("apiVersion", kind.groupVersion().apiVersion());
                case METADATA -> Json.object().put("kind", "PartialObjectMetadata").put("apiVersion", "meta.k8s.io/v1");
                case TABLE -> Json.object().put("kind", "Table").put("apiVersion", "meta.k8s.io/v1");
            };
            ObjectNode metadata = object.putObject("metadata").put("resourceVersion", event.shownAt().toString());
            if (endOfInitial) {
                metadata.putObject("annotations")
                        .put("k8s.io/initial-events-end", "true")
                        .put("kubernetes.io/initial-events-list-blueprint", blueprint());
            }
            if (representation.form() == Form.TABLE) {
                object.putNull("columnDefinitions");
                object.putArray("rows");
            }
            return object;
        }

        /** An empty list in Base64, which clients use as a template for assembling the initial events. */
        private String blueprint() {
            ObjectNode list = Json.object()
                    .put("kind", kind.names().listKind())
                    .put("apiVersion", kind.groupVersion().apiVersion());
            list.putObject("metadata");
            list.putNull("items");
            byte[] line = (new String(Json.bytes(list), StandardCharsets.UTF_8) + "\n")
                    .getBytes(StandardCharsets.UTF_8);
            return Base64.getEncoder().encodeToString(line);
        }

        private byte[] encode(String type, ObjectNode object) {
            ObjectNode frame = Json.object().put("type", type);
            frame.set("object", object);
            return representation.encoding() == Encoding.YAML
                    ? joined(Yaml.bytes(frame), "---\n".getBytes(StandardCharsets.US_ASCII))
                    : joined(Json.bytes(frame), new byte[]{'\n'});
        }

        private static byte[] joined(byte[]... pieces) {
            int size = 0;
            for (byte[] piece : pieces) {
                size += piece.length;
            }
            ByteBuffer whole = ByteBuffer.allocate(size);
            for (byte[] piece : pieces) {
                whole.put(piece);
            }
            return whole.array();
        }

        private static Entry entry(WatchEvent event) {
            return Objects.requireNonNull(event.entry(), "only bookmarks have no object");
        }
    }
}
