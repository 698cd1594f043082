package dev.highlander.workloads.internal.label;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.inject.LabelInjector;
import dev.highlander.workloads.internal.inject.ManifestException;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;

/** Guards a labelled pod as it is created. This is on the path of a failover, so it asks no registry, writes nothing and needs no leader. */
record PodAdmission(Owners owners, LabelRecords records) {
    private static final List<String> CHANGED_FIELDS = List.of("/metadata/labels", "/metadata/annotations",
            "/spec/initContainers", "/spec/containers", "/spec/volumes", "/spec/affinity");

    /**
     * The JSON patch for a pod. It is empty for one that is guarded already, such as a pod from a backup.
     *
     * @throws ManifestException if the pod cannot be guarded
     */
    ArrayNode patch(ManifestObject request) throws IOException {
        Pod pod = ManifestObject.JSON.convertValue(request.tree(), Pod.class);
        ArrayNode patch = ManifestObject.JSON.createArrayNode();
        if (GuardedPod.isGuarded(pod.getSpec())) {
            OwnerRules.checkExistingGuard(request, pod.getSpec());
            return patch;
        }
        ManifestObject owner = owners.of(request).filter(ManifestObject::hasGuardLabel)
                .orElseThrow(() -> request.error("the label " + InjectedMarks.GUARD
                        + " guards only the pods of a Deployment or StatefulSet that has it in spec.template; set it there"));
        LabelInjector injector = new LabelInjector(owner);
        Resolutions stored = records.read(owner);
        // A template's own entry is missing if it is older than the install, or if an upgrade of Kubernetes has added a default to it.
        Resolution resolution = stored.of(Resolution.hashOf(owner))
                .or(() -> stored.covering(injector.commandless().stream().map(Container::getImage).toList()))
                .orElseThrow(() -> owner
                        .error("its entry points have not been read yet; if this lasts, its events say why"));
        resolution.guard(pod, injector,
                owners.siblings(owner).stream().filter(other -> !Owners.haveSameLabels(owner, other)).toList());

        JsonNode guarded = ManifestObject.JSON.valueToTree(pod);
        CHANGED_FIELDS
                .forEach(path -> patch.addObject().put("op", "add").put("path", path).set("value", guarded.at(path)));
        return patch;
    }
}
