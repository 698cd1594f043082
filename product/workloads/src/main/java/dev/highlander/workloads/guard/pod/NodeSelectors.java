package dev.highlander.workloads.guard.pod;

import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells to which nodes a pod or a PersistentVolume is tied. */
public final class NodeSelectors {
    private static final String HOSTNAME = "kubernetes.io/hostname";
    private static final Set<String> HOST_KEYS = Set.of(HOSTNAME, "metadata.name");

    private NodeSelectors() {}

    /** Whether a pod's node selector or required node affinity allows only one host. */
    public static boolean selectsOneNode(PodSpec pod) {
        NodeAffinity affinity = pod.getAffinity() == null ? null : pod.getAffinity().getNodeAffinity();
        return pod.getNodeSelector().containsKey(HOSTNAME)
                || (affinity != null && namesOneHost(affinity.getRequiredDuringSchedulingIgnoredDuringExecution()));
    }

    /** Whether a pod's node selector and required node affinity allow a node with this label. */
    public static boolean allows(PodSpec pod, String key, String value) {
        NodeAffinity affinity = pod.getAffinity() == null ? null : pod.getAffinity().getNodeAffinity();
        NodeSelector required = affinity == null ? null : affinity.getRequiredDuringSchedulingIgnoredDuringExecution();
        return value.equals(pod.getNodeSelector().getOrDefault(key, value))
                && (required == null || required.getNodeSelectorTerms().stream()
                        .anyMatch(term -> term.getMatchExpressions().stream()
                                .filter(rule -> key.equals(rule.getKey()))
                                .noneMatch(rule -> (rule.getValues().contains(value) ? "NotIn" : "In")
                                        .equals(rule.getOperator()))));
    }

    /** Whether all terms of a selector name the same single host. */
    public static boolean namesOneHost(@Nullable NodeSelector selector) {
        if (selector == null) {
            return false;
        }
        List<List<String>> hosts = selector.getNodeSelectorTerms().stream()
                .map(term -> Stream.concat(term.getMatchExpressions().stream(), term.getMatchFields().stream())
                        .filter(rule -> HOST_KEYS.contains(String.valueOf(rule.getKey()))
                                && "In".equals(rule.getOperator()))
                        .flatMap(rule -> rule.getValues().stream()).toList())
                .distinct().toList();
        return hosts.size() == 1 && hosts.getFirst().size() == 1;
    }
}
