package dev.highlander.workloads.internal.guard.label;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.workloads.internal.guard.inject.ManifestException;
import dev.highlander.workloads.internal.guard.inject.ManifestObject;
import dev.highlander.workloads.internal.guard.inject.Original;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rejects an update of a guarded object that would start an older program under the same image name. Pinning makes
 * that possible in two ways that an unguarded object does not have:
 *
 * <ol>
 * <li>A rollback of an injected manifest brings back the digest that {@code inject} wrote into it.
 * <li>A pull by digest does not update the tag in a node's cache. So once the pin is removed, the node runs what it
 *     had under the tag before.
 * </ol>
 */
record DowngradeCheck(KubernetesApi api) {
    /** Annotation of an object: the digests that it may return to, and leave again. */
    private static final String ALLOW = "highlander.plexobject.io/allow-digest";
    private static final int NODES_PER_PAGE = 25;
    private static final int MAX_NODES = 500;

    /**
     * Compares an update with the stored object.
     *
     * @throws ManifestException if it is a downgrade
     */
    void check(ManifestObject update) throws IOException {
        Owners owners = new Owners(api);
        ManifestObject stored = owners.stored(update).orElse(null);
        if (stored == null) {
            return;
        }
        ManifestObject primary = owners.primary(stored);
        String allowed = primary.texts("/metadata/annotations").getOrDefault(ALLOW, "") + ","
                + update.texts("/metadata/annotations").getOrDefault(ALLOW, "");
        Map<String, String> pins = pinsOf(stored, primary);
        Map<String, String> unpinned = new HashMap<>();
        Map<String, String> repinned = new HashMap<>();
        for (Container container : PodContainers.all(update.podSpec()).toList()) {
            String tag = ImagePins.nameOf(container);
            String pin = pins.get(tag);
            if (pin == null) {
                continue;
            }
            Optional<String> digest = ImagePins.digestOf(container);
            if (digest.isEmpty() && "IfNotPresent".equals(container.getImagePullPolicy())
                    && !OwnerRules.isPinned(update, tag)) {
                unpinned.put(ImagePins.canonical(tag), pin);
            } else if (update.isGuarded() && digest.isPresent() && !digest.get().equals(pin)
                    && Stream.of(pin, digest.get()).noneMatch(allowed::contains)) {
                repinned.put(container.getImage(), digest.get());
            }
        }
        if (!repinned.isEmpty()) {
            checkRevisions(stored, primary, repinned);
        }
        if (!unpinned.isEmpty()) {
            checkNodes(update, unpinned);
        }
    }

    /** The digests that Highlander has chosen, by tag. A digest that the user wrote is the user's to change. */
    private Map<String, String> pinsOf(ManifestObject stored, ManifestObject primary) throws IOException {
        Map<String, String> pins = new HashMap<>();
        if (stored.isGuarded()) {
            Set<String> tags = Original.images(primary);
            PodContainers.all(stored.podSpec()).filter(container -> tags.contains(ImagePins.nameOf(container)))
                    .forEach(container -> ImagePins.digestOf(container)
                            .ifPresent(digest -> pins.put(ImagePins.nameOf(container), digest)));
        } else if (stored.hasGuardLabel()) {
            new LabelRecords(api, stored).read().pins(Resolution.hashOf(stored))
                    .forEach((tag, config) -> pins.put(tag, config.digest()));
            pins.keySet().removeIf(tag -> !OwnerRules.isPinned(stored, tag));
        }
        return pins;
    }

    /** Fails if an earlier revision had one of these images. The map has the digest of each image. */
    private void checkRevisions(ManifestObject stored, ManifestObject primary, Map<String, String> images)
            throws IOException {
        for (String image : new Owners(api).imagesOfRevisions(stored)) {
            if (images.containsKey(image)) {
                throw stored.error(image + " is the image of an earlier revision, and its tag has moved since, so an"
                        + " older program could start on newer data. Apply the old manifest through `highlander"
                        + " inject` again. To run the older image on purpose, first run `kubectl annotate -n "
                        + primary.namespace() + " " + primary.kind() + "/" + primary.name() + " --overwrite " + ALLOW
                        + "=" + String.join(",", images.values()) + "`");
            }
        }
    }

    /** Fails if a node has another image under one of these tags. The map has the pinned digest of each tag. */
    private void checkNodes(ManifestObject update, Map<String, String> pins) throws IOException {
        String next = "";
        for (int read = 0; read < MAX_NODES; read += NODES_PER_PAGE) {
            JsonNode page = ManifestObject.JSON.readTree(api.send("GET",
                    "/api/v1/nodes?limit=" + NODES_PER_PAGE + "&continue=" + URLEncoder.encode(next, UTF_8), "")
                    .succeeded());
            for (JsonNode node : page.path("items")) {
                node.at("/status/images").forEach(image -> checkCached(update, node.at("/metadata/name").asText(),
                        image.path("names").valueStream().map(JsonNode::asText).toList(), pins));
            }
            next = page.at("/metadata/continue").asText();
            if (next.isEmpty()) {
                return;
            }
        }
        throw new IOException("only the first " + MAX_NODES + " nodes were read");
    }

    /** {@code names} are the tags and digests of one image in the node's cache. */
    private static void checkCached(ManifestObject update, String node, List<String> names, Map<String, String> pins) {
        for (String tag : names) {
            String pin = pins.get(ImagePins.canonical(tag));
            if (pin != null && names.stream().noneMatch(name -> name.endsWith("@" + pin))) {
                throw update.error("this change unpins " + tag + ", and node " + node + " has another image under that"
                        + " tag, so an older program could start on newer data. In the same change, set"
                        + " `imagePullPolicy: Always`, or set the image to " + tag + "@" + pin);
            }
        }
    }
}
