package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What {@code inject} has done to a manifest, as Kustomize patches and added objects, for tools that cannot run a post-renderer.
 *
 * <p>The patches outlive the version of the chart for which they were made. Each {@link ObjectPatch} fails for an object that has changed. But Kustomize
 * skips a patch whose target is missing, so a last patch for each kind matches the objects that were not there, renamed ones included, and always fails.
 */
public final class KustomizePatches {
    private static final String SERVICE = "Service";
    /** Kustomize's error names the path. */
    private static final String UNKNOWN = "/this object is new in the chart; run highlander inject again";

    private final List<ManifestObject> before;
    private final List<ManifestObject> after;
    private final List<ManifestObject> added;

    /** The first two lists have the same objects in the same order. */
    KustomizePatches(List<ManifestObject> before, List<ManifestObject> after, List<ManifestObject> added) {
        this.before = before;
        this.after = after;
        this.added = added;
    }

    /** The field {@code patches} of a kustomization, or of a HelmRelease's {@code postRenderers[].kustomize}. */
    public String patches() {
        ObjectNode document = ManifestObject.JSON.createObjectNode();
        ArrayNode patches = document.putArray("patches");
        for (int i = 0; i < before.size(); i++) {
            ManifestObject object = before.get(i);
            if (!object.tree().equals(after.get(i).tree())) {
                requireUnique(object);
                boolean hasStandbyObject = added.stream().anyMatch(other -> Standbys.belongsTo(other, object));
                add(patches, object.kind(), ObjectPatch.of(object, after.get(i), hasStandbyObject)).put("name",
                        literal(object.name()));
            }
        }
        List<String> kinds = new ArrayList<>(
                List.of(ManifestObject.DEPLOYMENT, ManifestObject.STATEFUL_SET, ManifestObject.CRON_JOB));
        if (hasStandbys()) {
            // A new Service would send requests to them.
            kinds.add(SERVICE);
        }
        kinds.forEach(kind -> refuseUnknown(patches, kind));
        return KubectlYaml.write(document);
    }

    /** The manifest of the added objects. */
    public String objects() {
        return added.stream().map(object -> "---\n" + KubectlYaml.write(object.tree())).collect(Collectors.joining());
    }

    /** A target names no namespace, so that a chart that was rendered for another one fails instead of being skipped. */
    private void requireUnique(ManifestObject object) {
        if (before.stream().filter(other -> other.is(object.kind()) && other.name().equals(object.name()))
                .count() > 1) {
            throw object.error("the manifest has several of that name, which patches cannot tell apart;"
                    + " pass the manifest of each namespace by itself");
        }
    }

    private boolean hasStandbys() {
        return added.stream().anyMatch(Standbys::isStandbyObject)
                || after.stream()
                        .anyMatch(object -> object.isWorkload() && object.isGuarded() && object.replicas() > 1);
    }

    private void refuseUnknown(ArrayNode patches, String kind) {
        ArrayNode failing = ManifestObject.JSON.createArrayNode();
        failing.addObject().put("op", "remove").put("path", UNKNOWN);
        ObjectNode target = add(patches, kind, failing).put("labelSelector", "!" + InjectedMarks.INJECTED);
        Set<String> known = after.stream()
                .filter(object -> object.is(kind) && !(object.isWorkload() && object.isGuarded()))
                .map(ManifestObject::name).collect(Collectors.toSet());
        if (!known.isEmpty()) {
            target.put("name", anyBut(known));
        }
    }

    /** Returns the new patch's target. */
    private static ObjectNode add(ArrayNode patches, String kind, JsonNode operations) {
        return patches.addObject().put("patch", KubectlYaml.write(operations)).putObject("target").put("kind", kind);
    }

    /** A regular expression for every other text. Go's have no negation, so it branches at each character. */
    static String anyBut(Set<String> texts) {
        Set<String> firsts = texts.stream().filter(text -> !text.isEmpty()).map(text -> text.substring(0, 1))
                .collect(Collectors.toCollection(TreeSet::new));
        if (firsts.isEmpty()) {
            return ".+";
        }
        StringBuilder pattern = new StringBuilder(texts.contains("") ? "(" : "(|");
        pattern.append("[^").append(String.join("", firsts).replace("-", "\\-")).append("].*");
        for (String first : firsts) {
            pattern.append('|').append(literal(first)).append(anyBut(texts.stream()
                    .filter(text -> text.startsWith(first)).map(text -> text.substring(1))
                    .collect(Collectors.toSet())));
        }
        return pattern.append(')').toString();
    }

    /** A name as a regular expression. */
    private static String literal(String name) {
        return name.replace(".", "\\.");
    }
}
