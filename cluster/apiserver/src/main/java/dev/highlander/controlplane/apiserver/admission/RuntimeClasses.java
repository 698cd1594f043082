package dev.highlander.controlplane.apiserver.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.admission.AdmissionRequest.Operation;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.kinds.rules.Tree;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.StatusException;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Kubernetes' {@code RuntimeClass} admission plugin: a new pod's class must exist, and gives it its overhead and scheduling constraints. */
public final class RuntimeClasses implements AdmissionStep {
    @Override
    public void mutate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode spec = newPodSpec(request);
        ObjectNode runtimeClass = spec == null ? null : runtimeClass(request, spec, cluster);
        if (spec == null || runtimeClass == null) {
            return;
        }
        if (Tree.view(spec, "overhead").isEmpty() && !overhead(runtimeClass).isEmpty()) {
            spec.set("overhead", overhead(runtimeClass).deepCopy());
        }
        checkOverhead(request, spec, runtimeClass);
        ObjectNode scheduling = Tree.view(runtimeClass, "scheduling");
        Tree.view(scheduling, "nodeSelector").forEachEntry((key, value) -> {
            JsonNode own = Tree.make(spec, "nodeSelector").putIfAbsent(key, value);
            if (own != null && !own.equals(value)) {
                throw rejected(request,
                        "conflict: runtimeClass.scheduling.nodeSelector[" + key + "] = " + value.asText()
                                + "; pod.spec.nodeSelector[" + key + "] = " + own.asText());
            }
        });
        for (JsonNode toleration : Tree.list(scheduling, "tolerations")) {
            if (Tree.list(spec, "tolerations").valueStream().noneMatch(toleration::equals)) {
                spec.withArrayProperty("tolerations").add(toleration.<JsonNode>deepCopy());
            }
        }
    }

    @Override
    public void validate(AdmissionRequest request, ClusterReader cluster) {
        ObjectNode spec = newPodSpec(request);
        if (spec != null) {
            ObjectNode runtimeClass = runtimeClass(request, spec, cluster);
            checkOverhead(request, spec, runtimeClass);
            if (overhead(runtimeClass).isEmpty() && !Tree.view(spec, "overhead").isEmpty()) {
                throw rejected(request,
                        "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead");
            }
        }
    }

    private static @Nullable ObjectNode newPodSpec(AdmissionRequest request) {
        return request.operation() == Operation.CREATE && request.isAbout("", "pods")
                ? Tree.object(request.object(), "spec")
                : null;
    }

    private static @Nullable ObjectNode runtimeClass(AdmissionRequest request, ObjectNode spec, ClusterReader cluster) {
        String name = Tree.text(spec, "runtimeClassName");
        ObjectNode found = cluster.get("runtimeclasses.node.k8s.io", "", name);
        if (found == null && Tree.has(spec, "runtimeClassName")) {
            throw rejected(request, "pod rejected: RuntimeClass \"" + name + "\" not found");
        }
        return found;
    }

    private static ObjectNode overhead(@Nullable ObjectNode runtimeClass) {
        return Tree.view(Tree.view(runtimeClass, "overhead"), "podFixed");
    }

    private static void checkOverhead(AdmissionRequest request, ObjectNode spec, @Nullable ObjectNode runtimeClass) {
        Comparator<JsonNode> byAmount = Comparator.comparing(amount -> Quantity.parse(amount.asText()));
        if (!overhead(runtimeClass).isEmpty()
                && !overhead(runtimeClass).equals(byAmount, Tree.view(spec, "overhead"))) {
            throw rejected(request, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
        }
    }

    private static StatusException rejected(AdmissionRequest request, String why) {
        return ApiStatus.forbidden("", "pods", request.name(), why);
    }
}
