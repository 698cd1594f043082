package dev.highlander.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Named things that a version offers, such as flags or fields, each with its attributes. The attributes use the keywords of JSON Schema. As text, an
 * entry is one line: the name, a tab, and the attributes in JSON.
 */
final class Inventory {
    private static final Pattern RULE_OF_A_FIELD = Pattern.compile("^!has\\(self\\.(\\w+)\\) \\|\\| ");
    static final JsonMapper JSON = new JsonMapper();

    private final SortedMap<String, ObjectNode> entries = new TreeMap<>();

    static Inventory read(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    static Inventory parse(String text) throws IOException {
        Inventory inventory = new Inventory();
        for (String line : text.lines().toList()) {
            String[] parts = line.split("\t", 2);
            inventory.entries.put(parts[0],
                    parts.length == 1 ? JSON.createObjectNode() : JSON.readValue(parts[1], ObjectNode.class));
        }
        return inventory;
    }

    static JsonNode yaml(String text) {
        return JSON
                .valueToTree(new Load(LoadSettings.builder().setSchema(new CoreSchema()).build()).loadFromString(text));
    }

    /** Adds an entry if it is new, and returns its attributes. */
    ObjectNode add(String name) {
        return entries.computeIfAbsent(name, _ -> JSON.createObjectNode());
    }

    /** Adds the path and type of each value in a JSON document. */
    void addFields(String path, JsonNode value) {
        ObjectNode attributes = add(path);
        if (!value.isNull()) {
            attributes.put("json", value.getNodeType().name());
        }
        value.properties().forEach(field -> addFields(path + "." + field.getKey(), field.getValue()));
        if (value.isArray()) {
            value.forEach(item -> addFields(path + "[]", item));
        }
    }

    void write(Path file) throws IOException {
        Files.write(file, entries.entrySet().stream()
                .map(entry -> entry.getKey() + (entry.getValue().isEmpty() ? "" : "\t" + entry.getValue())).toList());
    }

    /** Returns one line for each entry that a later version has removed, changed or narrowed. */
    List<String> breaksIn(Inventory later) {
        List<String> breaks = new ArrayList<>();
        entries.forEach((name, before) -> {
            ObjectNode found = later.entries.get(name);
            if (found == null) {
                breaks.add(name + ": removed");
                return;
            }
            ObjectNode after = withoutRulesOfNewFields(name, found);
            Set<String> keywords = new TreeSet<>();
            before.fieldNames().forEachRemaining(keywords::add);
            after.fieldNames().forEachRemaining(keywords::add);
            keywords.stream().filter(keyword -> !isCompatible(keyword, before, after))
                    .forEach(keyword -> breaks.add(name + ": " + keyword + " was " + show(before.path(keyword))
                            + ", is " + show(after.path(keyword))));
        });
        return breaks;
    }

    /** A rule that holds whenever a field is missing which this version lacks rejects none of this version's objects. */
    private ObjectNode withoutRulesOfNewFields(String name, ObjectNode later) {
        ObjectNode copy = later.deepCopy();
        if (copy.path("x-kubernetes-validations") instanceof ArrayNode rules) {
            rules.removeIf(rule -> RULE_OF_A_FIELD.matcher(rule.asText()).results()
                    .anyMatch(field -> !entries.containsKey(name + "." + field.group(1))));
        }
        return copy;
    }

    private static boolean isCompatible(String keyword, JsonNode oldEntry, JsonNode newEntry) {
        JsonNode before = oldEntry.path(keyword);
        JsonNode after = newEntry.path(keyword);
        if (before.toString().equals(after.toString())) {
            return true;
        }
        boolean lifted = after.isMissingNode();
        boolean both = !lifted && !before.isMissingNode();
        return switch (keyword) {
            case "type", "enum" -> lifted || (both && items(after).containsAll(items(before)));
            case "required", "conditionallyRequired", "x-kubernetes-validations" ->
                items(before).containsAll(items(after));
            case "maximum", "maxLength", "maxItems", "maxProperties" ->
                lifted || (both && after.asDouble() >= before.asDouble());
            case "minimum", "minLength", "minItems", "minProperties" ->
                lifted || (both && after.asDouble() <= before.asDouble());
            // A column of the wide table may join the default one.
            case "priority" -> both && after.asInt() <= before.asInt();
            case "pattern", "format", "multipleOf", "exclusiveMinimum", "exclusiveMaximum", "const", "uniqueItems",
                    "additionalProperties", "propertyNames", "allOf", "oneOf", "not" ->
                lifted;
            // "a is required" may become "a or b is required".
            case "anyOf" -> lifted || (both && items(after).containsAll(items(before)))
                    || after.valueStream().anyMatch(choice -> choice.size() == 1 && choice.has("required")
                            && items(oldEntry.path("required")).containsAll(items(choice.path("required"))));
            case "json", "nullable", "x-kubernetes-preserve-unknown-fields", "x-kubernetes-int-or-string" ->
                before.isMissingNode();
            default -> false;
        };
    }

    private static Set<JsonNode> items(JsonNode value) {
        Set<JsonNode> items = new HashSet<>();
        if (value.isValueNode()) {
            items.add(value);
        }
        value.forEach(items::add);
        return items;
    }

    private static String show(JsonNode value) {
        return value.isMissingNode() ? "unset" : value.toString();
    }
}
