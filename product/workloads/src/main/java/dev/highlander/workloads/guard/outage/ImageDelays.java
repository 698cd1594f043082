package dev.highlander.workloads.guard.outage;

import dev.highlander.host.HostProgram;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.guard.outage.OutageFacts.Candidates;
import dev.highlander.workloads.guard.outage.OutagePart.Delay;
import dev.highlander.workloads.guard.outage.OutagePart.Kind;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Which images the next node has to pull. How long that takes cannot be told. */
final class ImageDelays {
    /** The kubelet's default {@code nodeStatusMaxImages}. */
    private static final int MOST_LISTED = 50;
    private static final int MOST_NAMED = 3;

    private ImageDelays() {}

    static List<OutagePart> of(OutageFacts facts) {
        if (HostProgram.isIn(facts.holder().getSpec())) {
            return List.of();
        }
        if (facts.candidates() instanceof Candidates.Known(List<Node> next) && !next.isEmpty()
                && next.stream().allMatch(ImageDelays::pullsNoImages)) {
            return List.of();
        }
        List<Container> containers = facts.standby().isPresent()
                ? findNotStarted(facts.standby().get())
                : PodContainers.all(facts.holder().getSpec()).toList();
        List<OutagePart> parts = new ArrayList<>();
        String prePull = facts.injected()
                ? "pull in advance with `inject --pre-pull`"
                : "pull in advance with `guard.prePull: true`";
        switch (facts.candidates()) {
            case Candidates.Known(List<Node> nodes) -> {
                for (String image : collectImages(containers)) {
                    estimatePull(image, nodes, prePull).ifPresent(parts::add);
                }
            }
            case Candidates.Full _ -> {
            } // the next node does not exist yet
            case Candidates.Unknown(String why) -> {
                if (!containers.isEmpty()) {
                    parts.add(new OutagePart(Kind.IMAGE, Delay.UNKNOWN, false,
                            "the next node may lack an image: " + why, prePull));
                }
            }
        }
        List<Container> alwaysPulled = new ArrayList<>(containers);
        alwaysPulled.removeIf(container -> !"Always".equals(container.getImagePullPolicy()));
        for (String image : collectImages(alwaysPulled)) {
            String message = "image " + image + " has imagePullPolicy Always, so its start waits for the registry";
            parts.add(new OutagePart(Kind.IMAGE, Delay.UNKNOWN, false, message, "set IfNotPresent"));
        }
        return Collections.unmodifiableList(parts);
    }

    /** Only the process runtime sets this label. */
    private static boolean pullsNoImages(Node node) {
        return node.getMetadata().getLabels().containsKey(HostProgram.NODE_LABEL);
    }

    /** Empty if every node lists the image. */
    private static Optional<OutagePart> estimatePull(String image, List<Node> nodes, String remedy) {
        List<Node> notListing = nodes.stream().filter(node -> !listsImage(node, image)).toList();
        if (notListing.isEmpty()) {
            return Optional.empty();
        }
        List<Node> lacking = notListing.stream().filter(ImageDelays::listsAllItsImages).toList();
        if (!lacking.isEmpty()) {
            String message = "image " + image + " has to be pulled on " + describe(lacking);
            return Optional.of(new OutagePart(Kind.IMAGE, Delay.UNKNOWN, true, message, remedy));
        }
        String message = "image " + image + " may be missing on " + describe(notListing)
                + ", whose status does not list every image";
        return Optional.of(new OutagePart(Kind.IMAGE, Delay.UNKNOWN, false, message, remedy));
    }

    private static boolean listsImage(Node node, String image) {
        String wanted = identity(image);
        for (ContainerImage listed : listedImages(node)) {
            List<String> names = Objects.requireNonNullElse(listed.getNames(), List.of());
            if (names.stream().anyMatch(name -> identity(name).equals(wanted))) {
                return true;
            }
        }
        return false;
    }

    private static boolean listsAllItsImages(Node node) {
        int count = listedImages(node).size();
        return count > 0 && count < MOST_LISTED;
    }

    /** A standby that waits in an init container has not pulled the later images. */
    private static List<Container> findNotStarted(Pod standby) {
        List<ContainerStatus> statuses = new ArrayList<>();
        if (standby.getStatus() != null) {
            statuses.addAll(standby.getStatus().getInitContainerStatuses());
            statuses.addAll(standby.getStatus().getContainerStatuses());
        }
        Set<String> started = new HashSet<>();
        for (ContainerStatus status : statuses) {
            if (status.getState() != null && status.getState().getWaiting() == null) {
                started.add(status.getName());
            }
        }
        return PodContainers.all(standby.getSpec()).filter(container -> !started.contains(container.getName()))
                .toList();
    }

    private static Set<String> collectImages(List<Container> containers) {
        Set<String> images = new LinkedHashSet<>();
        for (Container container : containers) {
            if (container.getImage() != null) {
                images.add(container.getImage());
            }
        }
        return images;
    }

    private static List<ContainerImage> listedImages(Node node) {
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

    private static String describe(List<Node> nodes) {
        List<String> names = nodes.stream().limit(MOST_NAMED).map(node -> node.getMetadata().getName()).toList();
        String more = nodes.size() > MOST_NAMED ? " and " + (nodes.size() - MOST_NAMED) + " more" : "";
        return (nodes.size() == 1 ? "node " : "nodes ") + String.join(", ", names) + more;
    }
}
