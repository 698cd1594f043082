package dev.highlander.controlplane.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Normalizes our objects to the form of the recordings, which omit run-specific values and human-readable messages.
 *
 * <p>It never drops a field that the recording of that kind contains.
 */
final class RecordingNormalizer {
    private static final Set<String> METADATA = Set.of("name", "labels", "annotations", "generation", "finalizers",
            "ownerReferences");
    /** The kinds whose recordings omit the generation. */
    private static final Set<String> NO_GENERATION = Set.of("replicasets", "pods", "services", "endpointslices",
            "endpoints", "persistentvolumeclaims", "resourcequotas", "controllerrevisions", "configmaps",
            "serviceaccounts");
    private static final Set<String> SPEC = Set.of("replicas", "paused", "completions", "parallelism", "suspend",
            "clusterIP", "nodeName", "hostname", "subdomain");
    private static final Set<String> UNREAD = Set.of("message", "containerStatuses", "initContainerStatuses",
            "ephemeralContainerStatuses", "podIPs", "hostIPs", "resourceVersion");
    private static final Set<String> ADDRESSES = Set.of("ip", "podIP", "hostIP", "clusterIP");
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d.*");
    private static final Pattern UID = Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}");
    private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final String HASH = "<hash>";
    /** A pod condition that real nodes set, but the nodes in the recordings did not. */
    private static final String NOT_RECORDED = "PodReadyToStartContainers";

    private RecordingNormalizer() {}

    /** Masks and sorts a list of one kind as in the recordings. */
    static ArrayNode of(String resource, JsonNode items) {
        List<JsonNode> masked = new ArrayList<>();
        items.forEach(item -> masked.add(object(resource, item)));
        return sorted(masked);
    }

    /** Sorts a recorded list in the same way as ours. */
    static ArrayNode recorded(String resource, JsonNode items) {
        List<JsonNode> all = new ArrayList<>();
        items.forEach(item -> all.add(resource.equals("pods") ? withConditionsInOrder(item) : item));
        return sorted(all);
    }

    /** Sorts the pod's conditions, because their order depends on the node. */
    private static JsonNode withConditionsInOrder(JsonNode pod) {
        if (pod.path("status").get("conditions") instanceof ArrayNode conditions) {
            conditions.removeIf(one -> one.path("type").asText().equals(NOT_RECORDED));
            List<JsonNode> all = new ArrayList<>();
            conditions.forEach(all::add);
            all.sort(Comparator.comparing(one -> one.path("type").asText()));
            conditions.removeAll();
            conditions.addAll(all);
        }
        return pod;
    }

    private static ArrayNode sorted(List<JsonNode> items) {
        items.sort(Comparator.comparing(RecordingNormalizer::canonical));
        return JsonNodeFactory.instance.arrayNode().addAll(items);
    }

    /** Serializes a value with sorted keys. */
    static String canonical(JsonNode value) {
        if (value.isObject()) {
            Map<String, String> fields = new TreeMap<>();
            value.properties().forEach(field -> fields.put(field.getKey(), canonical(field.getValue())));
            return fields.toString();
        }
        if (value.isArray()) {
            List<String> items = new ArrayList<>();
            value.forEach(item -> items.add(canonical(item)));
            return items.toString();
        }
        return value.toString();
    }

    private static ObjectNode object(String resource, JsonNode item) {
        ObjectNode like = JsonNodeFactory.instance.objectNode();
        like.set("metadata", metadata(resource, item.path("metadata")));
        JsonNode status = item.path("status").isObject() ? item.path("status") : JsonNodeFactory.instance.objectNode();
        like.set("status", status(resource, status));
        like.set("spec", spec(resource, item));
        for (String content : List.of("subsets", "endpoints", "ports")) {
            if (item.has(content)) {
                like.set(content, withoutNodes(masked(item.get(content))));
            }
        }
        if (!resource.equals("pods")) {
            return like;
        }
        if (item.path("metadata").path("labels").path("outcome").asText().equals("stuck")) {
            forgetNodesReport((ObjectNode) like.get("status"));
        }
        sayEndsAsRecorded(like.path("status").path("conditions"));
        return (ObjectNode) withConditionsInOrder(like);
    }

    /** Real nodes distinguish failed from completed pods in their conditions. The nodes in the recordings did not. */
    private static void sayEndsAsRecorded(JsonNode conditions) {
        for (JsonNode condition : conditions) {
            if (condition.path("type").asText().equals("Initialized")) {
                ((ObjectNode) condition).remove("reason");
            } else if (condition.path("reason").asText().equals("PodFailed")) {
                ((ObjectNode) condition).put("reason", "PodCompleted");
            }
        }
    }

    /** Our nodes report a pod that never runs as waiting. The nodes in the recordings reported nothing. */
    private static void forgetNodesReport(ObjectNode status) {
        status.remove(List.of("hostIP", "podIP", "startTime"));
        if (status.get("conditions") instanceof ArrayNode conditions) {
            conditions.removeIf(one -> !one.path("type").asText().equals("PodScheduled"));
        }
    }

    /** The recordings omit the node names of endpoints. */
    private static JsonNode withoutNodes(JsonNode value) {
        value.forEach(RecordingNormalizer::withoutNodes);
        return value instanceof ObjectNode endpoint ? endpoint.without("nodeName") : value;
    }

    private static ObjectNode metadata(String resource, JsonNode found) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        Set<String> hashes = hashes(found.path("labels"));
        found.properties().forEach(field -> {
            String name = field.getKey();
            if (METADATA.contains(name) && !(name.equals("generation") && NO_GENERATION.contains(resource))) {
                metadata.set(name, masked(field.getValue()));
            }
        });
        metadata.put("name", name(found, hashes));
        if (metadata.get("labels") instanceof ObjectNode labels) {
            labels.properties().forEach(label -> {
                if (label.getKey().endsWith("-hash")) {
                    label.setValue(TextNode.valueOf(hashed(label.getValue().asText())));
                }
            });
        }
        if (metadata.get("annotations") instanceof ObjectNode annotations) {
            annotations.remove("kubernetes.io/description");
        }
        if (metadata.get("ownerReferences") instanceof ArrayNode owners) {
            owners.forEach(owner -> {
                String name = owner.path("name").asText();
                if (hashes.stream().anyMatch(hash -> name.endsWith("-" + hash))) {
                    ((ObjectNode) owner).put("name", hashed(name));
                }
            });
        }
        return metadata;
    }

    private static Set<String> hashes(JsonNode labels) {
        Set<String> hashes = new HashSet<>();
        labels.properties().forEach(label -> {
            if (label.getKey().endsWith("-hash")) {
                hashes.add(label.getValue().asText());
            }
        });
        return hashes;
    }

    private static String name(JsonNode metadata, Set<String> hashes) {
        String name = metadata.path("name").asText();
        String prefix = metadata.path("generateName").asText();
        // A StatefulSet's pod has a stable name despite its generateName.
        boolean own = metadata.path("labels").path("statefulset.kubernetes.io/pod-name").asText().equals(name);
        if (!prefix.isEmpty() && !own) {
            String known = prefix.endsWith("-") ? prefix.substring(0, prefix.length() - 1) : prefix;
            for (String hash : hashes) {
                known = known.endsWith("-" + hash) ? hashed(known) : known;
            }
            return known + "-<suffix>";
        }
        for (String hash : hashes) {
            if (name.endsWith("-" + hash)) {
                return name.substring(0, name.length() - hash.length()) + HASH;
            }
        }
        return name;
    }

    /** Masks the hash in strings such as {@code d-5f6c7} and {@code 5f6c7}. */
    private static String hashed(String text) {
        int dash = text.lastIndexOf('-');
        return dash < 0 ? HASH : text.substring(0, dash + 1) + HASH;
    }

    private static JsonNode status(String resource, JsonNode found) {
        ObjectNode status = (ObjectNode) masked(found);
        if (NO_GENERATION.contains(resource)) {
            status.remove("observedGeneration");
            status.path("conditions").forEach(condition -> ((ObjectNode) condition).remove("observedGeneration"));
        }
        for (String revision : List.of("currentRevision", "updateRevision")) {
            if (status.has(revision)) {
                status.put(revision, hashed(status.get(revision).asText()));
            }
        }
        return status;
    }

    private static ObjectNode spec(String resource, JsonNode item) {
        JsonNode found = item.path("spec");
        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        found.properties().forEach(field -> {
            if (SPEC.contains(field.getKey())) {
                spec.set(field.getKey(), masked(field.getKey(), field.getValue()));
            }
        });
        // Only DaemonSet pods have a deterministic node.
        if (spec.has("nodeName")
                && !item.path("metadata").path("ownerReferences").path(0).path("kind").asText().equals("DaemonSet")) {
            spec.put("nodeName", "<node>");
        }
        if (resource.equals("pods")) {
            ArrayNode images = spec.putArray("images");
            ArrayNode environment = spec.putArray("env");
            found.path("containers").forEach(container -> {
                images.add(container.path("image").asText());
                container.path("env").forEach(environment::add);
            });
        }
        return spec;
    }

    private static JsonNode masked(JsonNode value) {
        if (value.isObject()) {
            ObjectNode copy = JsonNodeFactory.instance.objectNode();
            value.properties().forEach(field -> {
                if (!UNREAD.contains(field.getKey())) {
                    copy.set(field.getKey(), masked(field.getKey(), field.getValue()));
                }
            });
            return copy;
        }
        if (value.isArray()) {
            ArrayNode copy = JsonNodeFactory.instance.arrayNode();
            value.forEach(item -> copy.add(masked(item)));
            return copy;
        }
        String text = value.asText();
        if (value.isTextual() && TIME.matcher(text).matches()) {
            return TextNode.valueOf("<time>");
        }
        if (value.isTextual() && UID.matcher(text).matches()) {
            return TextNode.valueOf("<uid>");
        }
        if (value.isTextual() && ADDRESS.matcher(text).matches()) {
            return TextNode.valueOf("<ip>");
        }
        return value;
    }

    private static JsonNode masked(String field, JsonNode value) {
        return ADDRESSES.contains(field) && value.isTextual() && !value.asText().equals("None")
                ? TextNode.valueOf("<ip>")
                : masked(value);
    }
}
