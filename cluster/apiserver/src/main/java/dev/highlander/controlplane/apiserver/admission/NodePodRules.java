package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.access.Attributes;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.access.References;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The rules of {@link NodeRestriction} for pods and their tokens. */
final class NodePodRules {
    static final String MIRROR = "kubernetes.io/config.mirror";
    private static final String CLAIMS = "persistentvolumeclaims";
    /** The volume types that Kubernetes translates to CSI drivers, and this server does not. */
    private static final List<String> IN_TREE = List.of("awsElasticBlockStore", "azureDisk", "azureFile", "cinder",
            "gcePersistentDisk", "portworxVolume", "vsphereVolume");

    private NodePodRules() {}

    static void checkPod(NodeWrite write) {
        AdmissionRequest request = write.request();
        switch (request.subresource()) {
            case "" -> {
                write.require(!write.updates(), "can only update the status of pods");
                if (write.creates()) {
                    checkMirrorPod(write);
                } else {
                    requireOwn(write, write.old(), "delete");
                }
            }
            case "status" -> {
                requireOwn(write, write.old(), "update");
                write.require(write.keeps("/metadata/labels"), "cannot change a pod's labels");
                write.require(write.keeps("/status/resourceClaimStatuses"), "cannot change resourceClaimStatuses");
            }
            case "eviction" -> requireOwn(write, write.existing("pods", request.namespace(), request.name()), "evict");
            default -> write.require(false, "cannot use pods/" + request.subresource());
        }
    }

    private static void requireOwn(NodeWrite write, JsonNode pod, String action) {
        write.require(pod.at("/spec/nodeName").asText().equals(write.node()),
                "can only " + action + " pods with spec.nodeName set to itself");
    }

    private static void checkMirrorPod(NodeWrite write) {
        ObjectNode pod = write.object();
        write.require(pod.at("/metadata/annotations").has(MIRROR),
                "can only create mirror pods, which have the annotation " + MIRROR);
        requireOwn(write, pod, "create");
        JsonNode owners = pod.at("/metadata/ownerReferences");
        JsonNode owner = owners.path(0);
        write.require(
                owners.size() == 1 && owner.path("apiVersion").asText().equals("v1")
                        && owner.path("kind").asText().equals("Node")
                        && owner.path("name").asText().equals(write.node()) && owner.path("controller").asBoolean()
                        && !owner.path("blockOwnerDeletion").asBoolean()
                        && owner.path("uid").equals(write.existing("nodes", "", write.node()).at("/metadata/uid")),
                "can only create pods whose one owner is its Node, as controller and without blockOwnerDeletion");
        Set<String> referenced = referencedResources(pod);
        write.require(referenced.isEmpty(), "can not create pods that reference " + String.join(", ", referenced));
    }

    /** The resources, such as {@code secrets}, of which a pod needs an object. */
    static Set<String> referencedResources(JsonNode pod) {
        Set<String> resources = new TreeSet<>();
        References.of(pod).forEach(reference -> resources.add(reference.substring(0, reference.indexOf('/'))));
        if (!pod.at("/spec/serviceAccountName").asText().isEmpty()
                || !projections(pod, "serviceAccountToken").isEmpty()) {
            resources.add("serviceaccounts");
        }
        if (!projections(pod, "clusterTrustBundle").isEmpty()) {
            resources.add("clustertrustbundles");
        }
        if (!pod.at("/spec/resourceClaims").isEmpty()) {
            resources.add("resourceclaims");
        }
        for (JsonNode volume : pod.at("/spec/volumes")) {
            if (volume.has("csi")) {
                resources.add("csidrivers");
            } else if (volume.has("glusterfs")) {
                resources.add("endpoints");
            }
        }
        return resources;
    }

    static void checkToken(NodeWrite write, Authorizer authorizer) {
        AdmissionRequest request = write.request();
        if (!request.subresource().equals("token")) {
            return;
        }
        JsonNode bound = write.object().at("/spec/boundObjectRef");
        write.require(bound.path("apiVersion").asText().equals("v1") && bound.path("kind").asText().equals("Pod")
                && !bound.path("name").asText().isEmpty() && !bound.path("uid").asText().isEmpty(),
                "can only request tokens that are bound to a pod's name and UID");
        ObjectNode pod = write.existing("pods", request.namespace(), bound.path("name").asText());
        write.require(pod.at("/metadata/uid").equals(bound.path("uid")),
                "requested a token for a pod that now has another UID");
        requireOwn(write, pod, "request tokens for");
        JsonNode audiences = write.object().at("/spec/audiences");
        write.require(audiences.size() <= 1, "can only request tokens for one audience");
        String audience = audiences.path(0).asText();
        Attributes grant = new Attributes("request-serviceaccounts-token-audience", "", audience, "",
                request.namespace(), request.name(), "");
        write.require(
                needsAudience(write, pod, audience) || authorizer.authorize(request.user(), grant).allowed(),
                "cannot request a token for audience \"" + audience + "\", which no volume of the pod needs");
    }

    /** Whether a volume needs the audience. Rejects the request if a missing object leaves that open. */
    private static boolean needsAudience(NodeWrite write, ObjectNode pod, String audience) {
        List<JsonNode> tokens = new ArrayList<>(projections(pod, "serviceAccountToken"));
        List<String> problems = new ArrayList<>();
        for (JsonNode source : volumeSources(pod, write.cluster(), problems)) {
            String name = source.at("/csi/driver").asText();
            ObjectNode driver = write.cluster().get("csidrivers.storage.k8s.io", "", name);
            if (driver != null) {
                driver.at("/spec/tokenRequests").forEach(tokens::add);
            } else if (!name.isEmpty()) {
                problems.add("CSIDriver \"" + name + "\" does not exist");
            } else if (IN_TREE.stream().anyMatch(source::has)) {
                problems.add("the pod has an in-tree volume in place of a CSI volume");
            }
        }
        boolean needed = tokens.stream().anyMatch(token -> token.path("audience").asText().equals(audience));
        write.require(needed || problems.isEmpty(),
                "cannot request a token for audience \"" + audience + "\" while " + String.join(" and ", problems));
        return needed;
    }

    /** The pod's volumes, and the specs of the PersistentVolumes behind its claims. Failed lookups add problems. */
    private static List<JsonNode> volumeSources(ObjectNode pod, ClusterReader cluster, List<String> problems) {
        List<JsonNode> sources = new ArrayList<>();
        pod.at("/spec/volumes").forEach(sources::add);
        for (String reference : References.of(pod)) {
            if (reference.startsWith(CLAIMS + "/")) {
                String name = reference.substring(CLAIMS.length() + 1);
                ObjectNode claim = cluster.get(CLAIMS, pod.at("/metadata/namespace").asText(), name);
                ObjectNode volume = claim == null
                        ? null
                        : cluster.get("persistentvolumes", "", claim.at("/spec/volumeName").asText());
                if (volume != null) {
                    sources.add(volume.path("spec"));
                } else {
                    problems.add("claim \"" + name + "\" " + (claim == null ? "does not exist" : "has no volume"));
                }
            }
        }
        return sources;
    }

    private static List<JsonNode> projections(JsonNode pod, String type) {
        return pod.at("/spec/volumes").valueStream().flatMap(volume -> volume.at("/projected/sources").valueStream())
                .map(source -> source.path(type)).filter(JsonNode::isObject).toList();
    }
}
