package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.highlander.io.Hashes;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A Kubernetes object as its author wrote it. Changes to the tree show in the manifest that holds it. */
public final class ManifestObject {
    public static final JsonMapper JSON = new JsonMapper();
    public static final String DEPLOYMENT = "Deployment";
    public static final String STATEFUL_SET = "StatefulSet";
    public static final String CRON_JOB = "CronJob";
    private static final Set<String> WORKLOADS = Set.of("apps/v1 Deployment", "apps/v1 StatefulSet",
            "batch/v1 CronJob");

    private final ObjectNode tree;

    public ManifestObject(ObjectNode tree) {
        this.tree = tree;
    }

    public ObjectNode tree() {
        return tree;
    }

    public String kind() {
        return text("/kind");
    }

    public String name() {
        return text("/metadata/name");
    }

    /** Empty if the manifest leaves it to whoever applies it. */
    public String namespace() {
        return text("/metadata/namespace");
    }

    /** The scalar at a JSON pointer; empty if there is none. */
    public String text(String pointer) {
        return tree.at(pointer).asText("");
    }

    /** The mapping at a JSON pointer. */
    public Map<String, String> texts(String pointer) {
        Map<String, String> texts = new TreeMap<>();
        tree.at(pointer).properties().forEach(entry -> texts.put(entry.getKey(), entry.getValue().asText("")));
        return texts;
    }

    /** Whether it is a Deployment, StatefulSet or CronJob. */
    boolean isWorkload() {
        return WORKLOADS.contains(text("/apiVersion") + " " + kind());
    }

    public boolean is(String kind) {
        return kind().equals(kind);
    }

    /** Charts name the namespace on some objects and not on others. */
    boolean mayShareNamespace(ManifestObject other) {
        return namespace().isEmpty() || other.namespace().isEmpty() || namespace().equals(other.namespace());
    }

    /** The name of a workload's Lease and rights. */
    public String guardName() {
        return GuardSettings.name(kind().toLowerCase(Locale.ROOT), name());
    }

    /** The JSON pointer of a workload's pod template. */
    String template() {
        return is(CRON_JOB) ? "/spec/jobTemplate/spec/template" : "/spec/template";
    }

    public Map<String, String> podLabels() {
        return texts(template() + "/metadata/labels");
    }

    public int replicas() {
        JsonNode replicas = tree.at("/spec/replicas");
        if (replicas.isMissingNode() || replicas.isNull()) {
            return 1;
        }
        if (!replicas.canConvertToExactIntegral() || !replicas.canConvertToInt() || replicas.intValue() < 0) {
            throw error("spec.replicas: found `" + replicas + "`, expected a whole number from 0, without quotes");
        }
        return replicas.intValue();
    }

    /** One more than the highest ordinal of a StatefulSet. */
    public int ordinals() {
        long end = tree.at("/spec/ordinals/start").asLong(0) + replicas();
        if (end > OrdinalLeases.MOST) {
            throw error(
                    "spec.replicas and spec.ordinals.start: found the ordinal " + (end - 1) + ", expected those below "
                            + OrdinalLeases.MOST + ", because the agent's Role names the Lease of each");
        }
        return (int) end;
    }

    /** Whether its pods ask to be guarded at admission. */
    public boolean hasGuardLabel() {
        return "true".equals(podLabels().get(InjectedMarks.GUARD));
    }

    public boolean isGuarded() {
        return tree.at(template() + "/spec/initContainers").valueStream()
                .anyMatch(container -> container.path("name").asText().equals(GuardedPod.AGENT));
    }

    /** A copy of a workload's pod spec. As for the API server, a field without a value is absent. */
    public PodSpec podSpec() {
        JsonNode spec = tree.at(template() + "/spec").deepCopy();
        dropNulls(spec, false);
        try {
            return spec.isObject() ? JSON.convertValue(spec, PodSpec.class) : new PodSpec();
        } catch (IllegalArgumentException e) {
            String path = e.getCause() instanceof JsonMappingException cause
                    ? cause.getPath().stream()
                            .map(step -> step.getFieldName() == null
                                    ? "[" + step.getIndex() + "]"
                                    : "." + step.getFieldName())
                            .collect(Collectors.joining())
                    : "";
            // The parser's message may quote a secret.
            throw error(field(template()) + ".spec" + path + ": its value has the wrong type; see `kubectl explain`");
        }
    }

    void setPodSpec(PodSpec pod) {
        mapping(template()).set("spec", JSON.valueToTree(pod));
    }

    /** The mapping at a JSON pointer, which is created if it is absent. */
    ObjectNode mapping(String pointer) {
        try {
            return tree.withObject(pointer);
        } catch (UnsupportedOperationException _) {
            throw error(field(pointer) + ": expected a mapping");
        }
    }

    /** Eight hexadecimal digits that change with a node's content. */
    static String digest(JsonNode node) {
        return Hashes.shortSha256(KubectlYaml.write(node), 4);
    }

    /** A JSON pointer as messages name a field. */
    static String field(String pointer) {
        return pointer.substring(1).replace('/', '.');
    }

    public ManifestException error(String message) {
        return new ManifestException(this + ": " + message);
    }

    @Override
    public String toString() {
        return kind() + " " + name();
    }

    /** A word of a command that has no value is an empty word. */
    private static void dropNulls(JsonNode node, boolean words) {
        if (node instanceof ObjectNode mapping) {
            mapping.removeNulls();
            mapping.properties().forEach(
                    entry -> dropNulls(entry.getValue(), Set.of("command", "args").contains(entry.getKey())));
        } else if (node instanceof ArrayNode list) {
            for (int i = 0; words && i < list.size(); i++) {
                list.set(i, list.get(i).isNull() ? TextNode.valueOf("") : list.get(i));
            }
            list.removeNulls();
            list.forEach(item -> dropNulls(item, false));
        }
    }
}
