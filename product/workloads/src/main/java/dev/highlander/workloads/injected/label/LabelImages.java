package dev.highlander.workloads.injected.label;

import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.objects.EventSubject;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.guard.placement.NodeView;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.guard.pod.ImagePins;
import dev.highlander.workloads.injected.manifest.LabelInjector;
import dev.highlander.workloads.injected.manifest.ManifestException;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The leader's work on a labelled object's images: it stores them for the stored template, and replaces a pod that cannot pull what we chose for it. */
record LabelImages(LeaderApi leader, Resolver resolver, LabelRecords records, ManifestObject owner,
        EventSubject subject) {
    /**
     * Reads the tags of a new template, unless admission has left a hint. The template is stored already, so after any failure an image keeps its digest.
     *
     * @return false if the record has changed meanwhile
     * @throws ManifestException if the object cannot be guarded
     */
    boolean store(List<Pod> pods) throws IOException {
        Resolutions known = records.read();
        Resolutions.Version version = Resolutions.Version.of(owner);
        if (known.isAhead(version)) {
            return false;
        }
        Set<String> needed = new LabelInjector(owner).imagesToRead();
        Map<String, ImageConfig> images = known.hintFor(version, needed)
                .orElseGet(() -> read(needed, known, version, pods));
        boolean stored = records.update(known, now -> now.applied(version, images, resolver.settings()));
        if (stored && !known.covers(version)) {
            OwnerRules.checkShape(owner); // admission may not have seen it
        }
        return stored;
    }

    /** Deletes a pod that cannot pull an image, if its replacement will get another. */
    void replaceIfPruned(Pod pod) throws IOException {
        for (Container container : ImagePins.unpullable(pod)) {
            boolean outdated = PodContainers.OWN_CONTAINERS.contains(container.getName())
                    ? ImagePins.differ(container.getImage(), resolver.settings().guardImage())
                    : hasOtherDigest(container);
            // The pod of a lost node is for the failover to remove, which knows its volumes.
            if (outdated && !NodeView.isLost(leader.reader().node(pod.getSpec().getNodeName()))) {
                leader.api().delete(pod);
                leader.events().warning(subject, Reason.PodReplaced, "deleted pod " + pod.getMetadata().getName()
                        + ": it cannot pull " + container.getImage() + ", and its replacement gets a newer image");
                return;
            }
        }
    }

    private Map<String, ImageConfig> read(Set<String> needed, Resolutions known, Resolutions.Version version,
            List<Pod> pods) {
        Map<String, ImageConfig> images = known.pins(version.template());
        images.keySet().retainAll(needed);
        Set<String> names = new TreeSet<>(needed);
        if (known.covers(version)) {
            // 0.5.0 kept a digest for each template. If a pod runs another one, only the registry knows which is newer.
            images.forEach((image, config) -> {
                if (known.current() != null || !runsOtherDigest(pods, image, config)) {
                    names.remove(image);
                }
            });
        }
        images.putAll(resolver.read(owner, names, (image, _) -> Optional.ofNullable(images.get(image)),
                warning -> leader.events().warning(subject, Reason.ImageUnreadable, warning)));
        return images;
    }

    private static boolean runsOtherDigest(List<Pod> pods, String image, ImageConfig config) {
        return pods.stream().flatMap(pod -> PodContainers.all(pod.getSpec()))
                .filter(container -> ImagePins.nameOf(container).equals(image))
                .flatMap(container -> ImagePins.digestOf(container).stream())
                .anyMatch(digest -> !digest.equals(config.digest()));
    }

    /** Whether a container's image has another digest by now. It gets one here if the registry has dropped the stored one. */
    private boolean hasOtherDigest(Container container) throws IOException {
        Resolutions known = records.read();
        Map<String, ImageConfig> pins = known.pins(Resolution.hashOf(owner));
        // The pod may be of an earlier revision, or a webhook may have put a mirror into its image.
        String image = ImagePins.named(owner.podSpec(), container.getName())
                .filter(declared -> !ImagePins.differ(ImagePins.nameOf(declared), ImagePins.nameOf(container)))
                .map(Container::getImage).orElse(ImagePins.nameOf(container));
        ImageConfig pinned = pins.get(image);
        Optional<String> digest = ImagePins.digestOf(container);
        if (pinned == null || digest.isEmpty() || image.contains("@")) {
            return false;
        }
        if (!digest.get().equals(pinned.digest())) {
            return new LabelInjector(owner, known.keepsTags()).pins(image);
        }
        Optional<ImageConfig> now = resolver.replacementOf(owner, image, pinned);
        if (now.isEmpty()) {
            return false;
        }
        if (!records.update(known, stored -> stored.moved(image, now.get()))) {
            return false;
        }
        leader.events().warning(subject, Reason.ImagePruned, ImagePins.replaced(image, pinned, now.get()));
        return true;
    }
}
