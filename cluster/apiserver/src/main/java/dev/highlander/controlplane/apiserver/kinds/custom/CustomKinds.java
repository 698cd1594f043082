package dev.highlander.controlplane.apiserver.kinds.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.expressions.ValidationRules;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Kind;
import dev.highlander.controlplane.apiserver.kinds.NameRule;
import dev.highlander.controlplane.apiserver.kinds.Names;
import dev.highlander.controlplane.apiserver.kinds.ScalePaths;
import dev.highlander.controlplane.apiserver.kinds.Scope;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.kinds.Verb;
import dev.highlander.controlplane.apiserver.schema.BuiltInSchemas;
import dev.highlander.controlplane.apiserver.schema.Schema;
import dev.highlander.controlplane.apiserver.schema.StructuralSchemas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts a CRD into one {@link Kind} per served version. */
public final class CustomKinds {
    private static final GroupVersion AUTOSCALING = new GroupVersion("autoscaling", "v1");
    /** In the order in which Kubernetes lists them in discovery. */
    private static final Set<Verb> VERBS = Collections.unmodifiableSet(new LinkedHashSet<>(List.of(Verb.DELETE,
            Verb.DELETE_COLLECTION, Verb.GET, Verb.LIST, Verb.PATCH, Verb.CREATE, Verb.UPDATE, Verb.WATCH)));
    private static final Set<Verb> SUBRESOURCE_VERBS = Collections
            .unmodifiableSet(new LinkedHashSet<>(List.of(Verb.GET, Verb.PATCH, Verb.UPDATE)));

    private final BuiltInSchemas builtIn;
    private final Function<ObjectNode, VersionConverter> converters;

    /** Uses the conversion strategy {@code None} for all CRDs. The built-in schemas supply ObjectMeta. */
    public CustomKinds(BuiltInSchemas builtIn) {
        this(builtIn, _ -> VersionConverter.RENAMING);
    }

    /**
     * Uses the given version converters.
     *
     * @param builtIn the built-in schemas, which supply ObjectMeta
     * @param converters returns the converter for a CRD
     */
    public CustomKinds(BuiltInSchemas builtIn, Function<ObjectNode, VersionConverter> converters) {
        this.builtIn = builtIn;
        this.converters = converters;
    }

    /** Whether the CRD's {@code Established} condition is true, so that its kinds can be served. */
    public static boolean isEstablished(ObjectNode definition) {
        for (JsonNode condition : definition.path("status").path("conditions")) {
            if (condition.path("type").asText().equals("Established")) {
                return condition.path("status").asText().equals("True");
            }
        }
        return false;
    }

    /**
     * Returns a valid CRD's kinds in discovery order: stable versions first, then newest first.
     *
     * @param definition an established CRD; its {@code status.acceptedNames} are not consulted
     */
    public List<Kind> of(ObjectNode definition) {
        JsonNode spec = definition.path("spec");
        String group = spec.path("group").asText();
        List<JsonNode> versions = new ArrayList<>();
        Map<String, Schema> schemas = new HashMap<>();
        String stored = "";
        for (JsonNode version : spec.path("versions")) {
            schemas.put(group + "/" + version.path("name").asText(),
                    StructuralSchemas.compile(version.path("schema").get("openAPIV3Schema"),
                            spec.path("preserveUnknownFields").asBoolean(), builtIn));
            if (version.path("storage").asBoolean()) {
                stored = version.path("name").asText();
            }
            if (version.path("served").asBoolean()) {
                versions.add(version);
            }
        }
        versions.sort((one, other) -> VersionOrder.compare(one.path("name").asText(), other.path("name").asText()));
        CustomStorage storage = new CustomStorage(definition, new GroupVersion(group, stored), schemas,
                converters.apply(definition));
        return versions.stream().map(version -> kind(spec, version, storage)).toList();
    }

    private Kind kind(JsonNode spec, JsonNode version, CustomStorage storage) {
        GroupVersion own = new GroupVersion(spec.path("group").asText(), version.path("name").asText());
        JsonNode given = spec.path("names");
        String kind = given.path("kind").asText();
        Names names = new Names(kind, given.path("listKind").asText(kind + "List"), given.path("plural").asText(),
                given.path("singular").asText(), texts(given.path("shortNames")), texts(given.path("categories")));
        Scope scope = spec.path("scope").asText().equals("Namespaced") ? Scope.NAMESPACED : Scope.CLUSTER;
        Schema schema = storage.schema(own);
        JsonNode subresources = version.path("subresources");
        List<String> selectable = new ArrayList<>();
        version.path("selectableFields").forEach(field -> selectable.add(field.path("jsonPath").asText().substring(1)));
        ScalePaths scale = scale(subresources.path("scale"));
        return new Kind(own, names, scope, VERBS, subresources(own, kind, subresources), schema,
                new CustomStrategy(scope == Scope.NAMESPACED, new ValidationRules(schema), scale,
                        deprecation(own, kind, version)),
                CustomPrinter.of(version.path("additionalPrinterColumns")), List.copyOf(selectable),
                scale, NameRule.DNS_SUBDOMAIN,
                storage.of(own),
                true);
    }

    private static @Nullable String deprecation(GroupVersion own, String kind, JsonNode version) {
        if (!version.path("deprecated").asBoolean()) {
            return null;
        }
        String words = version.path("deprecationWarning").asText("");
        return words.isEmpty() ? own.apiVersion() + " " + kind + " is deprecated" : words;
    }

    private static Map<String, Subresource> subresources(GroupVersion own, String kind, JsonNode given) {
        Map<String, Subresource> subresources = new LinkedHashMap<>();
        if (given.hasNonNull("status")) {
            subresources.put(Subresource.STATUS,
                    new Subresource(Subresource.STATUS, SUBRESOURCE_VERBS, kind, own, List.of()));
        }
        if (given.hasNonNull("scale")) {
            subresources.put(Subresource.SCALE,
                    new Subresource(Subresource.SCALE, SUBRESOURCE_VERBS, "Scale", AUTOSCALING, List.of()));
        }
        return Collections.unmodifiableMap(subresources);
    }

    private static @Nullable ScalePaths scale(JsonNode scale) {
        if (!scale.isObject()) {
            return null;
        }
        String selector = scale.path("labelSelectorPath").asText("");
        return new ScalePaths(JsonPath.parse(scale.path("specReplicasPath").asText()).pointer(),
                JsonPath.parse(scale.path("statusReplicasPath").asText()).pointer(),
                selector.isEmpty() ? null : JsonPath.parse(selector).pointer());
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
    }
}
