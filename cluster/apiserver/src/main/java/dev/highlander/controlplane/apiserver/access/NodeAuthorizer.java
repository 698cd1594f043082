package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.identity.User;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Kubernetes' Node authorizer. A node may manage its own Node, its Lease and the pods bound to it, and read the objects
 * that those pods need. This limits the damage from one node's stolen certificate.
 *
 * <p>A node is a user {@code system:node:NAME} in the group {@code system:nodes}.
 */
public final class NodeAuthorizer implements Authorizer {
    /** The group of all nodes. */
    public static final String NODES = "system:nodes";

    private static final String USER = "system:node:";
    private static final String HOST_NAME = "kubernetes.io/hostname";
    private static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";
    private static final Set<String> READ = Set.of("get", "list", "watch");

    private final ClusterReader cluster;

    public NodeAuthorizer(ClusterReader cluster) {
        this.cluster = cluster;
    }

    @Override
    public Decision authorize(User user, Attributes asked) {
        return nodeOf(user).map(node -> authorize(node, asked)).orElseGet(() -> Decision.deny(""));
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

    private Decision authorize(String node, Attributes asked) {
        return switch (asked.resource()) {
            case "nodes" -> decide(asked.name().equals(node) || asked.verb().equals("create"),
                    "node '" + node + "' can only read and change its own Node object");
            case "leases" -> decide(asked.namespace().equals("kube-node-lease")
                    && (asked.name().equals(node) || asked.verb().equals("create")),
                    "node '" + node + "' can only use its own lease");
            case "pods" -> pods(node, asked);
            case "secrets", "configmaps" -> decide(READ.contains(asked.verb())
                    && !asked.name().isEmpty() && isNeeded(node, asked),
                    "no relationship found between node '" + node + "' and this object");
            // Nodes provision local volumes. Claims and volumes hold no secrets, so a node may read all of them.
            case "persistentvolumeclaims" -> decide(READ.contains(asked.verb())
                    || (asked.verb().equals("patch") && asked.subresource().isEmpty() && isPlaced(node, asked)),
                    "the claim is not assigned to node '" + node + "'");
            case "persistentvolumes" -> decide(READ.contains(asked.verb()) || asked.verb().equals("create")
                    || (asked.verb().equals("delete") && holdsVolume(node, asked.name())),
                    "the volume is not a local volume of node '" + node + "'");
            case "serviceaccounts" -> decide(asked.subresource().equals("token") && asked.verb().equals("create")
                    && anyPod(node, asked.namespace(), pod -> pod.path("spec").path("serviceAccountName").asText()
                            .equals(asked.name())),
                    "node '" + node + "' runs no pod of this service account");
            case "events" -> decide(!READ.contains(asked.verb()) && !asked.verb().startsWith("delete"), "");
            // Nodes run the service proxy and cluster DNS.
            case "services" -> decide(READ.contains(asked.verb())
                    || (asked.verb().equals("create") && asked.namespace().equals("kube-system")), "");
            case "endpointslices", "namespaces", "runtimeclasses", "csidrivers", "storageclasses" ->
                decide(READ.contains(asked.verb()), "");
            default -> Decision.deny("");
        };
    }

    private static Decision decide(boolean allowed, String why) {
        return allowed ? Decision.allow("") : Decision.deny(why);
    }

    private Decision pods(String node, Attributes asked) {
        if (asked.name().isEmpty()) {
            if (asked.verb().equals("create")) {
                return Decision.allow(""); // NodeRestriction admits only mirror pods
            }
            // Require the node's own selector: other nodes' pods would reveal the names of their Secrets.
            return decide(READ.contains(asked.verb()) && selectsNode(asked.fields(), node),
                    "can only list and watch pods with field selector spec.nodeName=" + node);
        }
        ObjectNode pod = cluster.get("pods", asked.namespace(), asked.name());
        boolean own = pod != null && isOn(node, pod);
        boolean may = switch (asked.subresource()) {
            case "" -> Set.of("get", "delete").contains(asked.verb());
            case "status" -> Set.of("get", "update", "patch").contains(asked.verb());
            case "eviction" -> asked.verb().equals("create");
            default -> false;
        };
        // Allow requests for a missing pod: the 404 reveals nothing.
        return decide(may && (own || pod == null), "pod is not bound to node '" + node + "'");
    }

    /** A backslash could escape a comma, and so hide the term in another term's value. */
    private static boolean selectsNode(String selector, String node) {
        return !selector.contains("\\") && List.of(selector.split(",", -1)).contains("spec.nodeName=" + node);
    }

    private boolean isNeeded(String node, Attributes asked) {
        return anyPod(node, asked.namespace(),
                pod -> References.of(pod).contains(asked.resource() + "/" + asked.name()));
    }

    private boolean isPlaced(String node, Attributes asked) {
        ObjectNode claim = cluster.get("persistentvolumeclaims", asked.namespace(), asked.name());
        return claim != null
                && claim.path("metadata").path("annotations").path(SELECTED_NODE).asText().equals(node);
    }

    private boolean holdsVolume(String node, String name) {
        ObjectNode volume = cluster.get("persistentvolumes", "", name);
        return volume != null && isDirectoryOf(node, volume);
    }

    private boolean anyPod(String node, String namespace, Predicate<ObjectNode> condition) {
        return cluster.list("pods", namespace).stream().anyMatch(pod -> isOn(node, pod) && condition.test(pod));
    }

    private static boolean isOn(String node, JsonNode pod) {
        return pod.path("spec").path("nodeName").asText().equals(node);
    }
}
