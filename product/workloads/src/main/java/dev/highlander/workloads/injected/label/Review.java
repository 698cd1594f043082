package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The request of an AdmissionReview. It is measured by a streaming parser first, because a tree can take fifty times the size of its text.
 *
 * @param current its object
 * @param old the object before an update
 */
record Review(String uid, String namespace, boolean dryRun, Scanned current, @Nullable Scanned old) {
    /** A pod has more than its owner's template: defaults, and what other webhooks add. */
    private static final int MAX_POD_TOKENS = 40_000;
    private static final int MAX_OWNER_TOKENS = 30_000;
    private static final int MAX_POD_BYTES = 1280 << 10;
    private static final int MAX_OWNER_BYTES = 1 << 20;
    private static final JsonFactory SCANNER = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(200_000).maxNestingDepth(64).maxStringLength(1024).maxNameLength(4096).build())
            .build();

    /** An object as JSON, and how many JSON tokens it has. */
    record Scanned(String kind, ByteBuffer text, long tokens) {}

    /** Reads the body of a request, and throws if it is no review. */
    static Review scan(byte[] body) throws IOException {
        try (JsonParser parser = SCANNER.createParser(body)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                if (parser.nextToken() == JsonToken.START_OBJECT && parser.currentName().equals("request")) {
                    return scanRequest(parser, body);
                }
                parser.skipChildren();
            }
        }
        throw new IOException("expected an AdmissionReview with a request");
    }

    boolean isPod() {
        return current.kind.equals("Pod");
    }

    /** Why the object is too large to be reviewed, if it is. */
    Optional<String> excess(Scanned object) {
        int maxTokens = isPod() ? MAX_POD_TOKENS : MAX_OWNER_TOKENS;
        int maxBytes = isPod() ? MAX_POD_BYTES : MAX_OWNER_BYTES;
        if (object.tokens <= maxTokens && object.text.remaining() <= maxBytes) {
            return Optional.empty();
        }
        return Optional
                .of("the object has " + object.text.remaining() + " bytes and " + object.tokens
                        + " JSON tokens, expected at most "
                        + maxBytes + " and " + maxTokens + " with the label " + InjectedMarks.GUARD
                        + "; move data to a ConfigMap, or use `highlander inject`");
    }

    /** A workload's custom resource, without its status, which a newer release may have written. */
    WorkloadResource workload(Scanned scanned, WorkloadKind kind) throws IOException {
        return ManifestObject.JSON.treeToValue(read(scanned).tree().retain("metadata", "spec"),
                CustomResources.type(kind));
    }

    ManifestObject read(Scanned scanned) throws IOException {
        ObjectNode tree = ManifestObject.JSON.readValue(new ByteBufferBackedInputStream(scanned.text.duplicate()),
                ObjectNode.class);
        ObjectNode metadata = tree.withObject("/metadata").put("namespace", namespace);
        metadata.remove("managedFields");
        ManifestObject object = new ManifestObject(tree);
        if (object.name().isEmpty()) {
            metadata.put("name", object.text("/metadata/generateName"));
        }
        if (!Owners.isName(object.name())) {
            throw object.error("metadata.name: expected lower-case letters, digits, dots and hyphens");
        }
        return object;
    }

    private static Review scanRequest(JsonParser parser, byte[] body) throws IOException {
        Map<String, String> fields = new HashMap<>();
        Map<String, Scanned> objects = new HashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = parser.currentName();
            if (parser.nextToken() == JsonToken.START_OBJECT && List.of("object", "oldObject").contains(field)) {
                int start = (int) parser.currentTokenLocation().getByteOffset();
                long before = parser.currentTokenCount();
                String kind = scanKind(parser);
                ByteBuffer text = ByteBuffer.wrap(body, start, (int) parser.currentLocation().getByteOffset() - start);
                objects.put(field, new Scanned(kind, text, parser.currentTokenCount() - before));
            } else if (List.of("uid", "namespace", "dryRun").contains(field)) {
                fields.put(field, parser.getText());
            }
            parser.skipChildren();
        }
        String namespace = fields.getOrDefault("namespace", "");
        Scanned current = objects.get("object");
        if (current == null || !Owners.isName(namespace)) {
            throw new IOException("expected the review of a namespaced object");
        }
        return new Review(fields.getOrDefault("uid", ""), namespace, "true".equals(fields.get("dryRun")), current,
                objects.get("oldObject"));
    }

    /** Moves to the end of an object. */
    private static String scanKind(JsonParser parser) throws IOException {
        String kind = "";
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            parser.nextToken();
            kind = parser.currentName().equals("kind") ? parser.getText() : kind;
            parser.skipChildren();
        }
        return kind;
    }
}
