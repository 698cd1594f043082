package dev.highlander.resources.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import java.util.Map;
import java.util.Optional;

/**
 * Reads one of Kubernetes' own types, such as a PodTemplateSpec, by its {@link ModelSchema}, and reports each unknown field and wrong type with its path.
 */
final class ModelReader {
    static final JsonMapper MAPPER = new JsonMapper();
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final Problems problems;
    private boolean valid = true;

    private ModelReader(Problems problems) {
        this.problems = problems;
    }

    /** The object; empty if a problem was reported. */
    static <T> Optional<T> read(Class<T> type, Value value, String path, Problems problems) {
        ModelReader reader = new ModelReader(problems);
        JsonNode tree = reader.node(ModelSchema.shared(type), value, path);
        return reader.valid ? Optional.of(MAPPER.convertValue(tree, type)) : Optional.empty();
    }

    private JsonNode node(JsonNode schema, Value value, String path) {
        return switch (schema.path("type").asText()) {
            case "object" -> value instanceof Value.Mapping mapping
                    ? object(schema, mapping, path)
                    : reject(value, path, "expected a mapping");
            case "array" -> value instanceof Value.Sequence sequence
                    ? array(schema, sequence, path)
                    : reject(value, path, "expected a list");
            default -> value instanceof Value.Scalar scalar
                    ? scalar(schema, scalar, path)
                    : reject(value, path, "expected a single value");
        };
    }

    private JsonNode object(JsonNode schema, Value.Mapping mapping, String path) {
        ObjectNode object = JSON.objectNode();
        JsonNode properties = schema.path("properties");
        mapping.members().forEach((name, member) -> {
            JsonNode field = properties.isObject() ? properties.path(name) : schema.path("additionalProperties");
            if (field.isMissingNode()) {
                valid = false;
                problems.add(Binder.unknownName(member.nameAt(), path + "." + name, name,
                        properties.propertyStream().map(Map.Entry::getKey).toList()));
            } else if (!(member.value() instanceof Value.Scalar scalar && scalar.look() == Value.Look.NOTHING)) {
                object.set(name, node(field, member.value(), path + "." + name));
            }
        });
        return object;
    }

    private JsonNode array(JsonNode schema, Value.Sequence sequence, String path) {
        ArrayNode array = JSON.arrayNode();
        for (Value item : sequence.items()) {
            array.add(node(schema.path("items"), item, path + "[" + array.size() + "]"));
        }
        return array;
    }

    private JsonNode scalar(JsonNode schema, Value.Scalar scalar, String path) {
        if (schema.has(ModelSchema.INT_OR_STRING)) {
            return scalar.look() == Value.Look.INTEGER ? integer(schema, scalar, path) : JSON.textNode(scalar.text());
        }
        return switch (schema.path("type").asText()) {
            case "string" -> JSON.textNode(scalar.text());
            case "integer" -> integer(schema, scalar, path);
            case "boolean" -> scalar.bool().<JsonNode>map(JSON::booleanNode)
                    .orElseGet(() -> reject(scalar, path, "expected `true` or `false`"));
            default -> {
                String quantity = scalar.text().startsWith(".") ? "0" + scalar.text() : scalar.text();
                yield Format.QUANTITY.accepts(quantity)
                        ? JSON.textNode(quantity)
                        : reject(scalar, path, Format.QUANTITY.expected());
            }
        };
    }

    /** As kubectl reads it: {@code defaultMode: 0644} is octal. */
    private JsonNode integer(JsonNode schema, Value.Scalar scalar, String path) {
        boolean wide = schema.path("format").asText().equals("int64");
        return new Value.Scalar(scalar.at(), scalar.text(), Value.Look.INTEGER).integer()
                .filter(number -> wide || number == number.intValue())
                .<JsonNode>map(number -> wide ? JSON.numberNode(number) : JSON.numberNode(number.intValue()))
                .orElseGet(() -> reject(scalar, path,
                        "expected a whole number of at most " + (wide ? 64 : 32) + " bits"));
    }

    private JsonNode reject(Value value, String path, String expected) {
        valid = false;
        problems.add(Problem.error(value.at(), path, value.describe(), expected));
        return JSON.nullNode();
    }
}
