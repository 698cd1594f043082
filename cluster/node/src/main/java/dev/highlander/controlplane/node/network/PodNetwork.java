package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.runtime.Mount;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Provides a node's containers with service environment variables and DNS configuration. */
public interface PodNetwork {
    /** Provides no variables and no files. */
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

    /** Announces a pod that runs on this node or is about to. It does not block, and may be repeated. */
    default void expect(Pod pod) {}

    /** Returns the service variables for a pod. A container's own variables take precedence. */
    Map<String, String> variables(Pod pod) throws InterruptedException;

    /**
     * Writes a pod's DNS configuration files, such as {@code /etc/resolv.conf}.
     *
     * @param directory where to keep them for the pod's lifetime; need not exist
     * @return the mounts that replace the host's files; empty if those suffice
     * @throws IOException if the files cannot be written
     */
    List<Mount> names(Pod pod, Path directory) throws IOException, InterruptedException;
}
