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

    /** The object under review, and its stored version unless it is new. */
    private record Change(ManifestObject owner, Optional<ManifestObject> stored) {
        String template() {
            return Resolution.hashOf(owner);
        }

        boolean hasNewTemplate() {
            return stored.isEmpty() || !Resolution.hashOf(stored.get()).equals(template());
        }
    }

    /**
     * The configs of a template's images.
     *
     * @param upToDate false if the caller's limit has prevented a read, so that the configs are the pinned ones
     */
    private record Images(Map<String, ImageConfig> configs, boolean upToDate, List<String> warnings) {}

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
        return admitServed(owner, dryRun, mayRead);
    }

    /** Admits an object whose pods this controller will guard. */
    private List<String> admitServed(ManifestObject owner, boolean dryRun, IntPredicate mayRead) throws IOException {
        Owners owners = new Owners(api);
        Change change = new Change(owner, owners.stored(owner));
        change.stored().ifPresent(stored -> OwnerRules.checkMove(stored, owner));
        LabelRecords records = new LabelRecords(api, owner);
        Resolutions resolutions = records.read();
        LabelInjector injector = new LabelInjector(owner, resolutions.keepsTags());
        injector.checkOptions(settings.identity().tenant());
        List<ManifestObject> siblings = owners.siblings(owner);
        OwnerRules.checkSiblings(owner, siblings);

        List<String> warnings = new ArrayList<>(injector.ignoredOptions());
        Images images = readImages(change, injector, resolutions, mayRead);
        warnings.addAll(images.warnings());
        Pod pod = PodTrial.podOf(owner);
        warnings.addAll(injector.guard(pod, settings.guardImage(), settings.guard().architectures(), images.configs(),
                siblings));
        AgentResources.sharedLimitWarning(pod.getSpec()).ifPresent(warnings::add);

        if (change.hasNewTemplate() && owner.replicas() > 0) {
            warnings.addAll(tryPod(change, pod, owners, resolutions));
        }
        if (change.hasNewTemplate() && change.stored().isPresent() && images.upToDate() && !dryRun) {
            Resolutions.Version old = Resolutions.Version.of(change.stored().get());
            leaveHint(records, resolutions,
                    new Resolutions.Hint(old.uid(), old.generation(), change.template(), images.configs()));
        }
        warnings.addAll(preflightWarnings(owner, pod));
        return Collections.unmodifiableList(warnings);
    }

    /** Reads the images that are not pinned yet. For a new template it reads those with a tag again. */
    private Images readImages(Change change, LabelInjector injector, Resolutions resolutions, IntPredicate mayRead)
            throws IOException {
        boolean newTemplate = change.hasNewTemplate();
        Map<String, ImageConfig> pinned = resolutions.pins(change.template());
        pinned.keySet().retainAll(injector.imagesToRead());
        Set<String> toRead = injector.imagesToRead();
        toRead.removeIf(image -> pinned.containsKey(image) && (!newTemplate || image.contains("@")));

        // A hint without a read counts too, or its writes could crowd out those of the leader.
        int cost = Math.max(toRead.size(), newTemplate ? pinned.size() : 0);
        if (cost > 0 && !mayRead.test(cost)) {
            if (!pinned.keySet().containsAll(toRead)) {
                throw new IOException("too many images were read for this namespace or caller; try again in a minute");
            }
            // The leader reads them later.
            return new Images(pinned, /* upToDate= */ false, List.of());
        }
        List<String> warnings = new ArrayList<>();
        // Rejected credentials would keep a pinned image at its digest for good.
        pinned.putAll(resolver.read(change.owner(), toRead, (image, failure) -> Optional.ofNullable(pinned.get(image))
                .filter(_ -> !(injector.pins(image) && failure instanceof ImageConfig.UnauthorizedException)),
                warnings::add));
        return new Images(pinned, /* upToDate= */ true, warnings);
    }

    /** Has the API server check the guarded pod, and at the first admission the agent's rights. Returns the warnings. */
    private List<String> tryPod(Change change, Pod pod, Owners owners, Resolutions resolutions) throws IOException {
        Optional<ManifestObject> stored = change.stored();
        PodTrial trial = new PodTrial(api, change.owner(),
                stored.isPresent() ? owners.livePod(stored.get()) : Optional.empty());
        List<String> warnings = trial.check(pod, settings, pullSecrets);
        // Later admissions skip this check, because a full quota rejects even an account that exists.
        if (resolutions.entries().isEmpty() && stored.filter(ManifestObject::hasGuardLabel).isEmpty()) {
            trial.checkRights(settings, stored.filter(ManifestObject::isGuarded).isPresent());
        }
        return warnings;
    }

    private List<String> preflightWarnings(ManifestObject owner, Pod pod) throws IOException {
        RelatedObjects related = new RelatedObjects(api);
        List<String> warnings = Preflight.warnings(owner, pod.getSpec(), related.of(owner),
                VolumeClassifier.of(settings.guard()));
        related.errors()
                .forEach(error -> log.info("the warnings may be incomplete object=\"{}\" error=\"{}\"", owner, error));
        return warnings;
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
