package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.runtime.Mount;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** What the containers of a node are told of services. */
public interface PodNetwork {
    /** Nothing. */
    PodNetwork NONE = new PodNetwork() {
        @Override
        public Map<String, String> variables(Pod pod) {
            return Map.of();
        }

        @Override
        public List<Mount> names(Pod pod, Path directory) {
            return List.of();
        }
    };

    /** Opens node ports at these addresses of the node, besides loopback. */
    default void openNodePortsAt(List<String> addresses) {}

    /** Variables for a pod's containers, which their own take precedence over. */
    Map<String, String> variables(Pod pod) throws InterruptedException;

    /**
     * The files by which programs of the pod find names, such as {@code /etc/resolv.conf}.
     *
     * @param directory where the files may be kept as long as the pod lives; need not exist
     * @return what to show in place of the machine's files; nothing if these will do
     * @throws IOException if they cannot be written
     */
    List<Mount> names(Pod pod, Path directory) throws IOException, InterruptedException;
}
