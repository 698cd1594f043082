package dev.highlander.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Lists the fields of the shipped CRDs and of the Helm values, with their constraints and defaults. */
final class SchemaInventory {
    private final Inventory inventory = new Inventory();

    private SchemaInventory() {}

    static Inventory ofCrds(Path directory) throws IOException {
        SchemaInventory schemas = new SchemaInventory();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".yaml")).toList()) {
                schemas.addCrd(yaml(file).path("spec"));
            }
        }
        return schemas.inventory;
    }

    static Inventory ofChart(Path chart) throws IOException {
        SchemaInventory schemas = new SchemaInventory();
        JsonNode schema = Inventory.JSON.readTree(chart.resolve("values.schema.json").toFile());
        schemas.addSchema("schema $", schema, schema);
        schemas.addDefaults("value $", yaml(chart.resolve("values.yaml")));
        return schemas.inventory;
    }

    private void addCrd(JsonNode spec) {
        JsonNode names = spec.path("names");
        String kind = names.path("kind").asText();
        inventory.add(kind).put("group", spec.path("group").asText()).put("scope", spec.path("scope").asText())
                .put("plural", names.path("plural").asText()).put("singular", names.path("singular").asText())
                .put("listKind", names.path("listKind").asText());
        names.path("shortNames").forEach(name -> inventory.add(kind + " shortName " + name.asText()));
        names.path("categories").forEach(name -> inventory.add(kind + " category " + name.asText()));
        for (JsonNode version : spec.path("versions")) {
            String prefix = kind + "/" + version.path("name").asText();
            inventory.add(prefix).set("served", version.path("served"));
            version.path("subresources").properties().forEach(
                    sub -> inventory.add(prefix + " subresource " + sub.getKey()).setAll((ObjectNode) sub.getValue()));
            for (JsonNode column : version.path("additionalPrinterColumns")) {
                inventory.add(prefix + " column " + column.path("name").asText())
                        .put("columnType", column.path("type").asText())
                        .put("jsonPath", column.path("jsonPath").asText())
                        .put("priority", column.path("priority").asInt());
            }
            JsonNode schema = version.at("/schema/openAPIV3Schema");
            addSchema(prefix + " $", schema, schema);
        }
    }

    private void addSchema(String path, JsonNode schema, JsonNode root) {
        ObjectNode attributes = inventory.add(path);
        for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
            JsonNode value = keyword.getValue();
            switch (keyword.getKey()) {
                case "description", "title", "$schema", "$defs", "$comment", "if" -> {
                }
                case "$ref" -> addSchema(path, root.at(value.asText().substring(1)), root);
                case "properties" ->
                    value.properties().forEach(field -> addSchema(path + "." + field.getKey(), field.getValue(), root));
                case "items" -> addSchema(path + "[]", value, root);
                case "additionalProperties" -> {
                    if (value.isObject()) {
                        addSchema(path + ".*", value, root);
                    } else if (!value.asBoolean()) {
                        attributes.set(keyword.getKey(), value);
                    }
                }
                case "then", "else" -> value.path("required")
                        .forEach(name -> attributes.withArrayProperty("conditionallyRequired").add(name));
                case "x-kubernetes-validations" -> {
                    ArrayNode rules = attributes.putArray(keyword.getKey());
                    value.forEach(validation -> rules.add(validation.path("rule")));
                }
                default -> attributes.set(keyword.getKey(), value);
            }
        }
    }

    private void addDefaults(String path, JsonNode value) {
        if (value.isObject()) {
            inventory.add(path);
            value.properties().forEach(field -> addDefaults(path + "." + field.getKey(), field.getValue()));
        } else {
            inventory.add(path).set("default", value);
        }
    }

    private static JsonNode yaml(Path file) throws IOException {
        return Inventory.yaml(Files.readString(file));
    }
}
