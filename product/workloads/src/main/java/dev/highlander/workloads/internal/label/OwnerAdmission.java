package dev.highlander.workloads.internal.label;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.WorkloadSettings;
import dev.highlander.workloads.internal.inject.LabelInjector;
import dev.highlander.workloads.internal.inject.ManifestException;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.inject.Preflight;
import dev.highlander.workloads.internal.inject.RelatedObjects;
import dev.highlander.workloads.internal.pod.InjectedMarks;
import dev.highlander.workloads.internal.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a labelled object before it is stored, and so before its running pod stops. It stores what {@link PodAdmission} will need. */
record OwnerAdmission(KubernetesApi api, WorkloadSettings settings, Resolver resolver) {
    private static final Logger log = LoggerFactory.getLogger(OwnerAdmission.class);
    private static final String INSTALLATIONS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?labelSelector="
            + InjectedMarks.GUARD;

    /**
     * Returns the warnings for the user.
     *
     * @param before empty for a new object
     * @throws ManifestException if it cannot be guarded
     */
    List<String> admit(ManifestObject owner, Optional<ManifestObject> before, boolean dryRun) throws IOException {
        OwnerRules.checkLabel(owner);
        if (owner.isGuarded()) {
            OwnerRules.checkExistingGuard(owner, owner.podSpec());
            return List.of();
        }
        if (!settings.everyNamespace() && !settings.namespace().equals(owner.namespace())) {
            requireOtherInstallation(owner);
            return List.of();
        }
        OwnerRules.checkShape(owner);
        before.ifPresent(old -> OwnerRules.checkMove(old, owner));
        LabelInjector injector = new LabelInjector(owner);
        injector.checkOptions(settings.identity().tenant());
        Owners owners = new Owners(api);
        List<ManifestObject> siblings = owners.siblings(owner);
        OwnerRules.checkSiblings(owner, siblings);

        List<String> warnings = new ArrayList<>(injector.ignoredOptions());
        LabelRecords records = new LabelRecords(api);
        Resolution resolution = resolver.resolve(owner, records.read(owner), warnings::add);
        Pod pod = PodTrial.podOf(owner);
        warnings.addAll(resolution.guard(pod, injector, siblings));
        boolean replacesPods = before.isPresent() && owner.replicas() > 0
                && !Resolution.hashOf(before.get()).equals(resolution.template());
        Optional<Pod> running = replacesPods ? owners.runningPod(owner) : Optional.empty();
        if (running.isPresent()) {
            new PodTrial(api).check(owner, pod, running.get());
        }
        RelatedObjects related = new RelatedObjects(api);
        warnings.addAll(
                Preflight.warnings(owner, pod.getSpec(), related.of(owner), VolumeClassifier.of(settings.guard())));
        related.errors()
                .forEach(error -> log.info("the warnings may be incomplete object=\"{}\" error=\"{}\"", owner, error));
        if (!dryRun) {
            OwnerReference _ = records.add(owner, resolution);
        }
        return warnings;
    }

    /** Each group of controllers has a webhook for the pods of its namespace, or of all. */
    private void requireOtherInstallation(ManifestObject owner) throws IOException {
        for (JsonNode installation : ManifestObject.JSON.readTree(api.send("GET", INSTALLATIONS, "").succeeded())
                .path("items")) {
            JsonNode served = installation.at("/webhooks/0/namespaceSelector/matchLabels")
                    .path("kubernetes.io/metadata.name");
            if (served.isMissingNode() || served.asText().equals(owner.namespace())) {
                return;
            }
        }
        throw owner.error("no Highlander controller serves the namespace " + owner.namespace()
                + "; install the chart with allNamespaces=true, or remove the label " + InjectedMarks.GUARD);
    }
}
