package dev.highlander.server.saved;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.internal.config.Digests;
import dev.highlander.resources.internal.config.WorkloadFile;
import dev.highlander.resources.internal.config.WorkloadLists;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The stored form of a {@link SavedSet}, which {@code docs/reference/formats.md} describes. It keeps the fields as they were written, so that each
 * version reads them exactly as it would read the file.
 */
final class SavedFormat {
    private static final int VERSION = 1;
    /** The limit of a Secret. */
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_JSON_BYTES = 32 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private SavedFormat() {}

    /** Independent of comments, layout, anchors, and the order of keys and workloads. */
    static String digest(WorkloadFile file) {
        return Digests.of(
                file.entries().stream().map(entry -> entry.workload().key().kind().configList() + fields(entry, true))
                        .sorted().collect(Collectors.joining()));
    }

    /** Throws if the set is too large. */
    static byte[] encode(SavedSet set) throws IOException {
        ObjectNode root = JSON.createObjectNode().put("version", VERSION).put("id", set.id()).put("prune", set.prune());
        // Not among the fields: older servers ignore it here, and it changes no digest.
        set.zone().ifPresent(zone -> root.put("timeZone", zone.getId()));
        ArrayNode files = root.putArray("files");
        for (WorkloadFile file : set.files()) {
            ArrayNode entries = files.addObject().put("name", file.name()).put("source", file.source())
                    .putArray("workloads");
            for (WorkloadFile.Entry entry : file.entries()) {
                if (entry.isLaterCopy()) {
                    continue;
                }
                WorkloadKey key = entry.workload().key();
                entries.addObject().put("kind", key.kind().resourceKind()).put("line", entry.fields().at().line())
                        .put("column", entry.fields().at().column())
                        .put("savedAt", requireNonNull(set.savedAt().get(key)).toEpochMilli())
                        .set("fields", fields(entry, false));
            }
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            JSON.writeValue(out, root);
        }
        if (bytes.size() > MAX_BYTES) {
            throw new IOException("they take " + bytes.size() + " bytes when compressed, and at most " + MAX_BYTES
                    + " fit; move long scripts to files of their own");
        }
        return bytes.toByteArray();
    }

    /** Reads and validates a set. An exception quotes none of its values, which can be secrets. */
    static SavedSet decode(byte[] stored) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(stored))) {
            return read(JSON.readTree(in.readNBytes(MAX_JSON_BYTES)));
        } catch (JsonProcessingException | EOFException | IllegalArgumentException e) {
            throw new IOException("the data is damaged", e);
        }
    }

    private static SavedSet read(JsonNode root) throws IOException {
        if (root.path("version").asInt() != VERSION) {
            throw new IOException(
                    "found version " + root.path("version").asInt() + " of the format, expected " + VERSION);
        }
        Problems problems = new Problems();
        WorkloadLists lists = new WorkloadLists("default", problems);
        List<WorkloadFile> files = new ArrayList<>();
        Map<WorkloadKey, Instant> savedAt = new HashMap<>();
        for (JsonNode file : root.required("files")) {
            String source = file.required("source").asText();
            List<WorkloadFile.Entry> entries = new ArrayList<>();
            for (JsonNode stored : file.required("workloads")) {
                Location at = new Location(source, stored.path("line").asInt(), stored.path("column").asInt());
                WorkloadKind kind = WorkloadKind.ofResourceKind(stored.path("kind").asText())
                        .orElseThrow(() -> new IOException(at + ": unknown kind of workload"));
                lists.readEntry(kind, value(stored.required("fields"), at), "workloads." + kind.configList())
                        .forEach(entry -> {
                            entries.add(entry);
                            savedAt.put(entry.workload().key(),
                                    Instant.ofEpochMilli(stored.required("savedAt").asLong()));
                        });
            }
            files.add(new WorkloadFile(file.required("name").asText(), source, entries));
        }
        if (problems.hasErrors()) {
            throw new IOException(
                    problems.list().stream().filter(problem -> problem.severity() == Problem.Severity.ERROR)
                            .findFirst().orElseThrow().concealed().toString());
        }
        return new SavedSet(root.required("id").asText(), files, root.required("prune").asBoolean(), savedAt,
                zone(root));
    }

    private static Optional<ZoneId> zone(JsonNode root) throws IOException {
        if (!root.has("timeZone")) {
            return Optional.empty();
        }
        try {
            return Optional.of(ZoneId.of(root.get("timeZone").asText()));
        } catch (DateTimeException e) {
            throw new IOException("this Java does not know their time zone " + root.get("timeZone"), e);
        }
    }

    private static JsonNode fields(WorkloadFile.Entry entry, boolean sorted) {
        ObjectNode fields = (ObjectNode) json(entry.fields(), sorted);
        fields.remove("namespace"); // so that it is the last, whether or not it was written
        return fields.put("namespace", Value.Look.TEXT + ":" + entry.workload().key().namespace());
    }

    /** A scalar keeps its type and its text: {@code 0644} is a number as a file's mode, and a text as a variable. */
    private static JsonNode json(Value value, boolean sorted) {
        return switch (value) {
            case Value.Scalar scalar -> TextNode.valueOf(scalar.look() + ":" + scalar.text());
            case Value.Sequence list ->
                JSON.createArrayNode().addAll(list.items().stream().map(item -> json(item, sorted)).toList());
            case Value.Mapping mapping -> {
                ObjectNode object = JSON.createObjectNode();
                Map<String, Value.Member> members = sorted ? new TreeMap<>(mapping.members()) : mapping.members();
                members.forEach((key, member) -> object.set(key, json(member.value(), sorted)));
                yield object;
            }
        };
    }

    private static Value value(JsonNode json, Location at) {
        if (json.isArray()) {
            return new Value.Sequence(at, json.valueStream().map(item -> value(item, at)).toList());
        }
        if (json.isObject()) {
            Map<String, Value.Member> members = new LinkedHashMap<>();
            json.properties()
                    .forEach(field -> members.put(field.getKey(), new Value.Member(at, value(field.getValue(), at))));
            return new Value.Mapping(at, members);
        }
        String[] typeAndText = json.asText().split(":", 2);
        if (typeAndText.length < 2) {
            throw new IllegalArgumentException("a scalar has no type");
        }
        return new Value.Scalar(at, typeAndText[1], Value.Look.valueOf(typeAndText[0]));
    }
}
