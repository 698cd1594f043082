package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import java.util.regex.Pattern;

/** The Leases that a node needs for its host programs with {@code failover}: those of its server, and its programs' locks. */
public record NodeLeases(ClusterReader cluster) {
    private static final String HOLDER_NODE = "guard.highlander.plexobject.io/node";
    private static final String LOCK_VARIABLE = "HIGHLANDER_HOST_LOCK";

    /** Whether it is a Lease of this node's server, or the marker of one. */
    public static boolean isOfServer(String node, String namespace, String name) {
        return namespace.equals("kube-system")
                && name.matches("(witnessed\\.)?server\\." + Pattern.quote(node) + "\\.[^.]+");
    }

    /** Whether it is a lock that names the node, or that one of its pods asks for. A node cannot create one. */
    public boolean isLockOf(String node, String namespace, String name) {
        ObjectNode lock = cluster.get("leases.coordination.k8s.io", namespace, name);
        if (lock != null && lock.at("/metadata/annotations").path(HOLDER_NODE).asText().equals(node)
                && lock.at("/metadata/annotations").has("guard.highlander.plexobject.io/server-lease")) {
            return true;
        }
        return new NodeRelations(cluster).anyPod(node, namespace, pod -> pod.at("/spec/containers/0/env").valueStream()
                .anyMatch(variable -> variable.path("name").asText().equals(LOCK_VARIABLE)
                        && variable.path("value").asText().startsWith(name + ",")));
    }
}
