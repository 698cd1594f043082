package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the stored objects behind a pod. No cache would do, because a pod is created within milliseconds of its ReplicaSet or ControllerRevision. */
record Owners(KubernetesApi api) {
    static final String TEMPLATE_HASH = "pod-template-hash";
    /** A caller chooses the selector, so a list must not grow with the namespace. */
    private static final int MAX_LISTED = 200;

    /**
     * A pod's Deployment or StatefulSet.
     *
     * @param revision the same with the template from which that pod is made; in a rollout that need not be the newest
     */
    record Owner(ManifestObject stored, ManifestObject revision) {
        Owner(ManifestObject stored, JsonNode template) {
            this(stored, withTemplate(new ManifestObject(stored.tree().deepCopy()), template));
        }
    }

    Optional<Owner> of(ManifestObject pod) throws IOException {
        String namespace = pod.namespace();
        Optional<ManifestObject> set = get(namespace, "statefulsets", controller(pod, ManifestObject.STATEFUL_SET));
        if (set.isPresent()) {
            String revision = pod.texts("/metadata/labels").getOrDefault("controller-revision-hash", "");
            return get(namespace, "controllerrevisions", revision)
                    .map(found -> new Owner(set.get(), found.tree().at("/data/spec/template")));
        }
        Optional<ManifestObject> replicas = get(namespace, "replicasets", controller(pod, "ReplicaSet"));
        if (replicas.isEmpty()) {
            return Optional.empty();
        }
        return get(namespace, "deployments", controller(replicas.get(), ManifestObject.DEPLOYMENT))
                .map(deployment -> new Owner(deployment, replicas.get().tree().at("/spec/template")));
    }

    /** What is stored under the name of an owner. The old object in a review could be forged. */
    Optional<ManifestObject> stored(ManifestObject owner) throws IOException {
        return get(owner.namespace(), owner.is(ManifestObject.DEPLOYMENT) ? "deployments" : "statefulsets",
                owner.name());
    }

    /** The other Deployments whose pods a Deployment's selector matches too, one for each of their ReplicaSets. */
    List<ManifestObject> siblings(ManifestObject owner) throws IOException {
        if (!owner.is(ManifestObject.DEPLOYMENT) || owner.texts("/spec/selector/matchLabels").isEmpty()) {
            return List.of();
        }
        List<ManifestObject> siblings = new ArrayList<>();
        for (JsonNode item : selected(path(owner.namespace(), "replicasets"), owner)) {
            ManifestObject set = new ManifestObject((ObjectNode) item);
            String deployment = controller(set, ManifestObject.DEPLOYMENT);
            // A ReplicaSet without an owner is about to be adopted, and standbys that `inject` has left are guarded.
            if (!deployment.isEmpty() && !deployment.equals(owner.name())
                    && !set.podLabels().containsKey(StandbyObject.LABEL)) {
                set.tree().put("apiVersion", "apps/v1").put("kind", ManifestObject.DEPLOYMENT).withObject("/metadata")
                        .put("name", deployment);
                set.tree().withObject("/spec/selector/matchLabels").remove(TEMPLATE_HASH);
                siblings.add(withTemplate(set, item.at("/spec/template")));
            }
        }
        return Collections.unmodifiableList(siblings);
    }

    /** Whether no label of the user's tells the pods of two objects apart. */
    static boolean haveSameLabels(ManifestObject one, ManifestObject other) {
        return usersLabels(one).equals(usersLabels(other));
    }

    /** One of an owner's pods that count against a quota. */
    Optional<Pod> livePod(ManifestObject owner) throws IOException {
        return selected("/api/v1/namespaces/" + owner.namespace() + "/pods", owner).valueStream()
                .filter(pod -> List.of("Pending", "Running").contains(pod.at("/status/phase").asText())
                        && pod.at("/metadata/ownerReferences/0/name").asText()
                                .equals(owner.is(ManifestObject.DEPLOYMENT)
                                        ? owner.name() + "-" + pod.at("/metadata/labels").path(TEMPLATE_HASH).asText()
                                        : owner.name()))
                .findFirst().map(pod -> ManifestObject.JSON.convertValue(pod, Pod.class));
    }

    /** Whether a text from a request can be part of a path. */
    static boolean isName(String text) {
        return text.matches("[a-z0-9][-a-z0-9.]{0,252}");
    }

    private static Map<String, String> usersLabels(ManifestObject object) {
        Map<String, String> labels = object.podLabels();
        labels.keySet().removeIf(key -> key.startsWith("highlander.plexobject.io/"));
        return labels;
    }

    private JsonNode selected(String collection, ManifestObject owner) throws IOException {
        String selector = owner.texts("/spec/selector/matchLabels").entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue()).collect(Collectors.joining(","));
        return ManifestObject.JSON.readTree(api
                .send("GET",
                        collection + "?limit=" + MAX_LISTED + "&labelSelector="
                                + URLEncoder.encode(selector, StandardCharsets.UTF_8),
                        "")
                .succeeded()).path("items");
    }

    private Optional<ManifestObject> get(String namespace, String resource, String name) throws IOException {
        if (!isName(name)) {
            return Optional.empty();
        }
        KubernetesApi.Response response = api.send("GET", path(namespace, resource) + "/" + name, "");
        return response.status() == 404
                ? Optional.empty()
                : Optional
                        .of(new ManifestObject(ManifestObject.JSON.readValue(response.succeeded(), ObjectNode.class)));
    }

    /** The name of an object's controller; empty if that is of another kind. */
    private static String controller(ManifestObject object, String kind) {
        for (JsonNode reference : object.tree().at("/metadata/ownerReferences")) {
            if (reference.path("controller").asBoolean() && reference.path("kind").asText().equals(kind)
                    && reference.path("apiVersion").asText().equals("apps/v1")) {
                return reference.path("name").asText();
            }
        }
        return "";
    }

    private static ManifestObject withTemplate(ManifestObject owner, JsonNode template) {
        owner.tree().withObject("/spec").set("template", template);
        owner.tree().withObject("/spec/template/metadata/labels").remove(TEMPLATE_HASH);
        // Helm often sets an annotation in both places. An older template keeps the value that it had.
        owner.tree().withObject("/metadata/annotations")
                .remove(owner.texts("/spec/template/metadata/annotations").keySet());
        return owner;
    }

    private static String path(String namespace, String resource) {
        return "/apis/apps/v1/namespaces/" + namespace + "/"
                + resource;
    }
}
