package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.NodeAuthorizer;
import dev.highlander.controlplane.apiserver.access.References;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Optional;

/**
 * Kubernetes' {@code NodeRestriction} admission plugin, extended to volumes and Services.
 *
 * <p>A node may create only its own Node, its mirror pods, its local volumes and the cluster DNS Service. With
 * arbitrary pods it could read any Secret, and with arbitrary volumes another node's files. {@link NodeAuthorizer}
 * decides which requests a node may make at all.
 */
public final class NodeRestriction implements AdmissionStep {
    private static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String NAME_SERVER = "kube-dns";
    private static final String HOST_NAME = "kubernetes.io/hostname";

    public NodeRestriction() {}

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        Optional<String> node = NodeAuthorizer.nodeOf(request.user());
        if (node.isEmpty() || object == null || request.operation() != Operation.CREATE) {
            return;
        }
        String name = node.get();
        String why = "";
        if (request.isAbout("", "nodes")) {
            why = request.name().equals(name)
                    ? ""
                    : "node \"" + name + "\" is not allowed to modify node \"" + request.name() + "\"";
        } else if (request.isAbout("", "pods")) {
            why = pod(name, object);
        } else if (request.isAbout("", "persistentvolumes")) {
            why = NodeAuthorizer.isDirectoryOf(name, object)
                    ? ""
                    : "node \"" + name
                            + "\" can only create volumes of the kind local with a required node affinity for "
                            + HOST_NAME + " in [" + name + "]";
        } else if (request.isAbout("", "services")) {
            why = request.name().equals(NAME_SERVER) && object.path("spec").path("selector").isEmpty()
                    ? ""
                    : "node \"" + name + "\" can only create the service " + NAME_SERVER;
        }
        if (!why.isEmpty()) {
            throw ApiStatus.forbidden(request.kind().group(), request.kind().plural(), request.name(), why);
        }
    }

    private static String pod(String node, JsonNode pod) {
        if (!pod.path("metadata").path("annotations").has(MIRROR)) {
            return "pod does not have \"" + MIRROR + "\" annotation, node \"" + node + "\" can only create mirror pods";
        }
        if (!pod.path("spec").path("nodeName").asText().equals(node)) {
            return "node \"" + node + "\" can only create pods with spec.nodeName set to itself";
        }
        if (!pod.path("spec").path("serviceAccountName").asText().isEmpty()) {
            return "node \"" + node + "\" can not create pods that reference a service account";
        }
        return References.of(pod).stream().sorted().findFirst()
                .map(reference -> "node \"" + node + "\" can not create pods that reference "
                        + reference.substring(0, reference.indexOf('/')))
                .orElse("");
    }
}
