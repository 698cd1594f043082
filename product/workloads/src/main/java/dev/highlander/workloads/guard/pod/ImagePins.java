package dev.highlander.workloads.guard.pod;

import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps all containers of one image on one version. A node resolves a tag by itself, so a container that is left unpinned could run another. */
public final class ImagePins {
    private final PodSpec pod;
    /** By the names of the containers that have no digest. */
    private final Map<String, String> tags = new HashMap<>();

    /** Remembers a pod's images before any is pinned. */
    public ImagePins(PodSpec pod) {
        this.pod = pod;
        PodContainers.all(pod).filter(container -> container.getImage() != null && digestOf(container).isEmpty())
                .forEach(container -> tags.put(container.getName(), container.getImage()));
    }

    /** Gives a digest that one container has got since to all others of its image. If one of them never pulls, all keep the tag. */
    public void unify() {
        Map<String, List<Container>> byImage = PodContainers.all(pod)
                .filter(container -> tags.containsKey(container.getName()))
                .collect(Collectors.groupingBy(container -> canonical(nameOf(container))));
        for (List<Container> alike : byImage.values()) {
            String suffix = isNeverPulled(pod, nameOf(alike.getFirst()))
                    ? ""
                    : alike.stream().flatMap(container -> digestOf(container).stream()).findFirst()
                            .map(digest -> "@" + digest).orElse("");
            alike.forEach(container -> container.setImage(tags.get(container.getName()) + suffix));
        }
    }

    /** Undoes {@link #unify} in {@code wanted} where a template of 0.5.0 or earlier lacks it, so that an upgrade replaces no pod. */
    static void keepPartial(PodSpec present, PodSpec wanted) {
        for (Container old : PodContainers.all(present).toList()) {
            named(wanted, old.getName()).filter(next -> nameOf(next).equals(nameOf(old)))
                    .filter(next -> PodContainers.all(present)
                            .anyMatch(other -> Objects.equals(other.getImage(), next.getImage())))
                    .ifPresent(next -> next.setImage(old.getImage()));
        }
    }

    /** The containers of a pod whose image its node has failed to pull. */
    public static List<Container> unpullable(Pod pod) {
        if (pod.getStatus() == null || pod.isMarkedForDeletion()
                || List.of("Succeeded", "Failed").contains(String.valueOf(pod.getStatus().getPhase()))) {
            return List.of();
        }
        return Stream
                .concat(pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream())
                .filter(status -> status.getState() != null && status.getState().getWaiting() != null
                        && List.of("ErrImagePull", "ImagePullBackOff")
                                .contains(String.valueOf(status.getState().getWaiting().getReason())))
                .flatMap(status -> named(pod.getSpec(), status.getName()).stream()).toList();
    }

    /** Whether two images differ by more than their registry and path, which a webhook for a mirror may rewrite. */
    public static boolean differ(String one, String other) {
        return !version(one).equals(version(other));
    }

    /** Whether a pinned tag of one template has another digest, or none, in the next. */
    public static boolean hasMoved(PodSpec present, PodSpec next) {
        return PodContainers.all(present).filter(old -> digestOf(old).isPresent())
                .anyMatch(old -> named(next, old.getName())
                        .filter(now -> nameOf(now).equals(nameOf(old)) && !digestOf(now).equals(digestOf(old)))
                        .isPresent());
    }

    public static Optional<String> digestOf(Container container) {
        return Optional.ofNullable(container.getImage()).filter(image -> image.contains("@")).map(ImagePins::version);
    }

    /** A container's image without its digest. */
    public static String nameOf(Container container) {
        return String.valueOf(container.getImage()).split("@", -1)[0];
    }

    public static Optional<Container> named(PodSpec pod, String name) {
        return PodContainers.all(pod).filter(container -> Objects.equals(name, container.getName())).findFirst();
    }

    /**
     * What a tag points to now, if the registry no longer serves the digest that it had.
     *
     * @throws IOException if it serves neither
     */
    public static Optional<ImageConfig> replacementOf(String tag, ImageConfig pinned, ImageConfig.Source registries,
            Optional<String> architecture) throws IOException {
        ImageConfig now = registries.read(tag, architecture);
        if (now.digest().equals(pinned.digest())) {
            return Optional.empty();
        }
        try {
            ImageConfig old = registries.read(tag + "@" + pinned.digest(), architecture);
            return Optional.of(now).filter(_ -> !old.digest().equals(pinned.digest()));
        } catch (IOException _) {
            return Optional.of(now); // Registries report a dropped manifest with various codes.
        }
    }

    /** The warning for such a replacement. */
    public static String replaced(String tag, ImageConfig pinned, ImageConfig now) {
        return "the registry has dropped " + tag + "@" + pinned.digest() + ", so new pods run " + now.digest()
                + ", which the tag has now";
    }

    /** Whether a container of this image has {@code imagePullPolicy: Never}, so that all of them keep the tag. */
    public static boolean isNeverPulled(PodSpec pod, String image) {
        return PodContainers.all(pod)
                .anyMatch(container -> "Never".equals(container.getImagePullPolicy())
                        && canonical(nameOf(container)).equals(canonical(image)));
    }

    private static String version(String image) {
        return image.substring(Math.max(image.lastIndexOf('/'), image.lastIndexOf('@')) + 1);
    }

    /** An image name without the default registry and the default tag. */
    public static String canonical(String tag) {
        return tag.replaceFirst("^((index\\.)?docker\\.io/)?(library/)?", "").replaceFirst(":latest$", "");
    }
}
