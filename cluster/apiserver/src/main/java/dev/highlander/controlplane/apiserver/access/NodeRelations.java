package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the objects that a node needs for its pods, like the graph of Kubernetes' Node authorizer. */
record NodeRelations(ClusterReader cluster) {
    /** The fields of a PersistentVolume's source that name a Secret for the node, and not for a controller. */
    private static final List<String> VOLUME_SECRETS = List.of("secretRef", "nodePublishSecretRef",
            "nodeStageSecretRef", "nodeExpandSecretRef");

    boolean isRelated(String node, Attributes asked) {
        String namespace = asked.namespace();
        String name = asked.name();
        return !name.isEmpty() && switch (asked.resource()) {
            case "pods" -> isOn(node, cluster.get("pods", namespace, name));
            case "volumeattachments" -> isOn(node, cluster.get("volumeattachments.storage.k8s.io", "", name));
            case "serviceaccounts" ->
                anyPod(node, namespace, pod -> pod.at("/spec/serviceAccountName").asText().equals(name));
            case "secrets" -> isReferenced(node, namespace, "secrets/" + name) || isVolumeSecret(node, namespace, name);
            default -> isReferenced(node, namespace, asked.resource() + "/" + name);
        };
    }

    private boolean isVolumeSecret(String node, String namespace, String name) {
        for (ObjectNode volume : cluster.list("persistentvolumes", "")) {
            JsonNode claim = volume.at("/spec/claimRef");
            String claimNamespace = claim.path("namespace").asText();
            boolean named = volume.path("spec").valueStream()
                    .flatMap(source -> VOLUME_SECRETS.stream().map(source::path))
                    .anyMatch(secret -> secret.path("name").asText().equals(name)
                            && secret.path("namespace").asText(claimNamespace).equals(namespace));
            if (named && isReferenced(node, claimNamespace, "persistentvolumeclaims/" + claim.path("name").asText())) {
                return true;
            }
        }
        return false;
    }

    private boolean isReferenced(String node, String namespace, String reference) {
        return anyPod(node, namespace, pod -> References.of(pod).contains(reference));
    }

    /** Mirror pods do not count, because the node writes them itself. */
    boolean anyPod(String node, String namespace, Predicate<ObjectNode> condition) {
        return !namespace.isEmpty() && cluster.list("pods", namespace).stream().anyMatch(pod -> isOn(node, pod)
                && !pod.at("/metadata/annotations").has("kubernetes.io/config.mirror") && condition.test(pod));
    }

    private static boolean isOn(String node, @Nullable JsonNode object) {
        return object != null && object.path("spec").path("nodeName").asText().equals(node);
    }
}
