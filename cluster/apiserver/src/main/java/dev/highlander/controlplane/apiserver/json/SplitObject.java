package dev.highlander.controlplane.apiserver.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An object's JSON, split where the digits of its {@code resourceVersion} go, because the store assigns them only at
 * commit.
 *
 * <p>The field order is kind, apiVersion, metadata (in Kubernetes' order) and then the rest, so all objects of a kind
 * start with the same bytes.
 *
 * @param head the bytes up to and including the opening quote
 * @param tail the bytes from the closing quote on
 */
// Arrays on purpose: the pieces go to the store, to disk and to sockets as they are.
@SuppressWarnings("ArrayRecordComponent")
public record SplitObject(byte[] head, byte[] tail) {
    private static final String VERSION = "resourceVersion";
    private static final List<String> BEFORE_VERSION = List.of("name", "generateName", "namespace", "selfLink", "uid");
    private static final byte[] PARTIAL = "{\"kind\":\"PartialObjectMetadata\",\"apiVersion\":\"meta.k8s.io/v1\","
            .getBytes(StandardCharsets.US_ASCII);
    private static final Set<String> BEFORE = Set.copyOf(BEFORE_VERSION);

    /** Encodes an object; a resourceVersion in the tree is ignored. */
    public static SplitObject encode(ObjectNode object) {
        Buffer out = new Buffer();
        byte[] head;
        try (JsonGenerator generator = Json.generator(out)) {
            generator.writeStartObject();
            generator.writeStringField("kind", object.path("kind").textValue());
            generator.writeStringField("apiVersion", object.path("apiVersion").textValue());
            generator.writeFieldName("metadata");
            JsonNode metadata = object.path("metadata");
            generator.writeStartObject();
            for (String field : BEFORE_VERSION) {
                JsonNode value = metadata.get(field);
                if (value != null) {
                    generator.writeFieldName(field);
                    Json.write(value, generator);
                }
            }
            generator.writeFieldName(VERSION);
            generator.writeRawValue("\"");
            generator.flush();
            head = out.take();
            generator.writeRaw('"');
            writeOthers(metadata, generator);
            generator.writeEndObject();
            writeRest(object, generator);
            generator.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new SplitObject(head, out.take());
    }

    /**
     * An output buffer that starts empty. The generator usually flushes each part in one write, which is then copied
     * once into an array of the exact size.
     */
    private static final class Buffer extends ByteArrayOutputStream {

        private static final byte[] NOTHING = {};

        Buffer() {
            super(0);
        }

        /** Returns the bytes written and resets the buffer. */
        byte[] take() {
            byte[] piece = count == buf.length ? buf : Arrays.copyOf(buf, count);
            buf = NOTHING;
            count = 0;
            return piece;
        }
    }

    /** The bytes with which every object of a kind begins, up to its metadata. */
    public static byte[] prefix(String kind, String apiVersion) {
        ObjectNode typeOnly = Json.object().put("kind", kind).put("apiVersion", apiVersion);
        byte[] whole = Json.bytes(typeOnly);
        whole[whole.length - 1] = ',';
        return whole;
    }

    /**
     * Builds the object's {@code PartialObjectMetadata} by copying byte ranges, without parsing.
     *
     * @param head the bytes before the revision
     * @param revision the resourceVersion
     * @param tail the bytes after it
     */
    public static byte[] metadataOnly(byte[] head, String revision, byte[] tail) {
        int begin = metadataBegin(head);
        int end = metadataEnd(tail);
        byte[] digits = revision.getBytes(StandardCharsets.US_ASCII);
        byte[] partial = new byte[PARTIAL.length + head.length - begin + digits.length + end + 1];
        System.arraycopy(PARTIAL, 0, partial, 0, PARTIAL.length);
        int position = PARTIAL.length;
        System.arraycopy(head, begin, partial, position, head.length - begin);
        position += head.length - begin;
        System.arraycopy(digits, 0, partial, position, digits.length);
        position += digits.length;
        System.arraycopy(tail, 0, partial, position, end);
        partial[partial.length - 1] = '}';
        return partial;
    }

    /** Where the field {@code metadata} begins: after kind and apiVersion, neither of which can hold a quote. */
    private static int metadataBegin(byte[] head) {
        int quotes = 0;
        for (int i = 0; i < head.length; i++) {
            // The ninth quote: two fields have four each.
            if (head[i] == '"' && ++quotes == 9) {
                return i;
            }
        }
        throw new IllegalArgumentException(
                "malformed stored object: it does not begin with kind, apiVersion and metadata");
    }

    /** Returns the offset after metadata's closing brace. The tail starts inside the resourceVersion string. */
    private static int metadataEnd(byte[] tail) {
        boolean text = true;
        int depth = 1;
        for (int i = 0; i < tail.length; i++) {
            switch (tail[i]) {
                case '\\' -> i++;
                case '"' -> text = !text;
                case '{' -> depth += text ? 0 : 1;
                case '}' -> {
                    if (!text && --depth == 0) {
                        return i + 1;
                    }
                }
                default -> {
                }
            }
        }
        throw new IllegalArgumentException("malformed stored object: its metadata has no end");
    }

    private static void writeOthers(JsonNode metadata, JsonGenerator generator) throws IOException {
        for (Map.Entry<String, JsonNode> field : metadata.properties()) {
            if (!field.getKey().equals(VERSION) && !BEFORE.contains(field.getKey())) {
                generator.writeFieldName(field.getKey());
                Json.write(field.getValue(), generator);
            }
        }
    }

    private static void writeRest(ObjectNode object, JsonGenerator generator) throws IOException {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            switch (field.getKey()) {
                case "kind", "apiVersion", "metadata" -> {
                }
                default -> {
                    generator.writeFieldName(field.getKey());
                    Json.write(field.getValue(), generator);
                }
            }
        }
    }
}
