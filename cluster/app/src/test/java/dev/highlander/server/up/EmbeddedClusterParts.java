package dev.highlander.server.up;

import dev.highlander.controlplane.client.LocalClients;
import io.fabric8.kubernetes.client.KubernetesClient;

/** What tests in other packages need to stand in for an embedded cluster. */
public final class EmbeddedClusterParts {
    /** The kubelet version that its nodes report. */
    public static final String NODE_VERSION = Nodes.VERSION;

    private EmbeddedClusterParts() {}

    /** Returns the fully privileged client that a component gets; the caller closes it. */
    public static KubernetesClient client(LocalClients clients, String user) {
        return EmbeddedCluster.client(clients, user);
    }
}
