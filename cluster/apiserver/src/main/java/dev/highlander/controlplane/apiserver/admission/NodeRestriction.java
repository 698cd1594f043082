package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.NodeAuthorizer;
import dev.highlander.controlplane.apiserver.access.NodeLeases;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Subresource;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.pki.PkiException;
import dev.highlander.pki.SigningRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Kubernetes' {@code NodeRestriction} admission plugin, extended to our node's volumes and DNS Service. It limits what
 * a node writes, whichever role allows the request. {@link NodeAuthorizer} decides which requests it may make at all.
 */
public final class NodeRestriction implements AdmissionStep {
    private static final Pattern RESERVED_LABEL = Pattern.compile("([^/]*\\.)?(kubernetes|k8s)\\.io/.*");
    private static final Pattern KUBELET_LABEL = Pattern.compile("([^/]*\\.)?(kubelet|node)\\.kubernetes\\.io/.*");
    private static final Set<String> WELL_KNOWN_LABELS = Set.of("kubernetes.io/hostname", "kubernetes.io/os",
            "kubernetes.io/arch", "beta.kubernetes.io/os", "beta.kubernetes.io/arch",
            "beta.kubernetes.io/instance-type",
            "topology.kubernetes.io/zone", "topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/zone",
            "failure-domain.beta.kubernetes.io/region");
    private static final Set<String> KUBELET_SIGNERS = Set.of("kubernetes.io/kubelet-serving",
            "kubernetes.io/kube-apiserver-client-kubelet");
    private static final List<String> RESIZE_STATUS = List.of("capacity", "conditions", "allocatedResources",
            "allocatedResourceStatuses");
    private static final int DNS_PORT = 53;

    private final Authorizer authorizer;

