package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.io.FileText;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A file of Kubernetes objects that can be edited. Documents that are not changed are written as they were read, comments included. */
public final class Manifest {
    /** Before each line that kubectl takes for a separator. */
    private static final Pattern SEPARATOR = Pattern.compile("(?md)^(?=\\uFEFF?---(\\s|#|$))");
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final String source;
    private final List<Document> documents;
    /** What is written in the place of an object. */
    private final IdentityHashMap<JsonNode, List<JsonNode>> replacements = new IdentityHashMap<>();

    /** Its text, what that says, and a copy for editing; missing nodes for an empty document. */
    private record Document(String text, JsonNode read, JsonNode edited) {
        Document(String text, JsonNode read) {
            this(text, read, read.deepCopy());
        }
    }

    private Manifest(String source, List<Document> documents) {
        this.source = source;
        this.documents = documents;
    }

    /**
     * Reads it as kubectl would: YAML documents, or a stream of JSON objects.
     *
     * @throws ManifestException if it is neither
     */
    public static Manifest read(String source, String text) {
        List<Document> documents = readJsonStream(text).orElseGet(() -> readYamlDocuments(source, text));
        return new Manifest(source, documents);
    }

    String source() {
        return source;
    }

    /** Its objects, also those in lists. */
    public List<ManifestObject> objects() {
        List<ObjectNode> trees = new ArrayList<>();
        for (Document document : documents) {
            trees.addAll(flatten(document.edited));
        }
        return trees.stream().map(ManifestObject::new).toList();
    }

    /** The settings of a KRM function, if this is the ResourceList that Kustomize passes to one. */
    public Map<String, JsonNode> functionConfig() {
        Map<String, JsonNode> settings = new HashMap<>();
        for (Document document : documents) {
            if (!document.read.path("kind").asText().equals("ResourceList")) {
                continue;
            }
            JsonNode config = document.read.path("functionConfig");
            JsonNode fields = config.path(config.has("spec") ? "spec" : "data");
            for (Map.Entry<String, JsonNode> field : fields.properties()) {
                settings.merge(field.getKey(), field.getValue(), (_, last) -> last);
            }
        }
        return settings;
    }

    /** Writes these objects in the place of one. */
    void replace(ManifestObject object, List<ManifestObject> by) {
        replacements.put(object.tree(), by.stream().<JsonNode>map(ManifestObject::tree).toList());
    }

    /** Writes an object after another, or after what replaces that. */
    void append(ManifestObject object, ManifestObject added) {
        List<JsonNode> written = new ArrayList<>(applyReplacements(object.tree()));
        written.add(added.tree());
        replacements.put(object.tree(), written);
    }

    void remove(ManifestObject object) {
        replace(object, List.of());
    }

    /** The objects that edits have put beside those that were read. */
    List<ManifestObject> added() {
        List<ManifestObject> added = new ArrayList<>();
        for (ManifestObject object : objects()) {
            for (JsonNode written : applyReplacements(object.tree())) {
                if (!written.equals(object.tree())) {
                    added.add(new ManifestObject((ObjectNode) written));
                }
            }
        }
        return Collections.unmodifiableList(added);
    }

