package dev.highlander.app.controller.config;

import dev.highlander.resources.Workload;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Creates the namespaces that config files name, including the controller's {@code own}. It deletes none. */
public record ConfigNamespaces(KubernetesClient client, String own) {
    /** The label of what {@code up} stores for its config files: these namespaces, and the saved workloads. */
    public static final String LABEL = "highlander.plexobject.io/from-config";

    public void create(List<Workload> workloads) {
        Set<String> names = new TreeSet<>(Set.of(own));
        workloads.forEach(workload -> names.add(workload.key().namespace()));
        names.remove("default");
        for (String name : names) {
            try {
                if (client.namespaces().withName(name).get() == null) {
                    client.resource(new NamespaceBuilder().withNewMetadata().withName(name).addToLabels(LABEL, "true")
                            .endMetadata().build()).create();
                }
            } catch (KubernetesClientException e) {
                // In a conflict, another controller has just created it.
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                    throw e;
                }
            }
        }
    }
}
