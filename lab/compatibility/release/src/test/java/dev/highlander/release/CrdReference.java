package dev.highlander.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The reference of custom resources, from the shipped CRDs. Fields that all kinds of workload share are listed once. */
final class CrdReference {
    private static final List<String> COLUMNS = List.of("field", "type", "default", "meaning");
    /** Kubernetes documents these types. */
    private static final Map<String, String> OPAQUE = Map.of("spec.template", "PodTemplateSpec", "spec.affinity",
            "Affinity", "spec.workers.template", "PodTemplateSpec", "spec.livenessProbe", "Probe",
            "spec.readinessProbe", "Probe",
            "spec.startupProbe", "Probe", "spec.lifecycle", "Lifecycle");

    private CrdReference() {}

    static Markdown page(Path directory) throws IOException {
        Map<JsonNode, List<List<String>>> kinds = new LinkedHashMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".yaml")).sorted().toList()) {
                JsonNode crd = Inventory.yaml(Files.readString(file)).path("spec");
                ObjectNode root = schema(crd).deepCopy();
                root.withObjectProperty("properties").remove(List.of("apiVersion", "kind", "metadata"));
                List<List<String>> rows = new ArrayList<>();
                addFields(rows, "", root);
                kinds.put(crd, rows);
            }
        }
        List<List<List<String>>> workloads = kinds.keySet().stream().filter(CrdReference::isWorkload).map(kinds::get)
                .toList();
        List<List<String>> common = workloads.getFirst().stream()
                .filter(row -> workloads.stream().allMatch(rows -> rows.contains(row))).toList();

        Markdown page = new Markdown().table(List.of("kind", "apiVersion", "short name"), kinds.keySet().stream()
                .map(crd -> List.of(
                        "[%s](#%s)".formatted(crd.at("/names/kind").asText(), crd.at("/names/singular").asText()),
                        Markdown.code(crd.path("group").asText() + "/" + crd.at("/versions/0/name").asText()),
                        Markdown.code(crd.at("/names/shortNames/0").asText())))
                .toList());
        page.block("## Fields of every workload").table(COLUMNS, common);
        kinds.forEach((crd, rows) -> page.block("## " + crd.at("/names/kind").asText())
                .block(Markdown.prose(schema(crd).path("description").asText())
                        + (isWorkload(crd)
                                ? " It also has the [fields of every workload](#fields-of-every-workload)."
                                : ""))
                .table(COLUMNS, rows.stream().filter(row -> !(isWorkload(crd) && common.contains(row))).toList()));
        return page;
    }

    private static JsonNode schema(JsonNode crd) {
        return crd.at("/versions/0/schema/openAPIV3Schema");
    }

    private static boolean isWorkload(JsonNode crd) {
        return schema(crd).at("/properties/spec/properties").has("guard");
    }

    private static void addFields(List<List<String>> rows, String prefix, JsonNode object) {
        for (Map.Entry<String, JsonNode> property : object.path("properties").properties()) {
            String path = prefix + property.getKey();
            JsonNode field = property.getValue();
            boolean required = object.path("required").valueStream()
                    .anyMatch(name -> name.asText().equals(property.getKey()));
            if (!prefix.isEmpty()) {
                rows.add(List.of(Markdown.code(path), OPAQUE.getOrDefault(path, type(field)),
                        required ? "required" : Markdown.code(field.path("default").asText()),
                        Markdown.prose(field.path("description").asText())));
            }
            if (!OPAQUE.containsKey(path)) {
                addFields(rows, path + ".", field);
                addFields(rows, path + "[].", field.path("items"));
            }
        }
    }

    private static String type(JsonNode field) {
        if (field.has("enum")) {
            return Markdown.codes(field.path("enum").valueStream().map(JsonNode::asText).toList());
        }
        if (field.has("items")) {
            return "list of " + type(field.path("items"));
        }
        if (field.has("additionalProperties")) {
            return "map of " + type(field.path("additionalProperties"));
        }
        return field.path("type").asText("any") + (field.has("minimum") ? ", ≥ " + field.path("minimum").asText() : "")
                + (field.has("maximum") ? ", ≤ " + field.path("maximum").asText() : "");
    }
}
