package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The JSON patch (RFC 6902) that makes the changes of {@code inject} to one object. It takes images, labels, annotations and the amounts of requests and
 * limits from the object to which it is applied, and fails if the rest of a workload's spec differs:
 * whatever was added there has not been guarded, nor checked.
 */
final class ObjectPatch {
    /** Where the chart's spec is kept meanwhile. Kustomize's error names the path. */
    private static final String CHART = "/spec that highlander inject has seen";
    private static final String SPEC = "/spec";
    private static final List<String> AMOUNTS = Stream.of("cpu", "memory", "ephemeral-storage")
            .flatMap(name -> Stream.of("/resources/requests/" + name, "/resources/limits/" + name)).toList();

    private final ManifestObject before;
    private final ManifestObject after;
    private final ArrayNode operations = ManifestObject.JSON.createArrayNode();

    private ObjectPatch(ManifestObject before, ManifestObject after) {
        this.before = before;
        this.after = after;
    }

    /**
     * For a workload or a Service.
     *
     * @param hasStandbyObject whether a copy of its pod is applied apart from the chart; then requests and limits must not change either
     */
    static ArrayNode of(ManifestObject before, ManifestObject after, boolean hasStandbyObject) {
        ObjectPatch patch = new ObjectPatch(before, after);
        if (!before.namespace().isEmpty()) {
            patch.test("/metadata/namespace");
        }
        if (before.isWorkload()) {
            patch.replaceSpec(hasStandbyObject ? Map.of() : patch.amounts());
            patch.extendMetadata("/metadata");
            patch.extendMetadata(before.template() + "/metadata");
        } else {
            patch.test("/spec/selector");
            patch.add("/spec/selector");
        }
        return patch.operations;
    }

    private void replaceSpec(Map<String, String> amounts) {
        ObjectNode expected = before.tree().deepCopy();
        ObjectNode guarded = after.tree().deepCopy();
        List<String> metadata = Stream.of("/spec/jobTemplate/metadata", before.template() + "/metadata")
                .filter(path -> !expected.at(path).isMissingNode()).toList();
        List<ObjectNode> transfers = new ArrayList<>();
        for (String image : images(after)) {
            source(image).ifPresent(from -> {
                remove(guarded, image);
                transfers.add(operation("copy", image).put("from", inChart(from)));
            });
        }
        for (String image : images(before)) {
            remove(expected, image);
            transfers.add(operation("remove", inChart(image)));
        }
        amounts.forEach((from, to) -> {
            remove(expected, from);
            remove(guarded, to);
            transfers.add(operation("move", to).put("from", inChart(from)));
        });
        for (String path : metadata) {
            remove(expected, path);
            transfers.add(operation("move", path).put("from", inChart(path)));
        }
        metadata.forEach(path -> remove(guarded, path));
        operations.add(operation("move", CHART).put("from", SPEC));
        operations.add(operation("add", SPEC).set("value", guarded.at(SPEC)));
        operations.addAll(transfers);
        operations.add(operation("test", CHART).set("value", expected.at(SPEC)));
        operations.add(operation("remove", CHART));
    }

    /**
     * The JSON pointers of the chart's requests and limits, each with its pointer in the guarded object. One that is added later still fails the patch,
     * because a quota may then demand the same of the agent.
     */
    private Map<String, String> amounts() {
        Map<String, String> amounts = new TreeMap<>();
        for (String from : images(before)) {
            for (String to : images(after)) {
                if (containerName(before, from).equals(containerName(after, to))) {
                    AMOUNTS.stream().filter(amount -> !before.text(parent(from) + amount).isEmpty())
                            .forEach(amount -> amounts.put(parent(from) + amount, parent(to) + amount));
                }
            }
        }
        return amounts;
    }

    /** Where the chart has the image of a guarded pod's container: in the one of that name, or else in the one whose image it pulls. */
    private Optional<String> source(String image) {
        List<String> same = images(before).stream().filter(path -> before.text(path).equals(after.text(image)))
                .toList();
        return same.stream().filter(path -> containerName(before, path).equals(containerName(after, image))).findFirst()
                .or(() -> same.stream().findFirst());
    }

    private void extendMetadata(String metadata) {
        if (before.tree().at(metadata).isMissingNode()) {
            return; // it came with the spec
        }
        for (String mapping : List.of(metadata + "/labels", metadata + "/annotations")) {
            // Kustomize keeps annotations of its own on every object that it patches.
            if (before.tree().at(mapping).isObject() || mapping.equals("/metadata/annotations")) {
                extend(mapping);
            } else if (after.tree().at(mapping).isObject()) {
                test(mapping);
                add(mapping);
            }
        }
    }

    private void extend(String mapping) {
        for (String key : after.texts(mapping).keySet()) {
            String path = mapping + "/" + key.replace("~", "~0").replace("/", "~1");
            if (!before.tree().at(path).equals(after.tree().at(path))) {
                add(path);
            } else if (key.startsWith(Annotations.PREFIX)) {
                test(path);
            }
        }
    }

    /** For Kustomize, a missing field equals null. */
    private void test(String path) {
        JsonNode value = before.tree().at(path);
        operations.add(operation("test", path).set("value", value.isMissingNode() ? operations.nullNode() : value));
    }

    private void add(String path) {
        operations.add(operation("add", path).set("value", after.tree().at(path)));
    }

    private static ObjectNode operation(String name, String path) {
        return ManifestObject.JSON.createObjectNode().put("op", name).put("path", path);
    }

    /** The JSON pointers of a workload's images. */
    private static List<String> images(ManifestObject object) {
        return Stream.of("/spec/initContainers", "/spec/containers").map(object.template()::concat)
                .flatMap(list -> IntStream.range(0, object.tree().at(list).size())
                        .mapToObj(index -> list + "/" + index + "/image"))
                .filter(path -> object.tree().at(path).isTextual()).toList();
    }

    private static String containerName(ManifestObject object, String image) {
        return object.text(parent(image) + "/name");
    }

    private static String inChart(String path) {
        return CHART + path.substring(SPEC.length());
    }

    private static void remove(ObjectNode tree, String path) {
        ((ObjectNode) tree.at(parent(path))).remove(path.substring(path.lastIndexOf('/') + 1));
    }

    private static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }
}
