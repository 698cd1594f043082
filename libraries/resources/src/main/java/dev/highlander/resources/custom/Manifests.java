package dev.highlander.resources.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.document.NearestName;
import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardNames;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Validates Highlander's custom resources in a manifest file, without a cluster. It applies the checks of both the API
 * server and the controller.
 */
public final class Manifests {
    private static final String SHARD_CONFIG = "ShardConfig";
    private static final List<String> FIELDS = List.of("apiVersion", "kind", "metadata", "spec", "status");
    private static final List<String> METADATA = List.of("name", "generateName", "namespace", "labels", "annotations",
            "finalizers", "ownerReferences", "uid", "resourceVersion", "generation", "creationTimestamp",
            "deletionTimestamp", "deletionGracePeriodSeconds", "managedFields", "selfLink");

    private final Problems problems;
    private final Map<String, Definition> definitions = new HashMap<>();
    private final List<String> checked = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();

    private record Definition(String apiVersion, JsonNode specSchema) {}

    /**
     * The objects of a file, each as {@code Kind name}.
     *
     * @param checked workloads and ShardConfigs
     * @param skipped objects of other kinds
     * @param workloads the valid workloads
     */
    public record Summary(List<String> checked, List<String> skipped, List<Workload> workloads) {}

    private Manifests(Problems problems) {
        this.problems = problems;
        JsonMapper json = new JsonMapper();
        for (GenericKubernetesResource definition : CustomResources.definitions()) {
            JsonNode spec = json.valueToTree(definition.get("spec"));
            String group = spec.path("group").asText();
            definitions.put(spec.at("/names/kind").asText(),
                    new Definition(group + "/" + spec.at("/versions/0/name").asText(),
                            spec.at("/versions/0/schema/openAPIV3Schema/properties/spec")));
        }
    }

    /** Returns whether documents are Kubernetes objects rather than a controller's configuration. */
    public static boolean areManifests(List<Value> documents) {
        return documents.stream().anyMatch(
                document -> document.member("kind").isPresent() || document.member("apiVersion").isPresent());
    }

    /**
     * Checks every document, and every item of a {@code List}.
     *
     * @param problems collects validation errors
     */
    public static Summary check(List<Value> documents, Problems problems) {
        Manifests manifests = new Manifests(problems);
        documents.forEach(manifests::object);
        return new Summary(List.copyOf(manifests.checked), List.copyOf(manifests.skipped),
                List.copyOf(manifests.workloads));
    }

    private void object(Value object) {
        Optional<Value.Scalar> apiVersion = required(object, "apiVersion", "apiVersion");
        Optional<Value.Scalar> kind = required(object, "kind", "kind");
        if (apiVersion.isEmpty() || kind.isEmpty()) {
            return;
        }
        String name = kind.get().text();
        String group = apiVersion.get().text().replaceFirst("/.*", "");
        boolean ourGroup = group.equals(CustomResources.GROUP) || group.equals(ShardNames.GROUP);
        Definition definition = definitions.get(name);
        if (name.endsWith("List") && object.member("items").orElse(null) instanceof Value.Sequence list) {
            list.items().forEach(this::object);
        } else if (definition == null && ourGroup) {
            List<String> kinds = definitions.keySet().stream().sorted().toList();
            problems.add(Problem.error(kind.get().at(), "kind", name, "expected one of " + String.join(", ", kinds))
                    .hinting(NearestName.hint(name, kinds)));
        } else if (definition != null && (name.equals(SHARD_CONFIG) || WorkloadKind.ofResourceKind(name).isPresent())) {
            if (!apiVersion.get().text().equals(definition.apiVersion)) {
                problems.add(Problem.error(apiVersion.get().at(), "apiVersion", apiVersion.get().text(),
                        "expected " + definition.apiVersion));
            }
            resource(name, definition, object);
        } else {
            skipped.add(name + object.member("metadata").flatMap(metadata -> metadata.member("name"))
                    .map(written -> " " + written.describe()).orElse(""));
        }
    }

