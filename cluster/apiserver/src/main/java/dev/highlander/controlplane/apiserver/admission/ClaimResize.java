package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.Tree;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import dev.highlander.controlplane.apiserver.status.ApiStatus;

/** Kubernetes' {@code PersistentVolumeClaimResize} admission plugin: a claim can grow only if its storage class allows it. */
public final class ClaimResize implements AdmissionStep {
    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode claim = request.object();
        ObjectNode old = request.old();
        if (claim == null || old == null || !request.isAbout("", "persistentvolumeclaims")
                || size(claim).compareTo(size(old)) <= 0) {
            return;
        }
        ObjectNode storageClass = cluster.get("storageclasses.storage.k8s.io", "",
                old.at("/spec/storageClassName").asText());
        if (!Tree.flag(storageClass, "allowVolumeExpansion")) {
            throw ApiStatus.forbidden("", "persistentvolumeclaims", request.name(),
                    "only dynamically provisioned pvc can be "
                            + "resized and the storageclass that provisions the pvc must support resize");
        }
    }

    private static Quantity size(ObjectNode claim) {
        return Quantity.parse(claim.at("/spec/resources/requests/storage").asText("0"));
    }
}
