package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.ObjectAdmission;
import dev.highlander.controlplane.apiserver.kinds.rules.PodAdmission;
import dev.highlander.controlplane.apiserver.kinds.rules.Tree;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;

/**
 * Kubernetes' admission plugins that only add defaults: {@code DefaultTolerationSeconds}, {@code TaintNodesByCondition},
 * {@code StorageObjectInUseProtection}, {@code DefaultStorageClass} and {@code DefaultIngressClass}.
 */
public final class NewObjects implements AdmissionStep {
    /** Among several default classes, the newest wins. Ties go to the first by name. */
    private static final Comparator<ObjectNode> PREFERRED = Comparator
            .<ObjectNode, String>comparing(object -> object.at("/metadata/creationTimestamp").asText()).reversed()
            .thenComparing(object -> object.at("/metadata/name").asText());

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        if (object == null || !request.subresource().isEmpty()) {
            return;
        }
        if (request.isAbout("", "pods")) {
            // On updates too: applying a manifest again replaces the whole list.
            PodAdmission.tolerations(object);
        } else if (request.operation() == Operation.CREATE) {
            created(request.kind().storage().collection(), object, cluster);
        }
    }

    private static void created(String collection, ObjectNode object, ClusterReader cluster) {
        switch (collection) {
            case "nodes" -> ObjectAdmission.node(object);
            case "persistentvolumes" -> ObjectAdmission.persistentVolume(object);
            case "persistentvolumeclaims" -> {
                ObjectAdmission.persistentVolumeClaim(object);
                if (!annotations(object).has("volume.beta.kubernetes.io/storage-class")) {
                    defaultClass(cluster, "storageclasses.storage.k8s.io",
                            "storageclass.kubernetes.io/is-default-class",
                            "storageclass.beta.kubernetes.io/is-default-class")
                            .ifPresent(name -> ObjectAdmission.defaultStorageClass(object, name));
                }
            }
            case "ingresses.networking.k8s.io" -> {
                if (!annotations(object).has("kubernetes.io/ingress.class")) {
                    defaultClass(cluster, "ingressclasses.networking.k8s.io",
                            "ingressclass.kubernetes.io/is-default-class")
                            .ifPresent(name -> Tree.orText(Tree.make(object, "spec"), "ingressClassName", name));
                }
            }
            default -> {
                // nothing is added to other kinds
            }
        }
    }

    private static Optional<String> defaultClass(ClusterReader cluster, String collection, String... marks) {
        return cluster.list(collection, "").stream()
                .filter(object -> Arrays.stream(marks)
                        .anyMatch(mark -> Tree.text(annotations(object), mark).equals("true")))
                .min(PREFERRED).map(object -> object.at("/metadata/name").asText());
    }

    private static ObjectNode annotations(ObjectNode object) {
        return Tree.view(Tree.view(object, "metadata"), "annotations");
    }
}
