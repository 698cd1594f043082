package dev.highlander.resources.schema;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The structural schema of one of Kubernetes' own types, derived from the client's model classes. It has no descriptions, so that
 * a CRD stays well below the 256 KiB annotation limit of client-side {@code kubectl apply}.
 */
final class ModelSchema {
    static final String INT_OR_STRING = "x-kubernetes-int-or-string";
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** The newest fields of the client's model. The nodes of {@code up} would ignore them, so they are refused as unknown. */
    private static final Set<String> UNSUPPORTED = Set.of("ClusterTrustBundleProjection.user",
            "ConfigMapVolumeSource.defaultUser", "DownwardAPIVolumeFile.user", "DownwardAPIVolumeSource.defaultUser",
            "EmptyDirVolumeSource.mode", "GRPCAction.mode", "HTTPGetAction.protocol", "KeyToPath.user",
            "PodCertificateProjection.user", "PodSpec.evictionResponders", "ProjectedVolumeSource.defaultUser",
            "SecretVolumeSource.defaultUser", "ServiceAccountTokenProjection.user", "VolumeMount.bindMountOptions");

    private static final Map<Class<?>, ObjectNode> SCHEMAS = new ConcurrentHashMap<>();

    private ModelSchema() {}

    /** Copy the result before changing it. */
    static ObjectNode shared(Class<?> model) {
        return SCHEMAS.computeIfAbsent(model, ModelSchema::of);
    }

    private static ObjectNode of(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == List.class
                    ? typed("array").set("items", of(arguments[0]))
                    : typed("object").set("additionalProperties", of(arguments[1]));
        }
        Class<?> model = (Class<?>) type;
        return switch (model.getSimpleName()) {
            case "String" -> typed("string");
            case "Boolean" -> typed("boolean");
            case "Integer" -> typed("integer").put("format", "int32");
            case "Long" -> typed("integer").put("format", "int64");
            case "IntOrString" -> JSON.objectNode().put(INT_OR_STRING, true);
            // Untyped, because int-or-string would reject `cpu: 0.5`, which a Pod accepts.
            case "Quantity" -> JSON.objectNode().put("x-kubernetes-preserve-unknown-fields", true);
            case "ObjectMeta" -> object(model, Set.of("name", "labels", "annotations", "creationTimestamp")::contains);
            default -> object(model, name -> !name.equals("ephemeralContainers")
                    && !UNSUPPORTED.contains(model.getSimpleName() + "." + name));
        };
    }

    private static ObjectNode object(Class<?> model, Predicate<String> included) {
        Map<String, JsonNode> properties = new TreeMap<>();
        for (var field : model.getDeclaredFields()) {
            JsonProperty property = field.getAnnotation(JsonProperty.class);
            if (property != null && included.test(property.value())) {
                properties.put(property.value(), of(field.getGenericType()));
            }
        }
        return typed("object").set("properties", JSON.objectNode().setAll(properties));
    }

    private static ObjectNode typed(String type) {
        return JSON.objectNode().put("type", type);
    }
}
