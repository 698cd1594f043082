package dev.highlander.controlplane.apiserver.quota;

import dev.highlander.controlplane.apiserver.kinds.rules.PodParts;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.admission.AdmissionStep;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Kubernetes' {@code LimitRanger} admission plugin. Applies default requests and limits to containers, and rejects
 * containers, pods and claims outside the namespace's LimitRanges.
 */
public final class LimitRanges implements AdmissionStep {
    private static final String RANGES = "limitranges";
    private static final String NOTE = "kubernetes.io/limit-ranger";

    public LimitRanges() {}

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode pod = request.object();
        if (pod == null || !isNewPod(request)) {
            return;
        }
        for (ObjectNode range : cluster.list(RANGES, request.namespace())) {
            List<String> notes = new ArrayList<>();
            for (JsonNode limit : range.path("spec").path("limits")) {
                if (limit.path("type").asText().equals("Container")) {
                    fill(pod, limit, notes);
                }
            }
            if (!notes.isEmpty()) {
                pod.withObject("/metadata/annotations").put(NOTE,
                        "LimitRanger plugin set: " + String.join("; ", notes));
            }
        }
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode object = request.object();
        boolean claim = request.isAbout("", "persistentvolumeclaims");
        if (object == null || !(isNewPod(request) || claim || request.subresource().equals(PodParts.RESIZE))) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (ObjectNode range : cluster.list(RANGES, request.namespace())) {
            for (JsonNode limit : range.path("spec").path("limits")) {
                check(object, limit, claim, problems);
            }
        }
        if (!problems.isEmpty()) {
            throw ApiStatus.forbidden("", request.kind().plural(), request.name(), problems.size() == 1
                    ? problems.getFirst()
                    : "[" + String.join(", ", problems) + "]");
        }
    }

    private static boolean isNewPod(AdmissionRequest request) {
        return request.operation() == Operation.CREATE && request.isAbout("", "pods");
    }

    private static void fill(ObjectNode pod, JsonNode limit, List<String> notes) {
        for (String list : List.of("containers", "initContainers")) {
            String what = list.equals("containers") ? "container " : "init container ";
            for (JsonNode container : pod.path("spec").path(list)) {
                String name = what + container.path("name").asText();
                note(fill(container, "requests", limit.path("defaultRequest")), "request for " + name, notes);
                note(fill(container, "limits", limit.path("default")), "limit for " + name, notes);
            }
        }
    }

    /** Applies the defaults, and returns the names of the resources that were set. */
    private static Set<String> fill(JsonNode container, String side, JsonNode defaults) {
        Set<String> filled = new TreeSet<>();
        for (Map.Entry<String, JsonNode> amount : defaults.properties()) {
            if (!container.path("resources").path(side).has(amount.getKey())) {
                ((ObjectNode) container).withObject("/resources").withObject("/" + side).set(amount.getKey(),
                        amount.getValue());
                filled.add(amount.getKey());
            }
        }
        return filled;
    }

    private static void note(Set<String> filled, String what, List<String> notes) {
        if (!filled.isEmpty()) {
            notes.add(String.join(", ", filled) + " " + what);
        }
    }

    private static void check(ObjectNode object, JsonNode limit, boolean claim, List<String> problems) {
        String type = limit.path("type").asText();
        if (claim) {
            if (type.equals("PersistentVolumeClaim")) {
                LimitRangeItem.of(limit).checkRequests(PodResources.of(object.path("spec"), "requests"), problems);
            }
            return;
        }
        if (type.equals("Pod")) {
            PodResources sum = PodResources.of(object);
            LimitRangeItem.of(limit).check(sum.requests(), sum.limits(), problems);
        } else if (type.equals("Container")) {
            for (String list : List.of("containers", "initContainers")) {
                for (JsonNode container : object.path("spec").path(list)) {
                    LimitRangeItem.of(limit).check(PodResources.of(container, "requests"),
                            PodResources.of(container, "limits"), problems);
                }
            }
        }
    }
}
