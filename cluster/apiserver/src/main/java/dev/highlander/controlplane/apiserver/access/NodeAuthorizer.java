package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.identity.User;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Kubernetes' Node authorizer. A node may manage its own Node, its Lease and the pods bound to it, and read the objects
 * that those pods need. This limits the damage from one node's stolen certificate.
 *
 * <p>A node is a user {@code system:node:NAME} in the group {@code system:nodes}.
 */
public final class NodeAuthorizer implements Authorizer {
    /** The group of all nodes. */
    public static final String NODES = "system:nodes";
    /** The annotation with the node that is to provision a claim. */
    public static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

    private static final String USER = "system:node:";
    private static final String HOST_NAME = "kubernetes.io/hostname";

    private final ClusterReader cluster;
    private final NodeRelations relations;

    public NodeAuthorizer(ClusterReader cluster) {
        this.cluster = cluster;
        this.relations = new NodeRelations(cluster);
    }

    @Override
    public Decision authorize(User user, Attributes asked) {
        String node = nodeOf(user).orElse("");
        if (node.isEmpty()) {
            return Decision.deny("");
        }
        return kubeletMay(node, asked) || agentMay(node, asked)
                ? Decision.allow("")
                : Decision.deny("node '" + node + "' may use only its own objects and those that its pods need");
    }

    /** Returns the user's node name, or empty if the user is not a node. */
    public static Optional<String> nodeOf(User user) {
        return user.isIn(NODES) && user.name().startsWith(USER)
                ? Optional.of(user.name().substring(USER.length()))
                : Optional.empty();
    }

    /** Whether a PersistentVolume is a local volume with affinity to exactly this node. */
    public static boolean isDirectoryOf(String node, JsonNode volume) {
        JsonNode terms = volume.path("spec").path("nodeAffinity").path("required").path("nodeSelectorTerms");
        JsonNode expression = terms.path(0).path("matchExpressions").path(0);
        return volume.path("spec").has("local") && terms.size() == 1
                && terms.path(0).path("matchExpressions").size() == 1
                && expression.path("key").asText().equals(HOST_NAME)
                && expression.path("operator").asText().equals("In")
                && expression.path("values").size() == 1 && expression.path("values").path(0).asText().equals(node);
    }

    /** Whether the scheduler has chosen this node to provision a claim. */
    public static boolean isProvisionerOf(String node, @Nullable JsonNode claim) {
        return claim != null && claim.path("metadata").path("annotations").path(SELECTED_NODE).asText().equals(node);
    }

    /** Kubernetes' rules. {@code NodeRestriction} limits the writes to the node's own objects. */
    private boolean kubeletMay(String node, Attributes asked) {
        boolean own = asked.name().equals(node);
        return switch (key(asked)) {
            case ":nodes" -> is(asked, "create", "update", "patch") || (reads(asked) && own);
            case ":nodes/status", ":pods/status" -> is(asked, "update", "patch");
            case ":pods" -> is(asked, "create", "delete") || (reads(asked) && relations.isRelated(node, asked))
                    || (is(asked, "list", "watch")
                            && Attributes.selected(asked.fields(), "spec.nodeName").equals(node));
            case ":secrets", ":configmaps" -> reads(asked) && relations.isRelated(node, asked);
            case ":persistentvolumeclaims", ":serviceaccounts", "storage.k8s.io:volumeattachments" ->
                is(asked, "get") && relations.isRelated(node, asked);
            case ":persistentvolumeclaims/status" -> is(asked, "update", "patch") && relations.isRelated(node, asked);
            case ":serviceaccounts/token" -> is(asked, "create") && relations.isRelated(node, asked);
            case "coordination.k8s.io:leases" -> asked.namespace().equals("kube-node-lease") && managesOwn(asked, own);
            case "storage.k8s.io:csinodes" -> managesOwn(asked, own);
            case ":events" -> is(asked, "create", "update", "patch");
            case ":endpoints" -> is(asked, "get");
            case ":services", "storage.k8s.io:csidrivers", "node.k8s.io:runtimeclasses" -> reads(asked);
            case "certificates.k8s.io:certificatesigningrequests" -> reads(asked) || is(asked, "create");
            case ":pods/eviction", "authentication.k8s.io:tokenreviews", "authorization.k8s.io:subjectaccessreviews",
                    "authorization.k8s.io:localsubjectaccessreviews" ->
                is(asked, "create");
            default -> false;
        };
    }

    /** What our agent needs as Service proxy, cluster DNS and volume provisioner, and for failover. docs/security.md lists these. */
    private boolean agentMay(String node, Attributes asked) {
        return switch (key(asked)) {
            case ":namespaces", "discovery.k8s.io:endpointslices" -> is(asked, "list", "watch");
            case ":services" -> is(asked, "create") && asked.namespace().equals("kube-system");
            case "storage.k8s.io:storageclasses" -> is(asked, "get");
            case "coordination.k8s.io:leases" -> NodeLeases.isOfServer(node, asked.namespace(), asked.name())
                    ? is(asked, "get", "create", "update", "patch")
                    : is(asked, "get", "patch")
                            && new NodeLeases(cluster).isLockOf(node, asked.namespace(), asked.name());
            case ":persistentvolumeclaims" -> is(asked, "list", "watch") || (is(asked, "patch")
                    && isProvisionerOf(node, cluster.get("persistentvolumeclaims", asked.namespace(), asked.name())));
            case ":persistentvolumes" ->
                reads(asked) || is(asked, "create") || (is(asked, "delete") && isReleasedDirectory(node, asked.name()));
            default -> false;
        };
    }

    private boolean isReleasedDirectory(String node, String name) {
        ObjectNode volume = cluster.get("persistentvolumes", "", name);
        return volume != null && isDirectoryOf(node, volume) && volume.at("/status/phase").asText().equals("Released");
    }

    private static String key(Attributes asked) {
        return asked.group() + ":" + asked.resourceAndSubresource();
    }

    private static boolean managesOwn(Attributes asked, boolean own) {
        return is(asked, "create") || (own && is(asked, "get", "update", "patch", "delete"));
    }

    private static boolean reads(Attributes asked) {
        return is(asked, "get", "list", "watch");
    }

    private static boolean is(Attributes asked, String... verbs) {
        return Arrays.asList(verbs).contains(asked.verb());
    }
}
