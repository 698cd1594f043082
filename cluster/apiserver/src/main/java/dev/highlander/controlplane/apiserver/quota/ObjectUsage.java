package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes an object's usage under every resource name that a ResourceQuota can limit.
 *
 * <p>The quota controller applies the same rules to its own view of the cluster.
 */
final class ObjectUsage {
    /** The core resources that a quota can also name without the prefix {@code count/}. */
    private static final Set<String> KNOWN_BY_NAME = Set.of("configmaps", "persistentvolumeclaims", "pods",
            "replicationcontrollers", "resourcequotas", "secrets", "services");
    private static final List<String> STANDARD = List.of("cpu", "memory", "ephemeral-storage");
    private static final String HUGE_PAGES = "hugepages-";

    private ObjectUsage() {}

    /**
     * Returns an object's usage.
     *
     * @param group its API group; empty for the core group
     * @param plural its resource name
     */
    static ResourceList of(String group, String plural, ObjectNode object) {
        Map<String, Quantity> used = new HashMap<>();
        used.put(count(group, plural), ResourceList.ONE);
        if (group.isEmpty() && KNOWN_BY_NAME.contains(plural)) {
            used.put(plural, ResourceList.ONE);
            switch (plural) {
                case "pods" -> pod(object, used);
                case "services" -> service(object.path("spec"), used);
                case "persistentvolumeclaims" -> claim(object, used);
                default -> {
                    // the other kinds have only an object count
                }
            }
        }
        return new ResourceList(used);
    }

    /** Whether objects of a kind can count towards one of a quota's resources. */
    static boolean canUse(String group, String plural, String resource) {
        if (resource.startsWith("count/") || !group.isEmpty()) {
            return resource.equals(count(group, plural));
        }
        boolean storage = resource.equals("requests.storage") || resource.contains(".storageclass.storage.k8s.io/");
        return resource.equals(plural) || switch (plural) {
            case "persistentvolumeclaims" -> storage;
            case "services" -> resource.equals("services.nodeports") || resource.equals("services.loadbalancers");
            case "pods" -> !storage && (resource.startsWith("requests.") || resource.startsWith(HUGE_PAGES)
                    || STANDARD.contains(resource.replace("limits.", "")));
            default -> false;
        };
    }

    private static String count(String group, String plural) {
        return "count/" + plural + (group.isEmpty() ? "" : "." + group);
    }

    private static void pod(ObjectNode pod, Map<String, Quantity> used) {
        if (List.of("Succeeded", "Failed").contains(pod.path("status").path("phase").asText())) {
            used.remove("pods");
            return;
        }
        PodResources resources = PodResources.heldBy(pod);
        compute(resources.requests(), resources.limits(), used);
    }

    /** Records compute usage. Requests also count under their bare names, except for extended resources. */
    static void compute(ResourceList requests, ResourceList limits, Map<String, Quantity> used) {
        requests.all().forEach((name, amount) -> {
            used.put("requests." + name, amount);
            if (STANDARD.contains(name) || name.startsWith(HUGE_PAGES)) {
                used.put(name, amount);
            }
        });
        limits.all().forEach((name, amount) -> {
            if (STANDARD.contains(name)) {
                used.put("limits." + name, amount);
            }
        });
    }

    private static void service(JsonNode spec, Map<String, Quantity> used) {
        String type = spec.path("type").asText();
        int ports = spec.path("ports").size();
        if (type.equals("LoadBalancer")) {
            used.put("services.loadbalancers", ResourceList.ONE);
            if (!spec.path("allocateLoadBalancerNodePorts").asBoolean(true)) {
                ports = 0;
                for (JsonNode port : spec.path("ports")) {
                    ports += port.path("nodePort").asInt(0) > 0 ? 1 : 0;
                }
            }
        }
        if (type.equals("LoadBalancer") || type.equals("NodePort")) {
            used.put("services.nodeports", Quantity.parse(Integer.toString(ports)));
        }
    }

    private static void claim(ObjectNode claim, Map<String, Quantity> used) {
        String storageClass = claim.path("metadata").path("annotations").path("volume.beta.kubernetes.io/storage-class")
                .asText(claim.path("spec").path("storageClassName").asText());
        String ofClass = storageClass + ".storageclass.storage.k8s.io/";
        if (!storageClass.isEmpty()) {
            used.put(ofClass + "persistentvolumeclaims", ResourceList.ONE);
        }
        ResourceList storage = ResourceList.read(claim.path("spec").path("resources").path("requests"))
                .max(ResourceList.read(claim.path("status").path("allocatedResources"))).only(List.of("storage"));
        storage.all().values().forEach(amount -> {
            used.put("requests.storage", amount);
            if (!storageClass.isEmpty()) {
                used.put(ofClass + "requests.storage", amount);
            }
        });
    }
}
