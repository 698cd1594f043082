package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ResourceQuota usage that one write adds.
 *
 * @param group the object's API group
 * @param plural its resource name
 * @param object the new object
 * @param old the stored object; null for a creation
 */
record Charge(String group, String plural, ObjectNode object, @Nullable ObjectNode old) {
    /** If a quota limits one of these, the pod or every container must specify it. */
    private static final Set<String> MUST_BE_SPECIFIED = Set.of("cpu", "memory", "requests.cpu", "requests.memory",
            "limits.cpu", "limits.memory");

    /** A quota rejects the write. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        RefusedException(String message) {
            super(message);
        }
    }

    /**
     * Returns a quota's usage with this charge added.
     *
     * @param quota the ResourceQuota
     * @param used its usage so far
     * @return the new usage, or null if the quota does not apply
     * @throws RefusedException if the quota rejects the write
     */
    @Nullable
    ResourceList addTo(ObjectNode quota, ResourceList used) throws RefusedException {
        String name = quota.path("metadata").path("name").asText();
        // As in Kubernetes, a quota is not enforced until its controller has set status.hard.
        ResourceList hard = ResourceList.read(quota.path("status").path("hard"));
        boolean pod = group.isEmpty() && plural.equals("pods");
        if (!QuotaScopes.match(quota, pod, object)) {
            return null;
        }
        if (pod) {
            requireSpecified(name, hard);
        }
        ResourceList usage = ObjectUsage.of(group, plural, object);
        if (old != null && QuotaScopes.match(quota, pod, old)) {
            usage = usage.minus(ObjectUsage.of(group, plural, old));
        }
        ResourceList bounded = hard.only(usage.all().keySet());
        // A decrease releases nothing here, because the write may still fail.
        ResourceList added = usage.positive().only(bounded.all().keySet());
        Set<String> uncounted = new TreeSet<>(hard.all().keySet());
        uncounted.removeIf(resource -> !ObjectUsage.canUse(group, plural, resource));
        uncounted.removeAll(used.all().keySet());
        if (!uncounted.isEmpty()) {
            throw new RefusedException(
                    "status unknown for quota: " + name + ", resources: " + String.join(",", uncounted));
        }
        if (added.isEmpty()) {
            return null;
        }
        ResourceList after = used.plus(added);
        Set<String> exceeded = new TreeSet<>();
        for (Map.Entry<String, Quantity> one : added.all().entrySet()) {
            Quantity limit = bounded.all().get(one.getKey());
            Quantity sum = after.all().get(one.getKey());
            if (limit != null && sum != null && sum.compareTo(limit) > 0) {
                exceeded.add(one.getKey());
            }
        }
        if (!exceeded.isEmpty()) {
            throw new RefusedException("exceeded quota: " + name + ", requested: " + added.only(exceeded) + ", used: "
                    + used.only(exceeded) + ", limited: " + bounded.only(exceeded));
        }
        return after;
    }

    private void requireSpecified(String quota, ResourceList hard) throws RefusedException {
        Set<String> asked = new TreeSet<>(hard.all().keySet());
        asked.retainAll(MUST_BE_SPECIFIED);
        Map<String, Quantity> ofPod = new TreeMap<>();
        ObjectUsage.compute(PodResources.of(object.path("spec"), "requests"),
                PodResources.of(object.path("spec"), "limits"), ofPod);
        asked.removeAll(ofPod.keySet());
        Map<String, Set<String>> missing = new TreeMap<>();
        for (String list : List.of("containers", "initContainers")) {
            for (JsonNode container : object.path("spec").path(list)) {
                Map<String, Quantity> said = new TreeMap<>();
                ObjectUsage.compute(PodResources.of(container, "requests"), PodResources.of(container, "limits"),
                        said);
                asked.stream().filter(resource -> !said.containsKey(resource)).forEach(resource -> missing
                        .computeIfAbsent(resource, _ -> new TreeSet<>()).add(container.path("name").asText()));
            }
        }
        if (!missing.isEmpty()) {
            List<String> parts = new ArrayList<>();
            missing.forEach((resource, containers) -> parts.add(resource + " for: " + String.join(",", containers)));
            throw new RefusedException("failed quota: " + quota + ": must specify " + String.join("; ", parts));
        }
    }
}
