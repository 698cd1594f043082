package dev.highlander.app.guard.drill.storage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.cli.UserError;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Rejects a drill that could not finish, or could touch existing data, before anything is created. */
final class Preflight {
    private final KubernetesClient client;
    private final StorageDrill.Options options;

    Preflight(KubernetesClient client, StorageDrill.Options options) {
        this.client = client;
        this.options = options;
    }

    void check() {
        checkRights();
        checkStorageClass();
        checkNodes();
    }

    private void checkRights() {
        String namespace = options.namespace();
        List<String> missing = Stream.of(
                denied(namespace, "", "pods", "create", "get", "delete"),
                denied(namespace, "", "pods/log", "get"),
                denied(namespace, "", "persistentvolumeclaims", "create", "get", "delete"),
                denied(namespace, "", "events", "list"),
                denied(Heartbeat.NAMESPACE, "coordination.k8s.io", "leases", "get"),
                denied("", "", "nodes", "get", "list"),
                denied("", "", "nodes/status", "patch"),
                denied("", "", "persistentvolumes", "get", "list"),
                denied("", "storage.k8s.io", "storageclasses", "list"),
                denied("", "storage.k8s.io", "volumeattachments", "list")).flatMap(List::stream).toList();
        if (!missing.isEmpty()) {
            throw new UserError("the drill moves its volume with your own rights, and you may not: "
                    + String.join(", ", missing) + "; use the --context of an account that may");
        }
    }

    private List<String> denied(String namespace, String group, String resource, String... verbs) {
        String[] path = resource.split("/", -1);
        return Stream.of(verbs).filter(verb -> !client.authorization().v1().selfSubjectAccessReview()
                .create(new SelfSubjectAccessReviewBuilder().withNewSpec().withNewResourceAttributes()
                        .withNamespace(namespace).withGroup(group).withResource(path[0])
                        .withSubresource(path.length > 1 ? path[1] : "").withVerb(verb).endResourceAttributes()
                        .endSpec().build())
                .getStatus().getAllowed())
                .map(verb -> verb + " " + resource + (namespace.isEmpty() ? "" : " in " + namespace)).toList();
    }

    private void checkStorageClass() {
        String name = options.storageClass();
        Map<String, String> provisioners = new TreeMap<>();
        for (JsonNode found : StorageApi.list(client, "storageclasses")) {
            provisioners.put(found.at("/metadata/name").asText(), found.path("provisioner").asText());
        }
        if (!provisioners.containsKey(name)) {
            throw new UserError("--storage-class: found '" + name + "', expected one of " + provisioners.keySet());
        }
        if ("kubernetes.io/no-provisioner".equals(provisioners.get(name))) {
            throw new UserError("--storage-class: " + name + " has no provisioner, and the drill uses no existing"
                    + " volume; name a class that creates volumes");
        }
        for (PersistentVolume volume : client.persistentVolumes().list().getItems()) {
            if (name.equals(volume.getSpec().getStorageClassName()) && volume.getSpec().getClaimRef() == null) {
                throw new UserError("--storage-class: a claim of " + name + " could bind the existing PersistentVolume "
                        + volume.getMetadata().getName() + "; drill a copy of the class under another name");
            }
        }
    }

    private void checkNodes() {
        List<String> ready = client.nodes().list().getItems().stream().filter(Readiness::isNodeReady)
                .map(node -> node.getMetadata().getName()).toList();
        if (ready.size() < 2) {
            throw new UserError("the drill needs two ready nodes, and the cluster has " + ready.size());
        }
        if (options.node().isPresent() && !ready.contains(options.node().get())) {
            throw new UserError("--node: found '" + options.node().get() + "', expected a ready node such as "
                    + ready.getLast());
        }
    }
}
