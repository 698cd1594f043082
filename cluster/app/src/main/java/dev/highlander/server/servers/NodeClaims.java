package dev.highlander.server.servers;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.app.cli.UserError;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Ties a node's name to one machine in a shared store. Two machines with one name would both run its pods.
 *
 * @param machineId empty if it is unknown, which matches any machine
 */
public record NodeClaims(KubernetesClient client, String machineId) {
    public static NodeClaims ofThisMachine(KubernetesClient client) throws IOException {
        Path file = Path.of("/etc/machine-id");
        return new NodeClaims(client, Files.isReadable(file) ? Files.readString(file).strip() : "");
    }

    /**
     * Creates the Node, so that only one of two simultaneous starts gets it. The node agent fills in the rest.
     *
     * @return false if this machine has it already
     * @throws UserError if another machine has it
     */
    public boolean claim(String name) {
        Node node = client.nodes().withName(name).get();
        if (node == null) {
            return create(name) || claim(name);
        }
        String owner = node.getStatus() == null || node.getStatus().getNodeInfo() == null
                ? ""
                : requireNonNullElse(node.getStatus().getNodeInfo().getMachineID(), "");
        if (!owner.isEmpty() && !machineId.isEmpty() && !owner.equals(machineId)) {
            throw new UserError("node " + name
                    + " belongs to a machine with another /etc/machine-id. A new server needs"
                    + " its own host name, and a data directory with nothing but pki. If this machine replaces the other,"
                    + " make sure that the other is off, and run `highlander servers remove " + name
                    + "` on a running server");
        }
        return false;
    }

    private boolean create(String name) {
        try {
            client.resource(new NodeBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus()
                    .withNewNodeInfo().withMachineID(machineId).endNodeInfo().endStatus().build()).create();
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
            return false;
        }
    }
}
