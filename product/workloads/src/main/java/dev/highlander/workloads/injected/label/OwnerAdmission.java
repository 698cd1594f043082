package dev.highlander.workloads.injected.label;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.guard.pod.AgentResources;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import dev.highlander.workloads.injected.manifest.Preflight;
import dev.highlander.workloads.injected.manifest.RelatedObjects;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a labelled object before it is stored, and so before its running pod stops. It leaves a hint for {@link PodAdmission}. */
record OwnerAdmission(KubernetesApi api, WorkloadSettings settings, Resolver resolver, List<String> pullSecrets) {
    private static final Logger log = LoggerFactory.getLogger(OwnerAdmission.class);
    private static final String INSTALLATIONS = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?labelSelector="
            + InjectedMarks.GUARD;

    /**
     * Returns the warnings for the user.
     *
     * @param mayRead whether the caller may cause so many registry reads
     * @throws ManifestException if it cannot be guarded
     */
    List<String> admit(ManifestObject owner, boolean dryRun, IntPredicate mayRead) throws IOException {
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
        OwnerRules.checkPlatform(owner, owner.podSpec(), settings.guard().architectures());
        Owners owners = new Owners(api);
        Optional<ManifestObject> before = owners.stored(owner);
        before.ifPresent(old -> OwnerRules.checkMove(old, owner));
        LabelRecords records = new LabelRecords(api, owner);
        Resolutions known = records.read();
        LabelInjector injector = new LabelInjector(owner, known.keepsTags());
        injector.checkOptions(settings.identity().tenant());
        List<ManifestObject> siblings = owners.siblings(owner);
        OwnerRules.checkSiblings(owner, siblings);

        List<String> warnings = new ArrayList<>(injector.ignoredOptions());
        String template = Resolution.hashOf(owner);
        boolean changed = before.filter(old -> Resolution.hashOf(old).equals(template)).isEmpty();
        Map<String, ImageConfig> images = known.pins(template);
        images.keySet().retainAll(injector.imagesToRead());
        boolean read = readImages(owner, injector, images, changed, mayRead, warnings);

        Pod pod = PodTrial.podOf(owner);
        warnings.addAll(injector.guard(pod, settings.guardImage(), settings.guard().architectures(), images, siblings));
        AgentResources.sharedLimitWarning(pod.getSpec()).ifPresent(warnings::add);
        if (changed && owner.replicas() > 0) {
            PodTrial trial = new PodTrial(api, owner,
                    before.isPresent() ? owners.livePod(before.get()) : Optional.empty());
            warnings.addAll(trial.check(pod, settings, pullSecrets));
            // A full quota rejects even an account that exists.
            if (known.entries().isEmpty() && before.filter(ManifestObject::hasGuardLabel).isEmpty()) {
                trial.checkRights(settings, before.filter(ManifestObject::isGuarded).isPresent());
            }
        }
        if (changed && read && !dryRun && before.isPresent()) {
            Resolutions.Version old = Resolutions.Version.of(before.get());
            leaveHint(records, known, new Resolutions.Hint(old.uid(), old.generation(), template, images));
        }
        RelatedObjects related = new RelatedObjects(api);
        warnings.addAll(
                Preflight.warnings(owner, pod.getSpec(), related.of(owner), VolumeClassifier.of(settings.guard())));
        related.errors()
                .forEach(error -> log.info("the warnings may be incomplete object=\"{}\" error=\"{}\"", owner, error));
        return Collections.unmodifiableList(warnings);
    }

    /** Adds the missing images to the known ones, and reads all again for a changed template. False if the caller may not. */
    private boolean readImages(ManifestObject owner, LabelInjector injector, Map<String, ImageConfig> images,
            boolean changed,
            IntPredicate mayRead, List<String> warnings)
            throws IOException {
        Set<String> names = injector.imagesToRead();
        names.removeIf(image -> images.containsKey(image) && (!changed || image.contains("@")));
        // A hint without a read counts too, or its writes could crowd out those of the leader.
        int cost = Math.max(names.size(), changed ? images.size() : 0);
        if (cost > 0 && !mayRead.test(cost)) {
            if (images.keySet().containsAll(names)) {
                return false; // The leader reads them.
            }
            throw new IOException("too many images were read for this namespace or caller; try again in a minute");
        }
        // Rejected credentials would keep a pinned image at its digest for good.
        images.putAll(resolver.read(owner, names, (image, failure) -> Optional.ofNullable(images.get(image))
                .filter(_ -> !(injector.pins(image) && failure instanceof ImageConfig.UnauthorizedException)),
                warnings::add));
        return true;
    }

    private static void leaveHint(LabelRecords records, Resolutions known, Resolutions.Hint hint) {
        try {
            if (!hint.images().isEmpty() && !known.with(hint).equals(known)) {
                boolean _ = records.update(known, stored -> stored.with(hint));
            }
        } catch (IOException e) {
            log.info("cannot store a hint, so the next pod waits for the leader record=\"{}\" error=\"{}\"",
                    records.objectName(), e.getMessage());
        }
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
