package dev.highlander.workloads.internal.guard.label;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.highlander.workloads.internal.guard.inject.ManifestObject;
import dev.highlander.workloads.internal.guard.inject.Original;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The digests that Highlander has chosen for an object's tags, by tag. A digest that the user wrote is not among them. Pure. */
final class OwnerPins {
    private OwnerPins() {}

    /** {@code primary} is the object itself, unless that holds standbys. */
    static Map<String, String> ofInjected(ManifestObject object, ManifestObject primary)
            throws JsonProcessingException {
        Set<String> tags = Original.images(primary);
        Map<String, String> pins = new HashMap<>();
        PodContainers.all(object.podSpec()).filter(container -> tags.contains(ImagePins.nameOf(container)))
                .forEach(container -> ImagePins.digestOf(container)
                        .ifPresent(digest -> pins.put(ImagePins.nameOf(container), digest)));
        return pins;
    }

    static Map<String, String> ofLabelled(ManifestObject object, Resolutions known) {
        Map<String, String> pins = new HashMap<>();
        known.pins(Resolution.hashOf(object)).forEach((tag, config) -> pins.put(tag, config.digest()));
        pins.keySet().removeIf(tag -> !OwnerRules.isPinned(object, tag));
        return pins;
    }
}
