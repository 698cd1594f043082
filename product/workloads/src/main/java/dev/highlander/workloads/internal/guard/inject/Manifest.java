package dev.highlander.workloads.internal.guard.inject;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        return new Manifest(source, jsonStream(text).orElseGet(() -> yamlDocuments(source, text)));
    }

    String source() {
        return source;
    }

    /** Its objects, also those in lists. */
    public List<ManifestObject> objects() {
        return documents.stream().flatMap(document -> objects(document.edited)).map(ManifestObject::new).toList();
    }

    /** The settings of a KRM function, if this is the ResourceList that Kustomize passes to one. */
    public Map<String, JsonNode> functionConfig() {
        return documents.stream().filter(document -> document.read.path("kind").asText().equals("ResourceList"))
                .map(document -> document.read.path("functionConfig"))
                .flatMap(config -> config.path(config.has("spec") ? "spec" : "data").propertyStream())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (_, last) -> last));
    }

    /** Writes these objects in the place of one. */
    void replace(ManifestObject object, List<ManifestObject> by) {
        replacements.put(object.tree(), by.stream().<JsonNode>map(ManifestObject::tree).toList());
    }

    /** Writes an object after another, or after what replaces that. */
    void append(ManifestObject object, ManifestObject added) {
        replacements.put(object.tree(),
                Stream.concat(replaced(object.tree()).stream(), Stream.of(added.tree())).toList());
    }

    void remove(ManifestObject object) {
        replace(object, List.of());
    }

    /** The objects that edits have put beside those that were read. */
    List<ManifestObject> added() {
        return objects().stream().map(ManifestObject::tree)
                .flatMap(read -> replaced(read).stream().filter(written -> !written.equals(read)))
                .map(tree -> new ManifestObject((ObjectNode) tree)).toList();
    }

    /** The text with all edits. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (Document document : documents) {
            List<JsonNode> written = replaced(document.edited);
            if (written.equals(List.of(document.read))) {
                text.append(document.text);
                continue;
            }
            // Helm names the template in a comment.
            String comments = document.text.lines().dropWhile(line -> line.startsWith("---"))
                    .takeWhile(line -> line.startsWith("#")).map(line -> line + "\n").collect(Collectors.joining());
            written.forEach(object -> text.append("---\n").append(comments).append(KubectlYaml.write(object)));
        }
        return text.toString();
    }

    private List<JsonNode> replaced(JsonNode node) {
        if (!isList(node)) {
            return replacements.getOrDefault(node, List.of(node));
        }
        ObjectNode list = JSON.objectNode().setAll((ObjectNode) node);
        list.putArray("items")
                .addAll(node.path("items").valueStream().flatMap(item -> replaced(item).stream()).toList());
        return List.of(list);
    }

    private static Stream<ObjectNode> objects(JsonNode node) {
        return isList(node)
                ? node.path("items").valueStream().flatMap(Manifest::objects)
                : node instanceof ObjectNode object ? Stream.of(object) : Stream.empty();
    }

    private static boolean isList(JsonNode node) {
        return node.path("kind").asText().endsWith("List") && node.path("items").isArray();
    }

    private static Optional<List<Document>> jsonStream(String text) {
        String plain = text.replaceFirst("^\\uFEFF", "");
        if (!plain.stripLeading().startsWith("{")) {
            return Optional.empty();
        }
        try (MappingIterator<JsonNode> values = ManifestObject.JSON.readerFor(JsonNode.class).readValues(plain)) {
            List<JsonNode> all = values.readAll();
            return Optional.of(all.stream()
                    .map(value -> new Document(all.size() == 1 ? text : "---\n" + KubectlYaml.write(value),
                            typed(value)))
                    .toList());
        } catch (IOException _) {
            return Optional.empty(); // YAML's flow style begins the same way, and its parser reports what is wrong
        }
    }

    private static List<Document> yamlDocuments(String source, String text) {
        List<Document> documents = new ArrayList<>();
        for (String part : SEPARATOR.split(text, -1)) {
            Problems problems = new Problems();
            Optional<Value> value = YamlDocument.readManifest(source + ", document " + (documents.size() + 1),
                    part.replaceFirst("^---#", "--- #"), problems);
            if (problems.hasErrors()) {
                throw new ManifestException(
                        problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n")));
            }
            documents
                    .add(new Document(part, value.map(Manifest::json).map(Manifest::typed).orElse(JSON.missingNode())));
        }
        return documents;
    }

    /** The items of a DeploymentList, as the API server sends it, name no kind. Rights can only be added to a plain List. */
    private static JsonNode typed(JsonNode node) {
        String kind = node.path("kind").asText();
        if (isList(node) && List.of("DeploymentList", "StatefulSetList", "CronJobList").contains(kind)) {
            objects(node).forEach(item -> item.put("kind", kind.replace("List", "")).set("apiVersion",
                    node.path("apiVersion")));
            ((ObjectNode) node).put("apiVersion", "v1").put("kind", "List");
        }
        return node;
    }

    private static JsonNode json(Value value) {
        return switch (value) {
            case Value.Mapping mapping -> {
                ObjectNode object = JSON.objectNode();
                mapping.members().forEach((name, member) -> object.set(name, json(member.value())));
                yield object;
            }
            case Value.Sequence sequence ->
                JSON.arrayNode().addAll(sequence.items().stream().map(Manifest::json).toList());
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
