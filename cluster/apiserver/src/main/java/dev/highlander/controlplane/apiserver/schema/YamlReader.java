package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Converts the first document of a YAML stream to JSON as Kubernetes does.
 *
 * <p>Aliases are expanded, and the copies count toward the limits. A document is rejected if it has over a million
 * values, if aliases add more than the request size limit, or if it exceeds the JSON depth limit.
 */
final class YamlReader {
    private static final int MAX_VALUES = 1_000_000;
    /** The most characters that aliases may add. Each value counts as {@link #VALUE_WEIGHT} plus its length. */
    private static final long MAX_ALIASED = 3 << 20;
    private static final int VALUE_WEIGHT = 16;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final LoadSettings SETTINGS = LoadSettings.builder().setCodePointLimit(16 << 20).setUseMarks(true)
            .build();

    private final Iterator<Event> events;
    private final Map<String, Anchored> anchors = new HashMap<>();
    private final List<String> duplicates = new ArrayList<>();
    private int values;
    private long weight;
    private long aliased;

    private record Anchored(JsonNode node, int size, long weight, int height) {}

    private YamlReader(Iterator<Event> events) {
        this.events = events;
    }

    /**
     * A parsed document.
     *
     * @param tree the document, or null if the stream is empty
     * @param duplicates Kubernetes' messages for duplicate keys
     */
    record Result(@Nullable JsonNode tree, List<String> duplicates) {}

    /**
     * Parses a body.
     *
     * @throws DocumentException with the position if the document is malformed
     */
    static Result read(byte[] body) {
        try {
            YamlReader reader = new YamlReader(
                    new Parse(SETTINGS).parseInputStream(new ByteArrayInputStream(body)).iterator());
            return new Result(reader.document(), reader.duplicates);
        } catch (MarkedYamlEngineException e) {
            int line = e.getProblemMark().map(Mark::getLine).orElse(0) + 1;
            throw new DocumentException("yaml: line " + line + ": " + (String.valueOf(e.getContext()).contains("alias")
                    ? "malformed alias; put a value that begins with * in quotes"
                    : e.getProblem()));
        } catch (YamlEngineException e) {
            throw new DocumentException("yaml: " + e.getMessage());
        }
    }

    private @Nullable JsonNode document() {
        while (events.hasNext()) {
            Event event = events.next();
            if (event instanceof NodeEvent) {
                return node(event, 1);
            }
        }
        return null;
    }

    private JsonNode node(Event event, int depth) {
        if (depth > Documents.MAX_DEPTH) {
            throw malformed(event, "exceeded max depth");
        }
        if (event instanceof AliasEvent alias) {
            return expand(alias, depth);
        }
        int before = values;
        long weightBefore = weight;
        count(event, 1);
        weight += VALUE_WEIGHT + (event instanceof ScalarEvent scalar ? scalar.getValue().length() : 0);
        JsonNode node = switch (event) {
            case ScalarEvent scalar -> YamlScalars.resolve(scalar);
            case SequenceStartEvent _ -> sequence(depth);
            case MappingStartEvent _ -> mapping(depth);
            default -> throw malformed(event, "did not find expected node content");
        };
        if (event instanceof NodeEvent named && named.getAnchor().isPresent()) {
            anchors.put(named.getAnchor().get().getValue(),
                    new Anchored(node, values - before, weight - weightBefore, height(node)));
        }
        return node;
    }

    private static int height(JsonNode node) {
        int height = 0;
        for (JsonNode child : node) {
            height = Math.max(height, height(child));
        }
        return height + 1;
    }

    private JsonNode expand(AliasEvent alias, int depth) {
        Anchored anchored = anchors.get(alias.getAlias().getValue());
        if (anchored == null) {
            // Omit the anchor's name: it may be an unquoted password that begins with "*".
            throw malformed(alias, "unknown anchor referenced; put a value that begins with * in quotes");
        }
        count(alias, anchored.size());
        weight += anchored.weight();
        aliased += anchored.weight();
        if (aliased > MAX_ALIASED) {
            throw malformed(alias,
                    "document contains excessive aliasing: aliases may add at most " + MAX_ALIASED + " bytes");
        }
        if (depth + anchored.height() > Documents.MAX_DEPTH) {
            throw malformed(alias, "exceeded max depth");
        }
        return anchored.node().deepCopy();
    }

    private void count(Event event, int more) {
        values += more;
        if (values > MAX_VALUES) {
            throw malformed(event, "document contains excessive aliasing");
        }
    }

    private ArrayNode sequence(int depth) {
        ArrayNode array = NODES.arrayNode();
        for (Event event = events.next(); event.getEventId() != Event.ID.SequenceEnd; event = events.next()) {
            array.add(node(event, depth + 1));
        }
        return array;
    }

    private ObjectNode mapping(int depth) {
        ObjectNode object = NODES.objectNode();
        List<JsonNode> merged = List.of();
        for (Event event = events.next(); event.getEventId() != Event.ID.MappingEnd; event = events.next()) {
            if (event instanceof ScalarEvent scalar && scalar.isPlain() && scalar.getValue().equals("<<")) {
                JsonNode base = node(events.next(), depth + 1);
                merged = new ArrayList<>(merged);
                merged.addAll(bases(event, base));
                continue;
            }
            String key = key(node(event, depth + 1), event);
            if (object.replace(key, node(events.next(), depth + 1)) != null) {
                duplicates.add("line " + line(event) + ": key \"" + key + "\" already set in map");
            }
        }
        for (JsonNode base : merged) {
            base.properties().forEach(entry -> object.putIfAbsent(entry.getKey(), entry.getValue().deepCopy()));
        }
        return object;
    }

    private List<JsonNode> bases(Event event, JsonNode base) {
        List<JsonNode> bases = base.isArray() ? List.copyOf(base.valueStream().toList()) : List.of(base);
        if (!bases.stream().allMatch(JsonNode::isObject)) {
            throw malformed(event, "map merge requires map or sequence of maps as the value");
        }
        return bases;
    }

    private String key(JsonNode key, Event event) {
        return switch (key) {
            case TextNode text -> text.textValue();
            case NullNode _ -> "null";
            default -> {
                if (key.isContainerNode()) {
                    throw malformed(event, "invalid map key");
                }
                yield key.asText();
            }
        };
    }

    private static int line(Event event) {
        return event.getStartMark().map(Mark::getLine).orElse(0) + 1;
    }

    private static DocumentException malformed(Event event, String problem) {
        return new DocumentException("yaml: line " + line(event) + ": " + problem);
    }
}