    /** Allows tokens for the audiences that their pod names, and for those that the authorizer grants. */
    public NodeRestriction(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    /** As in Kubernetes, a forbidden change is rejected even where a write to the status would drop it. */
    @Override
    public void validateAsSent(AdmissionRequest request, ClusterReader cluster) {
        validate(request, cluster);
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        String node = NodeAuthorizer.nodeOf(request.user()).orElse(null);
        if (node == null || request.operation() == AdmissionRequest.Operation.CONNECT) {
            return;
        }
        NodeWrite write = new NodeWrite(node, request, cluster);
        write.require(!node.isEmpty(), "has no name");
        switch (request.kind().storage().collection()) {
            case "nodes" -> checkNode(write);
            case "pods" -> NodePodRules.checkPod(write);
            case "serviceaccounts" -> NodePodRules.checkToken(write, authorizer);
            case "leases.coordination.k8s.io" ->
                write.require((request.name().equals(node) && request.namespace().equals("kube-node-lease"))
                        || NodeLeases.isOfServer(node, request.namespace(), request.name())
                        || new NodeLeases(cluster).isLockOf(node, request.namespace(), request.name()),
                        "can only write the Lease of its own name in kube-node-lease, those of its server, and its programs' locks");
            case "csinodes.storage.k8s.io" ->
                write.require(request.name().equals(node), "can only write the CSINode of its own name");
            case "certificatesigningrequests.certificates.k8s.io" -> checkSigningRequest(write);
            case "persistentvolumeclaims" -> checkClaim(write);
            case "persistentvolumes" -> checkVolume(write);
            case "services" -> checkService(write);
            default -> {
                // Authorization alone decides.
            }
        }
    }

    /** With other labels or taints, a node could attract pods and so obtain their Secrets. */
    private static void checkNode(NodeWrite write) {
        String name = write.request().name();
        write.require(name.equals(write.node()), "is not allowed to modify node \"" + name + "\"");
        if (!write.creates() && !write.updates()) {
            return;
        }
        write.require(!write.object().path("spec").hasNonNull("configSource") || write.keeps("/spec/configSource"),
                "is not allowed to set configSource");
        if (write.updates()) {
            write.require(write.keeps("/spec/taints"), "is not allowed to modify taints");
            write.require(write.keeps("/metadata/ownerReferences"), "is not allowed to modify ownerReferences");
        }
        JsonNode labels = write.object().at("/metadata/labels");
        JsonNode before = write.old().at("/metadata/labels");
        List<String> forbidden = Stream.concat(labels.propertyStream(), before.propertyStream()).map(Map.Entry::getKey)
                .filter(key -> !labels.path(key).equals(before.path(key)) && isProtected(key)).distinct().sorted()
                .toList();
        write.require(forbidden.isEmpty(), "is not allowed to modify labels: " + String.join(", ", forbidden));
    }

    private static boolean isProtected(String label) {
        return RESERVED_LABEL.matcher(label).matches() && !KUBELET_LABEL.matcher(label).matches()
                && !WELL_KNOWN_LABELS.contains(label);
    }

    private static void checkSigningRequest(NodeWrite write) {
        JsonNode spec = write.object().path("spec");
        if (!write.creates() || !KUBELET_SIGNERS.contains(spec.path("signerName").asText())) {
            return;
        }
        String user = write.request().user().name();
        try {
            write.require(SigningRequest.read(spec.path("request").asText()).user().equals(user),
                    "can only request a node certificate with CN=" + user);
        } catch (PkiException e) {
            throw ApiStatus.badRequest("spec.request: " + e.getMessage());
        }
    }

    /** A kubelet reports resizes. Our node also hands a claim that it cannot provision back to the scheduler. */
    private static void checkClaim(NodeWrite write) {
        write.require(write.updates(), "can neither create nor delete claims");
        ObjectNode claim = comparable(write.object());
        ObjectNode expected = comparable(write.old());
        if (write.request().subresource().equals(Subresource.STATUS)) {
            claim.withObject("/status").remove(RESIZE_STATUS);
            expected.withObject("/status").remove(RESIZE_STATUS);
            write.require(claim.equals(expected), "can only update these fields of a claim's status: " + RESIZE_STATUS);
        } else {
            expected.withObject("/metadata/annotations").remove(NodeAuthorizer.SELECTED_NODE);
            write.require(NodeAuthorizer.isProvisionerOf(write.node(), write.old()) && claim.equals(expected),
                    "can only remove its own name from a claim's annotation " + NodeAuthorizer.SELECTED_NODE);
        }
    }

    private static ObjectNode comparable(ObjectNode claim) {
        ObjectNode copy = claim.deepCopy();
        copy.withObject("/metadata").remove("managedFields");
        copy.withObject("/metadata").putIfAbsent("annotations", Json.object());
        return copy;
    }

    /** With any other volume, a node could capture a foreign claim or reach another node's files. */
    private static void checkVolume(NodeWrite write) {
        if (!write.creates()) {
            return;
        }
        write.require(NodeAuthorizer.isDirectoryOf(write.node(), write.object()),
                "can only create local volumes with a required node affinity for its own kubernetes.io/hostname");
        JsonNode reference = write.object().at("/spec/claimRef");
        ObjectNode claim = write.cluster().get("persistentvolumeclaims", reference.path("namespace").asText(),
                reference.path("name").asText());
        write.require(
                claim != null && NodeAuthorizer.isProvisionerOf(write.node(), claim)
                        && claim.at("/metadata/uid").equals(reference.path("uid")),
                "can only create volumes whose claimRef is a claim that it was selected for");
    }

    private static void checkService(NodeWrite write) {
        if (!write.creates()) {
            return;
        }
        JsonNode spec = write.object().path("spec");
        write.require(write.request().name().equals("kube-dns") && spec.path("type").asText().equals("ClusterIP")
                && spec.path("selector").isEmpty() && spec.path("externalIPs").isEmpty()
                && spec.path("ports").valueStream().allMatch(port -> port.path("port").asInt() == DNS_PORT),
                "can only create the service kube-dns, with a cluster IP, port 53 and no selector");
    }
}
