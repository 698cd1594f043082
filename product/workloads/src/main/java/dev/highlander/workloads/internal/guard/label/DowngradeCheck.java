package dev.highlander.workloads.internal.guard.label;

import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.highlander.guard.internal.pod.StandbyObject;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.internal.guard.inject.ManifestException;
import dev.highlander.workloads.internal.guard.inject.ManifestObject;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import dev.highlander.workloads.internal.guard.provision.NodeImages;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rejects an update of a labelled or injected object that could start an older program under the same image name.
 * Pinning makes that possible in three ways that an unguarded object does not have:
 *
 * <ol>
 * <li>A rollback of an injected manifest brings back the digest that {@code inject} wrote into it. Each admitted change
 *     of a digest therefore adds the old one to the object's {@link FormerImages}.
 * <li>An injected manifest that replaces the label may be older than the label's pins. It must have the same digests.
 * <li>Once a pin is removed, the node runs what it has under the tag: see {@link NodeImages}.
 * </ol>
 *
 * <p>A manifest that is rejected could still add its standbys, so a new Deployment of standbys counts as an update of
 * its primary. While no controller responds, an admission policy rejects new standbys that lack {@link #CHECKED}.
 */
record DowngradeCheck(KubernetesApi api) {
    /** Annotation of an object: the digests that it may return to and leave again, or {@link #ANY}. */
    static final String ALLOW = "highlander.plexobject.io/allow-digest";
    /** Turns the check off. The webhook's match conditions know this value too, so it needs no controller. */
    static final String ANY = "any";
    /** Annotation of a Deployment of standbys that this check has admitted. */
    private static final String CHECKED = "highlander.plexobject.io/image-checked";

    /**
     * Compares an update with the stored object.
     *
     * @return the JSON patch for the annotations that later checks rely on
     * @throws ManifestException if it could be a downgrade
     */
    ArrayNode admit(ManifestObject update) throws IOException {
        Owners owners = new Owners(api);
        Optional<ManifestObject> primaryOfStandbys = owners.primaryOf(update);
        ManifestObject previous = owners.stored(update).or(() -> primaryOfStandbys).orElse(null);
        Map<String, String> annotations = update.texts("/metadata/annotations");
        if (previous != null) {
            check(update, previous, primaryOfStandbys.orElse(previous)).writeTo(annotations);
            // The update may move a pin, so the leader's check no longer holds.
            annotations.remove(SafeToUnpinAnnotator.ANNOTATION);
        }
        if (update.podLabels().containsKey(StandbyObject.LABEL)) {
            annotations.put(CHECKED, "true");
        }
        return annotationPatch(update, annotations);
    }

    /**
     * Returns the former images that the object has after the update.
     *
     * @param stored what the update replaces; for new standbys, their primary
     * @param primary the same, unless that is a Deployment of standbys
     */
    private FormerImages check(ManifestObject update, ManifestObject stored, ManifestObject primary)
            throws IOException {
        Set<String> allowed = PodContainers.split(primary.texts("/metadata/annotations").getOrDefault(ALLOW, "") + ","
                + update.texts("/metadata/annotations").getOrDefault(ALLOW, ""));
        Map<String, String> pins = stored.isGuarded()
                ? OwnerPins.ofInjected(stored, primary)
                : OwnerPins.ofLabelled(stored, new LabelRecords(api, stored).read());
        List<Container> moved = update.isGuarded() ? withOtherDigest(update, pins) : List.of();
        FormerImages former = FormerImages.of(stored).with(replacedImages(stored, moved, pins));
        if (!allowed.contains(ANY)) {
            if (!stored.isGuarded()) {
                checkMoveFromLabel(primary, moved, pins, allowed);
            }
            if (update.isGuarded()) {
                checkRollback(primary, update, presentImages(stored, primary, pins), former, allowed);
            }
            checkUnpinning(update, pins);
        }
        return former;
    }

    /** The containers that give a pinned tag another digest. */
    private static List<Container> withOtherDigest(ManifestObject update, Map<String, String> pins) {
        return PodContainers.all(update.podSpec()).filter(container -> ImagePins.digestOf(container)
                .filter(digest -> !digest.equals(pins.getOrDefault(ImagePins.nameOf(container), digest))).isPresent())
                .toList();
    }

    /** The images that the tags of these containers have had. Revisions have those from before the webhook. */
    private List<String> replacedImages(ManifestObject stored, List<Container> moved, Map<String, String> pins)
            throws IOException {
        List<String> tags = moved.stream().map(ImagePins::nameOf).toList();
        if (tags.isEmpty()) {
            return List.of();
        }
        return Stream.concat(
                new Owners(api).imagesOfRevisions(stored).stream()
                        .filter(image -> tags.stream().anyMatch(tag -> image.startsWith(tag + "@"))),
                tags.stream().map(tag -> tag + "@" + pins.get(tag))).toList();
    }

    private static void checkMoveFromLabel(ManifestObject primary, List<Container> moved, Map<String, String> pins,
            Set<String> allowed) {
        for (Container container : moved) {
            if (!allowed.contains(ImagePins.digestOf(container).orElseThrow())) {
                throw primary.error(container.getImage() + " is not the image that the label has pinned, "
                        + pins.get(ImagePins.nameOf(container)) + ", so an older program could start on newer data."
                        + " Run `kubectl rollout restart` on the labelled object, and then `highlander inject` again, so"
                        + " that both have what the tag has now. " + howToAllow(primary, container));
            }
        }
    }

    /** The primary's images count, because standbys may follow it. */
    private static Set<String> presentImages(ManifestObject stored, ManifestObject primary, Map<String, String> pins) {
        return Stream.concat(
                Stream.of(stored, primary).flatMap(object -> PodContainers.all(object.podSpec()))
                        .map(container -> String.valueOf(container.getImage())),
                pins.entrySet().stream().map(pin -> pin.getKey() + "@" + pin.getValue())).collect(Collectors.toSet());
    }

    private static void checkRollback(ManifestObject primary, ManifestObject update, Set<String> present,
            FormerImages former, Set<String> allowed) {
        for (Container container : PodContainers.all(update.podSpec()).toList()) {
            boolean returns = ImagePins.digestOf(container).isPresent() && former.contains(container.getImage())
                    && !present.contains(container.getImage());
            if (returns && !isAllowed(container, present, allowed)) {
                throw primary.error(container.getImage() + " is the image of an earlier revision, and its tag has moved"
                        + " since, so an older program could start on newer data. Apply the old manifest through"
                        + " `highlander inject` again. " + howToAllow(primary, container));
            }
        }
    }

    /** A tag may return to an allowed digest, and leave it again for the newer one. */
    private static boolean isAllowed(Container container, Set<String> present, Set<String> allowed) {
        String prefix = ImagePins.nameOf(container) + "@";
        return Stream.concat(Stream.of(container.getImage()), present.stream())
                .anyMatch(image -> image.startsWith(prefix) && allowed.contains(image.substring(prefix.length())));
    }

    private static String howToAllow(ManifestObject primary, Container container) {
        return "To run this image on purpose, first run `kubectl annotate -n " + primary.namespace() + " "
                + primary.kind() + "/" + primary.name() + " --overwrite " + ALLOW + "="
                + ImagePins.digestOf(container).orElseThrow() + "`";
    }

    private void checkUnpinning(ManifestObject update, Map<String, String> pins) throws IOException {
        Map<String, String> unpinned = new HashMap<>(pins);
        unpinned.keySet()
                .removeIf(tag -> OwnerRules.isPinned(update, tag) || !ImagePins.usesCachedTag(update.podSpec(), tag));
        Optional<String> risk = new NodeImages(api).downgradeRisk(unpinned);
        if (risk.isPresent()) {
            throw update.error(risk.get());
        }
    }

    private static ArrayNode annotationPatch(ManifestObject update, Map<String, String> annotations) {
        ArrayNode patch = ManifestObject.JSON.createArrayNode();
        if (!annotations.equals(update.texts("/metadata/annotations"))) {
            patch.addObject().put("op", "add").put("path", "/metadata/annotations").putPOJO("value", annotations);
        }
        return patch;
    }
}
