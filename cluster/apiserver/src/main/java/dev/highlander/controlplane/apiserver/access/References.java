package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the Secrets, ConfigMaps and PersistentVolumeClaims that a pod references. */
public final class References {
    private References() {}

    /** Returns the pod's references as {@code resource/name}. */
    public static Set<String> of(JsonNode pod) {
        Set<String> found = new HashSet<>();
        JsonNode spec = pod.path("spec");
        for (JsonNode volume : spec.path("volumes")) {
            add(found, "secrets", volume.path("secret").path("secretName"));
            add(found, "configmaps", volume.path("configMap").path("name"));
            add(found, "persistentvolumeclaims", volume.path("persistentVolumeClaim").path("claimName"));
            add(found, "secrets", volume.path("azureFile").path("secretName"));
            add(found, "secrets", volume.path("csi").path("nodePublishSecretRef").path("name"));
            volume.forEach(source -> add(found, "secrets", source.path("secretRef").path("name")));
            if (volume.has("ephemeral")) {
                found.add("persistentvolumeclaims/" + pod.path("metadata").path("name").asText() + "-"
                        + volume.path("name").asText());
            }
            for (JsonNode source : volume.path("projected").path("sources")) {
                add(found, "secrets", source.path("secret").path("name"));
                add(found, "configmaps", source.path("configMap").path("name"));
            }
        }
        for (String kind : List.of("containers", "initContainers", "ephemeralContainers")) {
            for (JsonNode container : spec.path(kind)) {
                for (JsonNode variable : container.path("env")) {
                    add(found, "secrets", variable.path("valueFrom").path("secretKeyRef").path("name"));
                    add(found, "configmaps", variable.path("valueFrom").path("configMapKeyRef").path("name"));
                }
                for (JsonNode source : container.path("envFrom")) {
                    add(found, "secrets", source.path("secretRef").path("name"));
                    add(found, "configmaps", source.path("configMapRef").path("name"));
                }
            }
        }
        spec.path("imagePullSecrets").forEach(secret -> add(found, "secrets", secret.path("name")));
        return found;
    }

    private static void add(Set<String> found, String resource, JsonNode name) {
        if (!name.asText().isEmpty()) {
            found.add(resource + "/" + name.asText());
        }
    }
}
