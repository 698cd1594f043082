package dev.highlander.controlplane.apiserver.kinds.rules;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.json.Metadata;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.ScalePaths;
import dev.highlander.controlplane.apiserver.selector.SelectorText;
import java.util.List;

/** Builds the {@code autoscaling/v1} Scale that the scale subresource returns for an object. */
public final class ScaleForm {
    private static final GroupVersion AUTOSCALING = new GroupVersion("autoscaling", "v1");

    private ScaleForm() {}

    public static ObjectNode of(ObjectNode object, ScalePaths paths) {
        ObjectNode scale = Json.object().put("kind", "Scale").put("apiVersion", AUTOSCALING.apiVersion());
        Metadata from = Metadata.of(object);
        Metadata to = Metadata.of(scale);
        for (String field : List.of("name", "namespace", "uid", "resourceVersion", "creationTimestamp")) {
            to.keepField(field, from);
        }
        ObjectNode spec = scale.putObject("spec");
        int replicas = object.at(paths.specReplicas()).asInt(0);
        if (replicas != 0) {
            spec.put("replicas", replicas);
        }
        ObjectNode status = scale.putObject("status").put("replicas", object.at(paths.statusReplicas()).asInt(0));
        if (paths.selector() != null && !paths.selector().isEmpty()) {
            JsonNode selector = object.at(paths.selector());
            String text = selector.isTextual() ? selector.textValue() : SelectorText.of(selector);
            if (!text.isEmpty()) {
                status.put("selector", text);
            }
        }
        return scale;
    }
}
