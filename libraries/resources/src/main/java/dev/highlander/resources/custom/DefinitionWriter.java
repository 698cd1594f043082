package dev.highlander.resources.custom;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.Locale;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Builds a CustomResourceDefinition, starting from the fields that all of Highlander's CRDs share. */
final class DefinitionWriter {
    private static final String HEADER = """
            # Generated from the Java records in resources/; do not edit. To regenerate it, run scripts/generate.
            """;
    /** scripts/version sets it. */
    private static final String RELEASE = "0.11.0";
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final ObjectNode definition = JSON.objectNode();
    private final ObjectNode version;

    /** Where a column of {@code kubectl get} is shown. */
    enum Shown {
        /** Always. */
        EVERYWHERE,
        /** With {@code -o wide} only. */
        WIDE
    }

    /**
     * A definition of a namespaced resource with a status.
     *
     * @param kind as {@code WorkloadProcess}
     * @param plural as {@code workloadprocesses}
     * @param categories names by which several kinds are listed at once
     * @param schema of whole objects
     */
    DefinitionWriter(String group, String kind, String plural, String shortName, String[] categories,
            ObjectNode schema) {
        definition.put("apiVersion", "apiextensions.k8s.io/v1").put("kind", "CustomResourceDefinition");
        definition.putObject("metadata").put("name", plural + "." + group).putObject("annotations")
                .put(CustomResources.RELEASE_ANNOTATION, RELEASE);
        ObjectNode spec = definition.putObject("spec").put("group", group).put("scope", "Namespaced");
        ObjectNode names = spec.putObject("names").put("kind", kind).put("listKind", kind + "List")
                .put("plural", plural).put("singular", kind.toLowerCase(Locale.ROOT));
        names.putArray("shortNames").add(shortName);
        for (String category : categories) {
            names.withArray("categories").add(category);
        }
        version = spec.putArray("versions").addObject().put("name", CustomResources.VERSION).put("served", true)
                .put("storage", true);
        version.putObject("schema").set("openAPIV3Schema", schema);
        version.putObject("subresources").putObject("status");
    }

    /** The schema of a whole object. */
    static ObjectNode schema(String description, ObjectNode metadata, ObjectNode spec, ObjectNode status) {
        ObjectNode schema = JSON.objectNode().put("type", "object").put("description", description);
        schema.putArray("required").add("spec");
        ObjectNode properties = schema.putObject("properties");
        properties.putObject("apiVersion").put("type", "string");
        properties.putObject("kind").put("type", "string");
        properties.set("metadata", metadata);
        properties.set("spec", spec.put("description", "The desired state."));
        properties.set("status", status.put("description", "The observed state."));
        return schema;
    }

    /** Returns the schema of {@code metadata}, with limits on the name's length and pattern. */
    static ObjectNode metadata(int longestName, String pattern) {
        ObjectNode metadata = JSON.objectNode().put("type", "object");
        metadata.putObject("properties").putObject("name").put("type", "string").put("maxLength", longestName)
                .put("pattern", pattern);
        return metadata;
    }

    /** Adds the {@code scale} subresource. */
    DefinitionWriter scaled(String wanted, String present, String selector) {
        version.withObject("/subresources").putObject("scale").put("specReplicasPath", wanted)
                .put("statusReplicasPath", present).put("labelSelectorPath", selector);
        return this;
    }

    /** Adds a column to what {@code kubectl get} shows. */
    DefinitionWriter column(String name, String type, String path, Shown shown, String description) {
        ObjectNode column = version.withArray("additionalPrinterColumns").addObject().put("name", name)
                .put("type", type).put("jsonPath", path).put("description", description);
        if (shown == Shown.WIDE) {
            column.put("priority", 1);
        }
        return this;
    }

    /** The definition as it is sent to a cluster. */
    GenericKubernetesResource resource() {
        GenericKubernetesResource resource = new GenericKubernetesResource();
        resource.setApiVersion(definition.path("apiVersion").asText());
        resource.setKind(definition.path("kind").asText());
        resource.setMetadata(new ObjectMetaBuilder().withName(definition.at("/metadata/name").asText())
                .addToAnnotations(CustomResources.RELEASE_ANNOTATION, RELEASE).build());
        resource.setAdditionalProperty("spec", tree(definition.path("spec")));
        return resource;
    }

    /** The definition as YAML, ending with a line break; the same for the same records. */
    String yaml() {
        // By the core schema the text "True", which is a status in Kubernetes, is quoted: kubectl would read a truth value.
        DumpSettings settings = DumpSettings.builder().setSchema(new CoreSchema()).setDefaultFlowStyle(FlowStyle.BLOCK)
                .setDereferenceAliases(true)
                .setWidth(120)
                .setIndicatorIndent(2).setIndentWithIndicator(true).build();
        return HEADER + new Dump(settings).dumpToString(tree(definition));
    }

    private static Map<String, Object> tree(JsonNode node) {
        return new ObjectMapper().convertValue(node, new TypeReference<>() {});
    }
}