    private void resource(String kind, Definition definition, Value object) {
        knownFields(object, "", FIELDS);
        Value metadata = object.member("metadata").orElseGet(() -> new Value.Mapping(object.at(), Map.of()));
        knownFields(metadata, "metadata.", METADATA);
        metadata.member("namespace").ifPresent(namespace -> formatted(namespace, "metadata.namespace", Format.NAME));
        metadata.member("labels").ifPresent(labels -> strings(labels, "metadata.labels", Format.LABEL_VALUE));
        metadata.member("annotations").ifPresent(all -> strings(all, "metadata.annotations", Format.TEXT));
        // The API server appends five characters to a generateName.
        String name = metadata.member("name").or(() -> metadata.member("generateName")
                .map(prefix -> new Value.Scalar(prefix.at(), prefix.describe() + "xxxxx", Value.Look.TEXT)))
                .or(() -> required(metadata, "name", "metadata.name")).map(Value::describe).orElse("unnamed");
        Value spec = object.member("spec").orElseGet(() -> new Value.Mapping(object.at(), Map.of()));
        Optional<WorkloadKind> workload = WorkloadKind.ofResourceKind(kind);
        boolean valid;
        if (workload.isPresent()) {
            String namespace = metadata.member("namespace").map(Value::describe).orElse("default");
            Optional<Workload> read = WorkloadReader.fromManifest(new WorkloadKey(workload.get(), namespace, name),
                    spec, problems);
            read.ifPresent(workloads::add);
            valid = read.isPresent();
        } else {
            metadata.member("name").ifPresent(written -> formatted(written, "metadata.name", Format.SUBDOMAIN));
            valid = ShardConfig.read(spec, problems).isPresent();
        }
        if (valid) {
            types(definition.specSchema, spec, "spec");
        }
        checked.add(kind + " " + name);
    }

    /** A config file takes {@code PORT: 8080} as a string and {@code "1"} as a number; an API server does not. */
    private void types(JsonNode schema, Value value, String path) {
        switch (value) {
            case Value.Mapping mapping -> mapping.members().forEach((name, member) -> types(
                    schema.has("properties")
                            ? schema.path("properties").path(name)
                            : schema.path("additionalProperties"),
                    member.value(), path + "." + name));
            case Value.Sequence list -> {
                for (int i = 0; i < list.items().size(); i++) {
                    types(schema.path("items"), list.items().get(i), path + "[" + i + "]");
                }
            }
            case Value.Scalar scalar -> {
                String type = schema.path("type").asText();
                if (type.equals("string")) {
                    requireString(scalar, path);
                } else if (!type.isEmpty() && scalar.look() == Value.Look.TEXT) {
                    problems.add(Problem.error(scalar.at(), path, scalar.text(),
                            "expected type " + type + ", not a string; remove the quotes"));
                }
            }
        }
    }

    private void strings(Value value, String path, Format format) {
        if (!(value instanceof Value.Mapping mapping)) {
            problems.add(Problem.error(value.at(), path, value.describe(), "expected a mapping"));
            return;
        }
        mapping.members().forEach((name, member) -> {
            formatted(new Value.Scalar(member.nameAt(), name, Value.Look.TEXT), path, Format.LABEL_NAME);
            formatted(member.value(), path + "." + name, format);
        });
    }

    private void formatted(Value value, String path, Format format) {
        if (value instanceof Value.Scalar scalar && format.accepts(scalar.text())) {
            requireString(scalar, path);
        } else {
            problems.add(Problem.error(value.at(), path, value.describe(), format.expected()));
        }
    }

    private void requireString(Value.Scalar scalar, String path) {
        if (scalar.look() != Value.Look.TEXT && !scalar.isNull()) {
            problems.add(Problem.error(scalar.at(), path, scalar.text(), "expected a string; put it in quotes"));
        }
    }

    private void knownFields(Value value, String prefix, List<String> known) {
        if (value instanceof Value.Mapping mapping) {
            mapping.members().forEach((name, member) -> {
                if (!known.contains(name)) {
                    problems.add(Binder.unknownName(member.nameAt(), prefix + name, name, known));
                }
            });
        }
    }

    private Optional<Value.Scalar> required(Value parent, String name, String path) {
        if (parent.member(name).orElse(null) instanceof Value.Scalar scalar) {
            return Optional.of(scalar);
        }
        problems.add(Problem.missing(parent.at(), path, "required in a Kubernetes object, but missing"));
        return Optional.empty();
    }
}
