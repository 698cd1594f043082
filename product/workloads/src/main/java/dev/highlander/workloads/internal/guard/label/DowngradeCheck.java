package dev.highlander.workloads.internal.guard.label;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.internal.guard.inject.ManifestException;
import dev.highlander.workloads.internal.guard.inject.ManifestObject;
import dev.highlander.workloads.internal.guard.inject.Original;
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
import java.util.stream.Stream;

/**
 * Rejects an update of a labelled or injected object that could start an older program under the same image name.
 * Pinning makes that possible in two ways that an unguarded object does not have:
 *
 * <ol>
 * <li>A rollback of an injected manifest brings back the digest that {@code inject} wrote into it. Each admitted change
 *     of a digest therefore adds the old one to the object's {@link FormerImages}.
 * <li>Once a pin is removed, the node runs what it has under the tag: see {@link NodeImages}.
 * </ol>
 */
record DowngradeCheck(KubernetesApi api) {
    /** Annotation of an object: the digests that it may return to and leave again, or {@link #ANY}. */
    static final String ALLOW = "highlander.plexobject.io/allow-digest";
    /** Turns the check off. The webhook's match conditions know this value too, so it needs no controller. */
    static final String ANY = "any";

    /**
     * Compares an update with the stored object.
     *
     * @return the JSON patch for the update's annotations
     * @throws ManifestException if it could be a downgrade
     */
    ArrayNode patch(ManifestObject update) throws IOException {
        ArrayNode patch = ManifestObject.JSON.createArrayNode();
        Owners owners = new Owners(api);
        ManifestObject stored = owners.stored(update).orElse(null);
        if (stored == null) {
            return patch;
        }
        ManifestObject primary = owners.primary(stored);
        Set<String> allowed = PodContainers.split(primary.texts("/metadata/annotations").getOrDefault(ALLOW, "") + ","
                + update.texts("/metadata/annotations").getOrDefault(ALLOW, ""));
        Map<String, String> pins = stored.isGuarded()
                ? injectedPins(stored, primary)
                : labelPins(stored, new LabelRecords(api, stored).read());
        FormerImages former = FormerImages.of(stored)
                .with(update.isGuarded() ? replacedImages(stored, update, pins) : List.of());
        if (!allowed.contains(ANY)) {
            checkRollback(stored, primary, update, former, allowed);
            checkUnpinning(update, pins);
        }

        Map<String, String> annotations = update.texts("/metadata/annotations");
        annotations.remove(TagCheck.ANNOTATION);
        former.writeTo(annotations);
        if (!annotations.equals(update.texts("/metadata/annotations"))) {
            patch.addObject().put("op", "add").put("path", "/metadata/annotations").putPOJO("value", annotations);
        }
        return patch;
    }

    /** The digests that {@code inject} has chosen, by tag. A digest that the user wrote is the user's to change. */
    static Map<String, String> injectedPins(ManifestObject object, ManifestObject primary)
            throws JsonProcessingException {
        Set<String> tags = Original.images(primary);
        Map<String, String> pins = new HashMap<>();
        PodContainers.all(object.podSpec()).filter(container -> tags.contains(ImagePins.nameOf(container)))
                .forEach(container -> ImagePins.digestOf(container)
                        .ifPresent(digest -> pins.put(ImagePins.nameOf(container), digest)));
        return pins;
    }

    /** The digests that the label gives an object's pods, by tag. */
    static Map<String, String> labelPins(ManifestObject object, Resolutions known) {
        Map<String, String> pins = new HashMap<>();
        known.pins(Resolution.hashOf(object)).forEach((tag, config) -> pins.put(tag, config.digest()));
        pins.keySet().removeIf(tag -> !OwnerRules.isPinned(object, tag));
        return pins;
    }

    /** The images of each pinned tag that gets another digest. Revisions have those from before the webhook. */
    private List<String> replacedImages(ManifestObject stored, ManifestObject update, Map<String, String> pins)
            throws IOException {
        List<String> tags = PodContainers.all(update.podSpec())
                .filter(container -> ImagePins.digestOf(container)
                        .filter(digest -> !digest.equals(pins.getOrDefault(ImagePins.nameOf(container), digest)))
                        .isPresent())
                .map(ImagePins::nameOf).toList();
        if (tags.isEmpty()) {
            return List.of();
        }
        return Stream.concat(
                new Owners(api).imagesOfRevisions(stored).stream()
                        .filter(image -> tags.stream().anyMatch(tag -> image.startsWith(tag + "@"))),
                tags.stream().map(tag -> tag + "@" + pins.get(tag))).toList();
    }

    /** A former image may stay, and standbys may follow their primary to one. */
    private static void checkRollback(ManifestObject stored, ManifestObject primary, ManifestObject update,
            FormerImages former, Set<String> allowed) {
        List<Container> present = Stream.of(stored, primary).flatMap(object -> PodContainers.all(object.podSpec()))
                .toList();
        for (Container container : PodContainers.all(update.podSpec()).toList()) {
            String digest = ImagePins.digestOf(container).orElse("");
            List<String> presentDigests = present.stream()
                    .filter(other -> ImagePins.nameOf(other).equals(ImagePins.nameOf(container)))
                    .flatMap(other -> ImagePins.digestOf(other).stream()).toList();
            if (update.isGuarded() && !digest.isEmpty() && former.contains(container.getImage())
                    && !presentDigests.contains(digest) && !allowed.contains(digest)
                    && presentDigests.stream().noneMatch(allowed::contains)) {
                throw stored.error(container.getImage() + " is the image of an earlier revision, and its tag has moved"
                        + " since, so an older program could start on newer data. Apply the old manifest through"
                        + " `highlander inject` again. To run the older image on purpose, first run `kubectl annotate -n "
                        + primary.namespace() + " " + primary.kind() + "/" + primary.name() + " --overwrite " + ALLOW
                        + "=" + digest + "`");
            }
        }
    }

    private void checkUnpinning(ManifestObject update, Map<String, String> pins) throws IOException {
        Map<String, String> unpinned = new HashMap<>(pins);
        unpinned.keySet().removeIf(tag -> OwnerRules.isPinned(update, tag) || PodContainers.all(update.podSpec())
                .noneMatch(container -> tag.equals(container.getImage()) && ImagePins.usesCachedTag(container)));
        Optional<String> risk = new NodeImages(api).downgradeRisk(unpinned);
        if (risk.isPresent()) {
            throw update.error(risk.get());
        }
    }
}
