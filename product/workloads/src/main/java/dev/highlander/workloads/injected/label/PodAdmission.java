package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Guards a labelled pod as it is created. This is on the path of a failover, so it asks no registry and needs no leader. */
record PodAdmission(KubernetesApi api, WorkloadSettings settings) {
    private static final List<String> CHANGED_FIELDS = List.of("/metadata/labels", "/metadata/annotations",
            "/spec/initContainers", "/spec/containers", "/spec/volumes", "/spec/affinity");

    /**
     * The JSON patch for a pod. It is empty for one that is guarded already, such as a pod from a backup.
     *
     * @throws ManifestException if the pod cannot be guarded
     */
    ArrayNode patch(ManifestObject request, boolean dryRun) throws IOException {
        Pod pod = ManifestObject.JSON.convertValue(request.tree(), Pod.class);
        ArrayNode patch = ManifestObject.JSON.createArrayNode();
        if (GuardedPod.isGuarded(pod.getSpec())) {
            OwnerRules.checkExistingGuard(request, pod.getSpec());
            return patch;
        }
        Owners owners = new Owners(api);
        Owners.Owner found = owners.of(request).filter(each -> each.revision().hasGuardLabel())
                .orElseThrow(() -> request.error("the label " + InjectedMarks.GUARD
                        + " guards only the pods of a Deployment or StatefulSet that has it in spec.template; set it there"));
        ManifestObject owner = found.revision();
        Set<String> needed = new LabelInjector(owner).imagesToRead();
        Resolutions known = needed.isEmpty() ? Resolutions.NONE : new LabelRecords(api, found.stored()).read();
        Map<String, ImageConfig> images = storedImages(found, known, needed, dryRun);
        if (!images.keySet().containsAll(needed)) {
            throw owner.error("its entry points have not been read yet; if this lasts, its events say why");
        }
        new LabelInjector(owner, known.keepsTags()).guard(pod, settings.guardImage(), settings.guard().architectures(),
                images,
                owners.siblings(owner).stream().filter(other -> !Owners.haveSameLabels(owner, other)).toList());

        JsonNode guarded = ManifestObject.JSON.valueToTree(pod);
        CHANGED_FIELDS
                .forEach(path -> patch.addObject().put("op", "add").put("path", path).set("value", guarded.at(path)));
        return patch;
    }

    /**
     * The stored images; none while the leader has yet to read them for a new template. The first pod of such a template may come before the leader. It then
     * confirms the hint, which could otherwise be displaced after this pod has run its digest.
     */
    private Map<String, ImageConfig> storedImages(Owners.Owner owner, Resolutions known, Set<String> needed,
            boolean dryRun) throws IOException {
        LabelRecords records = new LabelRecords(api, owner.stored());
        Resolutions.Version version = Resolutions.Version.of(owner.stored());
        String template = Resolution.hashOf(owner.revision());
        if (!template.equals(version.template())) {
            return known.pins(template);
        }
        Optional<Map<String, ImageConfig>> hint = known.hintFor(version, needed);
        if (hint.isPresent()) {
            if (dryRun || records.update(known, stored -> stored.applied(version, hint.get(), settings))) {
                return hint.get();
            }
            known = records.read();
        }
        return known.covers(version) ? known.pins(template) : Map.of();
    }
}
