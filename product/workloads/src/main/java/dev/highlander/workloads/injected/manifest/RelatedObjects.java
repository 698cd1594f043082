package dev.highlander.workloads.injected.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads from a cluster what a manifest would show around a workload, for {@link Preflight}. It remembers every response, so use one instance for one
 * command or request. Not thread-safe.
 */
public final class RelatedObjects {
    /** The ordinals of a StatefulSet usually have the same kind of storage, so only the first one's claims are read. */
    private static final String FIRST_ORDINAL = "/spec/ordinals/start";
    private static final String OBJECT_NAME = "[a-z0-9][-a-z0-9.]*";
    /** Of claims, and of ConfigMaps. The caller of a webhook chooses how many a workload names. */
    private static final int MAX_READS = 32;

    private final KubernetesApi api;
    private final Map<String, List<ManifestObject>> responses = new HashMap<>();
    private final Map<String, String> errors = new TreeMap<>();

    public RelatedObjects(KubernetesApi api) {
        this.api = api;
    }

    /** The network policies, claims, volumes and start scripts that concern a workload. What cannot be read is left out, and named by {@link #errors}. */
    public List<ManifestObject> of(ManifestObject workload) {
        String scope = "/namespaces/" + workload.namespace();
        List<ManifestObject> related = new ArrayList<>(networkOf(workload.namespace()));
        for (String name : claimNames(workload)) {
            for (ManifestObject claim : readIfPossible("/api/v1" + scope, "persistentvolumeclaims", name)) {
                related.add(claim);
                if (!claim.text("/spec/volumeName").isEmpty()) {
                    related.addAll(readIfPossible("/api/v1", "persistentvolumes", claim.text("/spec/volumeName")));
                }
            }
        }
        PodSpec pod = workload.podSpec();
        PodContainers.all(pod).flatMap(container -> ConfigMapFile.namedBy(container, pod).stream())
                .map(ConfigMapFile::configMap).filter(name -> name.matches(OBJECT_NAME)).distinct().limit(MAX_READS)
                .forEach(name -> related.addAll(readIfPossible("/api/v1" + scope, "configmaps", name)));
        return related;
    }

    /** The part of those that {@link EgressCheck} needs. */
    public List<ManifestObject> networkOf(String namespace) {
        String scope = "/namespaces/" + namespace;
        List<ManifestObject> related = new ArrayList<>(
                readIfPossible("/apis/networking.k8s.io/v1" + scope, "networkpolicies", ""));
        if (!related.isEmpty()) {
            related.addAll(
                    readIfPossible("/apis/discovery.k8s.io/v1/namespaces/default", "endpointslices", "kubernetes"));
            List<ManifestObject> cilium = readIfPossible("/apis", "cilium.io", "");
            related.addAll(cilium);
            if (!cilium.isEmpty()) {
                related.addAll(readIfPossible("/apis/cilium.io/v2" + scope, "ciliumnetworkpolicies", ""));
            }
        }
        return related;
    }

    /** A message for each resource that could not be read. */
    public List<String> errors() {
        return List.copyOf(errors.values());
    }

    /** The object at a path, or the items of a list that pass a filter. Empty if the path does not exist. */
    public List<ManifestObject> read(String path, Predicate<ManifestObject> filter) throws IOException {
        List<ManifestObject> objects = new ArrayList<>();
        String next = "";
        do {
            KubernetesApi.Response response = api.send("GET", path + "?limit=500&continue=" + encode(next), "");
            if (response.status() == 404) {
                return List.of();
            }
            ObjectNode page = ManifestObject.JSON.readValue(response.succeeded(), ObjectNode.class);
            String kind = page.path("kind").asText();
            if (!kind.endsWith("List")) {
                return List.of(new ManifestObject(page));
            }
            for (JsonNode item : page.path("items")) {
                ManifestObject object = new ManifestObject(
                        ((ObjectNode) item).put("apiVersion", page.path("apiVersion").asText())
                                .put("kind", kind.replaceFirst("List$", "")));
                if (filter.test(object)) {
                    objects.add(object);
                }
            }
            next = page.at("/metadata/continue").asText("");
        } while (!next.isEmpty());
        return Collections.unmodifiableList(objects);
    }

    /** The claims of a workload's first pod. */
    private static List<String> claimNames(ManifestObject workload) {
        return Stream.concat(
                workload.tree().at(workload.template() + "/spec/volumes").findValuesAsText("claimName").stream(),
                workload.tree().at("/spec/volumeClaimTemplates").valueStream()
                        .map(template -> claimName(workload, template)))
                .filter(name -> name.matches(OBJECT_NAME)).limit(MAX_READS).toList();
    }

    static String claimName(ManifestObject statefulSet, JsonNode template) {
        return template.at("/metadata/name").asText() + "-" + statefulSet.name() + "-"
                + statefulSet.tree().at(FIRST_ORDINAL).asInt(0);
    }

    private List<ManifestObject> readIfPossible(String prefix, String resource, String name) {
        return responses.computeIfAbsent(prefix + "/" + resource + (name.isEmpty() ? "" : "/" + encode(name)), path -> {
            try {
                return read(path, _ -> true);
            } catch (IOException e) {
                errors.putIfAbsent(resource, "cannot read " + resource + ": " + e.getMessage());
                return List.of();
            }
        });
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
