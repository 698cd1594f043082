package dev.highlander.app.guard;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.highlander.app.UserError;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.YamlDocument;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A file of Kubernetes objects. Documents that are not changed are written as they were read, comments included. */
record Manifest(String source, List<Document> documents) {
    /** Before each line that kubectl takes for a separator. */
    private static final Pattern SEPARATOR = Pattern.compile("(?m)^(?=---(\\s|$))");
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final YAMLMapper YAML = YAMLMapper.builder().disable(YAMLGenerator.Feature.SPLIT_LINES).build();

    /** Its text, and its content unless it has none. */
    record Document(String text, Optional<JsonNode> content) {}

    /**
     * Reads it as kubectl would.
     *
     * @throws UserError if it is no YAML
     */
    static Manifest read(String source, String text) {
        List<Document> documents = new ArrayList<>();
        for (String part : SEPARATOR.split(text, -1)) {
            Problems problems = new Problems();
            Optional<Value> value = YamlDocument.read(source + ", document " + (documents.size() + 1), part, problems);
            if (problems.hasErrors()) {
                throw new UserError(problems.list().stream().map(Problem::toString).collect(Collectors.joining("\n")));
            }
            documents.add(new Document(part, value.map(Manifest::json)));
        }
        return new Manifest(source, documents);
    }

    /**
     * The text with guards, each object's rights before it.
     *
     * @throws UserError if there is nothing to guard, or something cannot be guarded
     */
    String injected(Injector injector) {
        List<Optional<JsonNode>> changed = documents.stream()
                .map(document -> document.content.<JsonNode>map(JsonNode::deepCopy)).toList();
        List<ObjectNode> all = changed.stream().flatMap(Manifest::objects).toList();
        if (all.stream().noneMatch(injector::concerns)) {
            throw new UserError(
                    source + " has no Deployment, StatefulSet or CronJob to guard; check the file, and --only");
        }
        List<List<JsonNode>> rights = changed.stream()
                .map(content -> objects(content).flatMap(object -> injector.inject(object, all).stream()).toList())
                .toList();
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < documents.size(); i++) {
            rights.get(i).forEach(object -> text.append(yaml(object)));
            text.append(changed.get(i).equals(documents.get(i).content)
                    ? documents.get(i).text
                    : yaml(changed.get(i).orElseThrow()));
        }
        return text.toString();
    }

    private static Stream<ObjectNode> objects(Optional<JsonNode> content) {
        return content.stream().flatMap(
                node -> node.path("kind").asText().equals("List") ? node.path("items").valueStream() : Stream.of(node))
                .filter(JsonNode::isObject).map(ObjectNode.class::cast);
    }

    private static String yaml(JsonNode object) {
        try {
            return YAML.writeValueAsString(object);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree cannot be written as YAML", e);
        }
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
