package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.PodAdmission;
import dev.highlander.controlplane.apiserver.kinds.rules.Tree;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Kubernetes' {@code Priority} admission plugin: sets a pod's priority from its PriorityClass, or else from the global
 * default class, or else to zero.
 */
public final class Priorities implements AdmissionStep {
    private static final String CLASSES = "priorityclasses.scheduling.k8s.io";

    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode pod = request.object();
        if (!request.isAbout("", "pods") || pod == null) {
            return;
        }
        if (request.old() != null) {
            for (String field : List.of("priority", "preemptionPolicy")) {
                JsonNode given = Tree.value(Tree.view(request.old(), "spec"), field);
                if (given != null) {
                    Tree.make(pod, "spec").putIfAbsent(field, given);
                }
            }
            return;
        }
        String name = pod.path("spec").path("priorityClassName").asText();
        ObjectNode priorityClass = name.isEmpty() ? defaultClass(cluster) : cluster.get(CLASSES, "", name);
        if (priorityClass == null && !name.isEmpty()) {
            throw ApiStatus.forbidden("", "pods", request.name(), "no PriorityClass with name " + name + " was found");
        }
        if (!PodAdmission.priority(pod, priorityClass)) {
            throw ApiStatus.forbidden("", "pods", request.name(), "the integer value of priority ("
                    + pod.path("spec").path("priority")
                    + ") must not be provided in pod spec; priority admission controller "
                    + "computed " + (priorityClass == null ? 0 : priorityClass.path("value").asInt(0))
                    + " from the given PriorityClass name");
        }
        String policy = priorityClass == null ? "PreemptLowerPriority" : Tree.text(priorityClass, "preemptionPolicy");
        String asked = pod.at("/spec/preemptionPolicy").asText();
        if (!asked.equals(policy)) {
            throw ApiStatus.forbidden("", "pods", request.name(), "the string value of PreemptionPolicy (" + asked
                    + ") must not be provided in pod spec; priority admission controller computed " + policy
                    + " from the given PriorityClass name");
        }
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        if (!request.isAbout("scheduling.k8s.io", "priorityclasses") || !Tree.flag(request.object(), "globalDefault")
                || Tree.flag(request.old(), "globalDefault")) {
            return;
        }
        ObjectNode other = defaultClass(cluster);
        if (other != null) {
            throw ApiStatus.forbidden("scheduling.k8s.io", "priorityclasses", request.name(), "PriorityClass "
                    + other.at("/metadata/name").asText()
                    + " is already marked as default. Only one default can exist");
        }
    }

    private static @Nullable ObjectNode defaultClass(ClusterReader cluster) {
        return cluster.list(CLASSES, "").stream().filter(candidate -> Tree.flag(candidate, "globalDefault"))
                .min(Comparator.comparingLong(candidate -> Tree.number(candidate, "value"))).orElse(null);
    }
}
