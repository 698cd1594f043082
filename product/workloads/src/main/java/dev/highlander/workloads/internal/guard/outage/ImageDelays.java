package dev.highlander.workloads.internal.guard.outage;

import dev.highlander.reconcile.internal.HostProgram;
import dev.highlander.workloads.internal.guard.outage.OutageFacts.Candidates;
import dev.highlander.workloads.internal.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.internal.guard.outage.OutagePart.Kind;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which images the next node has to pull. How long that takes cannot be told. */
final class ImageDelays {
    /** The kubelet's default {@code nodeStatusMaxImages}. */
    private static final int MOST_LISTED = 50;
    private static final int MOST_NAMED = 3;

    private ImageDelays() {}

    static List<OutagePart> of(OutageFacts facts) {
        if (facts.candidates() instanceof Candidates.Known(List<Node> next) && !next.isEmpty()
                && next.stream().allMatch(ImageDelays::pullsNoImages)) {
            return List.of();
        }
        List<Container> containers = facts.standby().map(ImageDelays::notStarted)
                .orElseGet(() -> PodContainers.all(facts.holder().getSpec())).toList();
        List<OutagePart> parts = new ArrayList<>();
        String prePull = facts.injected()
                ? "pull in advance with `inject --pre-pull`"
                : "pull in advance with `guard.prePull: true`";
        switch (facts.candidates()) {
            case Candidates.Known(List<Node> nodes) ->
                images(containers.stream()).forEach(image -> missing(image, nodes, prePull).ifPresent(parts::add));
            case Candidates.Full _ -> {
            } // the next node does not exist yet
            case Candidates.Unknown(String why) -> {
                if (!containers.isEmpty()) {
                    parts.add(new OutagePart(Kind.IMAGE, Delay.UNKNOWN, false,
                            "the next node may lack an image: " + why, prePull));
                }
            }
        }
        images(containers.stream().filter(container -> "Always".equals(container.getImagePullPolicy())))
                .forEach(image -> parts.add(new OutagePart(Kind.IMAGE, Delay.UNKNOWN, false,
                        "image " + image + " has imagePullPolicy Always, so its start waits for the registry",
                        "set IfNotPresent")));
        return parts;
    }

    /** Only the process runtime sets this label. */
    private static boolean pullsNoImages(Node node) {
        return node.getMetadata().getLabels().containsKey(HostProgram.NODE_LABEL);
    }

    private static Optional<OutagePart> missing(String image, List<Node> nodes, String remedy) {
        List<Node> without = nodes.stream().filter(node -> listed(node).stream()
                .flatMap(entry -> Stream.ofNullable(entry.getNames()).flatMap(List::stream)).map(ImageDelays::identity)
                .noneMatch(identity(image)::equals))
                .toList();
        List<Node> lacking = without.stream()
                .filter(node -> !listed(node).isEmpty() && listed(node).size() < MOST_LISTED).toList();
        if (!lacking.isEmpty()) {
            return Optional.of(new OutagePart(Kind.IMAGE, Delay.UNKNOWN, true,
                    "image " + image + " has to be pulled on " + names(lacking), remedy));
        }
        return Optional.of(without).filter(unsure -> !unsure.isEmpty())
                .map(unsure -> new OutagePart(Kind.IMAGE, Delay.UNKNOWN, false, "image " + image + " may be missing on "
                        + names(unsure) + ", whose status does not list every image", remedy));
    }

    /** A standby that waits in an init container has not pulled the later images. */
    private static Stream<Container> notStarted(Pod standby) {
        Set<String> started = Stream.ofNullable(standby.getStatus())
                .flatMap(status -> Stream.concat(status.getInitContainerStatuses().stream(),
                        status.getContainerStatuses().stream()))
                .filter(status -> status.getState() != null && status.getState().getWaiting() == null)
                .map(ContainerStatus::getName).collect(Collectors.toSet());
        return PodContainers.all(standby.getSpec()).filter(container -> !started.contains(container.getName()));
    }

    private static List<String> images(Stream<Container> containers) {
        return containers.map(Container::getImage).filter(Objects::nonNull).distinct().toList();
    }

    private static List<ContainerImage> listed(Node node) {
        return node.getStatus() == null ? List.of() : node.getStatus().getImages();
    }

    /** The digest, or else the name with its tag and without Docker Hub's defaults. */
    private static String identity(String image) {
        if (image.contains("@")) {
            return image.substring(image.indexOf('@'));
        }
        String name = image.replaceFirst("^((index\\.)?docker\\.io/)?(library/)?", "");
        return name.lastIndexOf(':') > name.lastIndexOf('/') ? name : name + ":latest";
    }

    private static String names(List<Node> nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream().limit(MOST_NAMED).map(node -> node.getMetadata().getName())
                        .collect(Collectors.joining(", "))
                + (nodes.size() > MOST_NAMED ? " and " + (nodes.size() - MOST_NAMED) + " more" : "");
    }
}
