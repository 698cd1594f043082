package dev.highlander.controlplane.node;

import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A command that was written for an image may destroy the machine's files, as {@code rm -rf /data/*} would. So a runtime
 * without images starts no container of a pod that names one.
 */
final class UserImages {
    /** The image by which a container asks for this machine's commands and files. */
    private static final String HOST = "host";
    /** Highlander's image, in any registry, and its default name for shard workers. The node supplies its programs. */
    private static final Pattern OWN = Pattern.compile("highlander|(.*/)?k8-highlander([:@][^/]*)?");

    private UserImages() {}

    /**
     * Why a container must wait on such a runtime; empty if it may start.
     *
     * @param starting one of the pod's containers, which may be an ephemeral one
     */
    static Optional<String> refusal(Pod pod, Container starting) {
        List<Container> containers = new ArrayList<>(List.of(starting));
        containers.addAll(pod.getSpec().getInitContainers());
        containers.addAll(pod.getSpec().getContainers());
        for (Container container : containers) {
            if (needsImage(container)) {
                return Optional.of("container " + container.getName() + " has the image `" + container.getImage()
                        + "`, and this server runs no images. Start `up` with `--runtime docker`. To run the command on"
                        + " the machine itself, leave `image` out or write `image: host`; `--runtime process` does that"
                        + " for every image");
            }
        }
        return Optional.empty();
    }

    private static boolean needsImage(Container container) {
        String image = container.getImage();
        // `guard.image` may give Highlander's image another name.
        boolean isGuard = !container.getCommand().isEmpty()
                && container.getCommand().getFirst().equals("highlander-guard");
        return !isGuard && !image.equals(HOST) && !image.equals(HostProgram.NO_IMAGE) && !OWN.matcher(image).matches();
    }
}