    /** The text with all edits. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (Document document : documents) {
            List<JsonNode> written = applyReplacements(document.edited);
            if (written.equals(List.of(document.read))) {
                text.append(document.text);
                continue;
            }
            String comments = findLeadingComments(document.text);
            for (JsonNode object : written) {
                text.append("---\n").append(comments).append(KubectlYaml.write(object));
            }
        }
        return text.toString();
    }

    /** Helm names the template in a comment. */
    private static String findLeadingComments(String document) {
        return document.lines()
                .dropWhile(line -> line.startsWith("---"))
                .takeWhile(line -> line.startsWith("#"))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private List<JsonNode> applyReplacements(JsonNode node) {
        if (!isList(node)) {
            return replacements.getOrDefault(node, List.of(node));
        }
        ObjectNode list = JSON.objectNode().setAll((ObjectNode) node);
        ArrayNode items = list.putArray("items");
        for (JsonNode item : node.path("items")) {
            items.addAll(applyReplacements(item));
        }
        return List.of(list);
    }

    /** An object itself, or the objects in a list. */
    private static List<ObjectNode> flatten(JsonNode node) {
        if (!isList(node)) {
            return node instanceof ObjectNode object ? List.of(object) : List.of();
        }
        List<ObjectNode> objects = new ArrayList<>();
        for (JsonNode item : node.path("items")) {
            objects.addAll(flatten(item));
        }
        return objects;
    }

    private static boolean isList(JsonNode node) {
        return node.path("kind").asText().endsWith("List") && node.path("items").isArray();
    }

    private static Optional<List<Document>> readJsonStream(String text) {
        String plain = FileText.withoutByteOrderMark(text);
        if (!plain.stripLeading().startsWith("{")) {
            return Optional.empty();
        }
        try (MappingIterator<JsonNode> values = ManifestObject.JSON.readerFor(JsonNode.class).readValues(plain)) {
            List<JsonNode> all = values.readAll();
            List<Document> documents = new ArrayList<>();
            for (JsonNode value : all) {
                String written = all.size() == 1 ? text : "---\n" + KubectlYaml.write(value);
                documents.add(new Document(written, toPlainList(value)));
            }
            return Optional.of(documents);
        } catch (IOException _) {
            return Optional.empty(); // YAML's flow style begins the same way, and its parser reports what is wrong
        }
    }

    private static List<Document> readYamlDocuments(String source, String text) {
        List<Document> documents = new ArrayList<>();
        for (String part : SEPARATOR.split(text, -1)) {
            Problems problems = new Problems();
            String name = source + ", document " + (documents.size() + 1);
            Optional<Value> value = YamlDocument.readManifest(name, part.replaceFirst("^---#", "--- #"), problems);
            if (problems.hasErrors()) {
                List<String> messages = problems.list().stream().map(Problem::toString).toList();
                throw new ManifestException(String.join("\n", messages));
            }
            JsonNode tree = value.isPresent() ? toPlainList(toJson(value.get())) : JSON.missingNode();
            documents.add(new Document(part, tree));
        }
        return documents;
    }

    /** The items of a DeploymentList, as the API server sends it, name no kind. Rights can only be added to a plain List. */
    private static JsonNode toPlainList(JsonNode node) {
        String kind = node.path("kind").asText();
        if (isList(node) && List.of("DeploymentList", "StatefulSetList", "CronJobList").contains(kind)) {
            for (ObjectNode item : flatten(node)) {
                item.put("kind", kind.replace("List", ""));
                item.set("apiVersion", node.path("apiVersion"));
            }
            ((ObjectNode) node).put("apiVersion", "v1").put("kind", "List");
        }
        return node;
    }

    private static JsonNode toJson(Value value) {
        return switch (value) {
            case Value.Mapping mapping -> {
                ObjectNode object = JSON.objectNode();
                mapping.members().forEach((name, member) -> object.set(name, toJson(member.value())));
                yield object;
            }
            case Value.Sequence sequence ->
                JSON.arrayNode().addAll(sequence.items().stream().map(Manifest::toJson).toList());
            case Value.Scalar scalar -> switch (scalar.look()) {
                case TEXT -> JSON.textNode(scalar.text());
                case NOTHING -> JSON.nullNode();
                case BOOLEAN -> JSON.booleanNode(scalar.bool().orElseThrow());
                case INTEGER -> {
                    // The model reads a port only from an int.
                    BigInteger number = scalar.number().orElseThrow().toBigInteger();
                    yield number.bitLength() < Integer.SIZE
                            ? JSON.numberNode(number.intValue())
                            : JSON.numberNode(number);
                }
                case DECIMAL -> JSON.numberNode(scalar.number().orElseThrow().doubleValue());
            };
        };
    }
}
