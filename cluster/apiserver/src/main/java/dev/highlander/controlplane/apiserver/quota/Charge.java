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
 * What one write adds to what a namespace uses. Pure.
 *
 * @param pod whether it is about a pod
 * @param object the object as it is to be
 * @param usage what it adds; for a change, what it adds to what the object used before
 */
record Charge(boolean pod, ObjectNode object, Amounts usage) {
    /** Each container must say how much of these it needs if a quota counts them. */
    private static final Set<String> TO_BE_SAID = Set.of("cpu", "memory", "requests.cpu", "requests.memory",
            "limits.cpu", "limits.memory");

    /** A quota that does not allow the write; the message says why. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        RefusedException(String message) {
            super(message);
        }
    }

    /**
     * What a quota has counted once this is added.
     *
     * @param quota the quota
     * @param used what it has counted so far
     * @return null if this does not concern the quota
     * @throws RefusedException the quota does not allow it
     */
    @Nullable
    Amounts addTo(ObjectNode quota, Amounts used) throws RefusedException {
        String name = quota.path("metadata").path("name").asText();
        // A quota that nobody has counted for yet bounds nothing, as in Kubernetes.
        Amounts hard = Amounts.read(quota.path("status").path("hard"));
        Amounts bounded = hard.only(usage.all().keySet());
        if (!QuotaScopes.match(quota, pod, object)) {
            return null;
        }
        if (pod) {
            requireSaid(name, hard);
        }
        Amounts added = usage.withoutZeros().only(bounded.all().keySet());
        if (added.isEmpty()) {
            return null;
        }
        Set<String> uncounted = new TreeSet<>(bounded.all().keySet());
        uncounted.removeAll(used.all().keySet());
        if (!uncounted.isEmpty()) {
            throw new RefusedException(
                    "status unknown for quota: " + name + ", resources: " + String.join(",", uncounted));
        }
        Amounts after = used.plus(added);
        Set<String> exceeded = new TreeSet<>();
        for (Map.Entry<String, Quantity> one : added.all().entrySet()) {
            Quantity limit = bounded.all().get(one.getKey());
            Quantity sum = after.all().get(one.getKey());
            // What is given back is welcome, however much is left.
            if (one.getValue().signum() > 0 && limit != null && sum != null && sum.compareTo(limit) > 0) {
                exceeded.add(one.getKey());
            }
        }
        if (!exceeded.isEmpty()) {
            throw new RefusedException("exceeded quota: " + name + ", requested: " + added.only(exceeded) + ", used: "
                    + used.only(exceeded) + ", limited: " + bounded.only(exceeded));
        }
        return after;
    }

    private void requireSaid(String quota, Amounts hard) throws RefusedException {
        Set<String> asked = new TreeSet<>(hard.all().keySet());
        asked.retainAll(TO_BE_SAID);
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
