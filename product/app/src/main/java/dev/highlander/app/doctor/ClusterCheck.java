package dev.highlander.app.doctor;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;

/** Checks that the API server responds, and has the controller's namespace. */
record ClusterCheck(KubernetesClient client, String namespace) implements Check {
    @Override
    public List<Finding> run() {
        Finding reached = Finding
                .ok(client.getMasterUrl() + " answers, " + client.getKubernetesVersion().getGitVersion());
        try {
            return client.namespaces().withName(namespace).get() != null
                    ? List.of(reached)
                    : List.of(reached, Finding.fail("namespace " + namespace + " does not exist",
                            "kubectl create namespace " + namespace));
        } catch (KubernetesClientException e) {
            if (e.getCode() == 403) {
                return List.of(reached); // a controller need not read namespaces
            }
            throw e;
        }
    }
}
