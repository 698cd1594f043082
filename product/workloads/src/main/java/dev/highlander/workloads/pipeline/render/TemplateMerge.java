package dev.highlander.workloads.pipeline.render;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Merges a workload's short fields over its {@code template}. Mappings merge by key and lists by their elements' names; where both say something
 * about one field, the short field wins.
 */
final class TemplateMerge {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String GRACE = "terminationGracePeriodSeconds";
    private static final int DEFAULT_GRACE_SECONDS = 30;
    /** Fields of which a mixture would be invalid or meaningless. */
    private static final Set<String> ATOMIC = Set.of("command", "args", "startupProbe", "readinessProbe",
            "livenessProbe", "postStart", "preStop", "seccompProfile", "nodeSelectorTerms");

    private TemplateMerge() {}

    /** The merged pod. The first container of {@code shortFields} is the main one. */
    static PodTemplateSpec merge(PodTemplateSpec template, PodTemplateSpec shortFields) {
        ObjectNode pod = JSON.valueToTree(template);
        pod.withObject("/metadata").retain("labels", "annotations")
                .forEach(texts -> texts.properties().removeIf(entry -> Marks.isMark(entry.getKey())));
        ObjectNode overlay = JSON.valueToTree(shortFields);
        // The short field always has a value; its default must not override the template.
        if (pod.path("spec").has(GRACE) && overlay.path("spec").path(GRACE).asInt() == DEFAULT_GRACE_SECONDS) {
            overlay.withObject("/spec").remove(GRACE);
        }
        mergeObject(pod, overlay);
        String main = shortFields.getSpec().getContainers().getFirst().getName();
        if (!main.equals(Marks.DEFAULT_MAIN_CONTAINER)) {
            pod.withObject("/metadata/annotations").put(Marks.MAIN_CONTAINER, main);
        }
        return JSON.convertValue(pod, PodTemplateSpec.class);
    }

    private static void mergeObject(ObjectNode into, JsonNode overlay) {
        for (Map.Entry<String, JsonNode> field : overlay.properties()) {
            JsonNode present = ATOMIC.contains(field.getKey()) ? null : into.get(field.getKey());
            switch (present) {
                case ObjectNode object -> mergeObject(object, field.getValue());
                case ArrayNode list -> field.getValue().forEach(element -> mergeElement(field.getKey(), list, element));
                case null, default -> into.set(field.getKey(), field.getValue());
            }
        }
    }

    private static void mergeElement(String field, ArrayNode list, JsonNode element) {
        for (int i = 0; i < list.size(); i++) {
            if (identity(list.get(i)).equals(identity(element))) {
                if (field.equals("containers") || field.equals("ports")) {
                    mergeObject((ObjectNode) list.get(i), element);
                } else {
                    list.set(i, element);
                }
                return;
            }
        }
        list.add(element);
    }

    private static JsonNode identity(JsonNode element) {
        return Stream.of("mountPath", "containerPort", "name").filter(element::has).findFirst().map(element::path)
                .orElse(element);
    }
}
