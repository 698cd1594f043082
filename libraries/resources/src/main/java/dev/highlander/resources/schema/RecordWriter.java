package dev.highlander.resources.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serializes a record to the JSON that {@link Binder} reads. Absent and empty fields are omitted. */
public final class RecordWriter {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private RecordWriter() {}

    /** Returns the record as JSON. */
    public static ObjectNode write(Record value) {
        ObjectNode document = JSON.objectNode();
        write(value, document);
        return document;
    }

    private static void write(Record value, ObjectNode document) {
        RecordComponent[] components = value.getClass().getRecordComponents();
        List<Shape.Part> parts = Shape.of(value.getClass()).parts();
        for (int i = 0; i < components.length; i++) {
            Object component = read(value, components[i]);
            switch (parts.get(i)) {
                case Shape.Inlined ignored -> write((Record) component, document);
                case Shape.Named named -> node(component).ifPresent(node -> document.set(named.name(), node));
            }
        }
    }

    private static Object read(Record value, RecordComponent component) {
        try {
            var accessor = component.getAccessor();
            accessor.setAccessible(true);
            return accessor.invoke(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(component + " cannot be read", e);
        }
    }

    private static Optional<JsonNode> node(Object value) {
        return switch (value) {
            case Optional<?> maybe -> maybe.flatMap(RecordWriter::node);
            // Present, and all in it left out, is not the same as left out: an empty selector selects everything.
            case Record inner -> Optional.of(write(inner));
            case List<?> list when list.isEmpty() -> Optional.empty();
            case List<?> list -> {
                ArrayNode items = JSON.arrayNode();
                list.forEach(item -> node(item).ifPresent(items::add));
                yield Optional.of(items);
            }
            case Map<?, ?> map when map.isEmpty() -> Optional.empty();
            case Map<?, ?> map -> {
                ObjectNode texts = JSON.objectNode();
                map.forEach((name, text) -> texts.put((String) name, (String) text));
                yield Optional.of(texts);
            }
            case KubernetesResource model -> Optional.of(ModelReader.MAPPER.valueToTree(model));
            case Boolean flag -> Optional.of(JSON.booleanNode(flag));
            case Integer number -> Optional.of(JSON.numberNode(number));
            case Long number -> Optional.of(JSON.numberNode(number));
            case Double number -> Optional.of(JSON.numberNode(number));
            case Duration span -> Optional.of(JSON.textNode(Spans.format(span)));
            default -> Optional.of(JSON.textNode(value.toString())); // a text or one of a choice
        };
    }
}
