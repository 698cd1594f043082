package dev.highlander.workloads.clusters;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * A cluster.
 *
 * @param name as its controllers are told, for people
 * @param uid what tells it from others, whatever they are called
 */
public record ClusterId(String name, UUID uid) {
    private static final String SYSTEM = "kube-system";

    /**
     * The cluster that a client reaches: known by the uid of its namespace {@code kube-system}, as is the custom; by its name alone if that may
     * not be read.
     */
    public static ClusterId of(KubernetesClient client, String name) {
        try {
            Namespace system = client.namespaces().withName(SYSTEM).get();
            if (system != null && system.getMetadata().getUid() != null) {
                return new ClusterId(name, UUID.fromString(system.getMetadata().getUid()));
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
        }
        return new ClusterId(name, UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    }
}
