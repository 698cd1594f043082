package dev.highlander.workloads.guard.placement;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.PodSlots;
import dev.highlander.host.ProgramCount;
import dev.highlander.reconcile.select.LabelQuery;
import dev.highlander.workloads.base.objects.PodContainers;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tells the leader, the drill and the estimate whether a pod could run on another node. It applies the scheduler's filters, except for topology spread and
 * anti-affinity to pods on other nodes.
 */
public final class NodeFit {
    private static final List<String> RESOURCES = List.of("cpu", "memory");
    private static final String INTEGER = "-?[0-9]{1,18}";

    private NodeFit() {}

    /** Whether the scheduler has found no node for a pod. */
    public static boolean isUnschedulable(Pod pod) {
        if (pod.getSpec().getNodeName() != null || pod.getStatus() == null) {
            return false;
        }
        List<PodCondition> conditions = pod.getStatus().getConditions();
        return conditions.stream().anyMatch(condition -> "Unschedulable".equals(condition.getReason()));
    }

    /** Why none of the nodes, other than its own, could take a pod; empty if one could. Asks for the pods of one node after another until one has room. */
    public static Optional<String> whyNoOtherNode(Pod pod, PodStorage storage, List<Node> nodes,
            Function<String, List<Pod>> podsOn) {
        List<Node> accepting = othersAccepting(pod, nodes);
        if (accepting.isEmpty()) {
            return Optional.of("no other node is ready and accepts the pod");
        }
        List<Node> reaching = accepting.stream().filter(node -> reachesAll(node, storage)).toList();
        if (reaching.isEmpty()) {
            return Optional.of("no other node can mount " + describeVolumesWithNodeAffinity(storage));
        }
        for (Node node : reaching) {
            List<Pod> others = new ArrayList<>(podsOn.apply(node.getMetadata().getName()));
            others.removeIf(other -> new PodFacts(other).ended());
            if (hasRoom(node, others, pod) && satisfiesPodAffinity(others, pod) && !conflictsWithAny(others, pod)) {
                return Optional.empty();
            }
        }
        return Optional.of("no other node has room for the pod beside its own pods");
    }

    private static String describeVolumesWithNodeAffinity(PodStorage storage) {
        List<String> subjects = new ArrayList<>();
        for (ClassifiedVolume classified : storage.volumes()) {
            PodVolume volume = classified.volume();
            if (volume.bound().isPresent() && volume.bound().get().getSpec().getNodeAffinity() != null) {
                subjects.add(volume.subject());
            }
        }
        return String.join(" and ", subjects);
    }

    /** The nodes, other than its own, that {@link #accepts accept} a pod. */
    public static List<Node> othersAccepting(Pod pod, List<Node> nodes) {
        return nodes.stream()
                .filter(node -> !node.getMetadata().getName().equals(pod.getSpec().getNodeName()) && accepts(node, pod))
                .toList();
    }

    /** Whether a node is ready, and accepts a pod like this one if it has room. */
    public static boolean accepts(Node node, Pod pod) {
        NodeView view = NodeView.of(node);
        if (!view.isReady() || (node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable()))) {
            return false;
        }
        PodSpec spec = pod.getSpec();
        if (!node.getMetadata().getLabels().entrySet().containsAll(spec.getNodeSelector().entrySet())) {
            return false;
        }
        for (Taint taint : view.taints()) {
            if (!"PreferNoSchedule".equals(taint.getEffect()) && !tolerates(pod, taint)) {
                return false;
            }
        }
        Affinity affinity = spec.getAffinity();
        if (affinity == null || affinity.getNodeAffinity() == null) {
            return true;
        }
        return matchesSelector(node, affinity.getNodeAffinity().getRequiredDuringSchedulingIgnoredDuringExecution());
    }

    private static boolean hasRoom(Node node, List<Pod> others, Pod pod) {
        for (Map.Entry<String, Quantity> allocatable : node.getStatus().getAllocatable().entrySet()) {
            String resource = allocatable.getKey();
            if (!RESOURCES.contains(resource)) {
                continue;
            }
            BigDecimal needed = reserved(pod, resource);
            for (Pod other : others) {
                needed = needed.add(reserved(other, resource));
            }
            if (needed.compareTo(allocatable.getValue().getNumericalAmount()) > 0) {
                return false;
            }
        }
        return PodSlots.of(node, others).refusal(ProgramCount.of(pod)) == null;
    }

    private static BigDecimal reserved(Pod pod, String resource) {
        return PodUsage.of(pod, resource);
    }

    /** Whether each required affinity term of a pod selects the pod itself or one of a node's pods. */
    private static boolean satisfiesPodAffinity(List<Pod> others, Pod pod) {
        Affinity affinity = pod.getSpec().getAffinity();
        if (affinity == null || affinity.getPodAffinity() == null) {
            return true;
        }
        for (PodAffinityTerm term : affinity.getPodAffinity().getRequiredDuringSchedulingIgnoredDuringExecution()) {
            if (!selects(term, pod, pod) && others.stream().noneMatch(other -> selects(term, pod, other))) {
                return false;
            }
        }
        return true;
    }

    /** Whether one of a node's pods conflicts with a pod by anti-affinity or by a host port. */
    private static boolean conflictsWithAny(List<Pod> others, Pod pod) {
        for (Pod other : others) {
            if (repels(pod, other) || repels(other, pod) || !Collections.disjoint(hostPorts(pod), hostPorts(other))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the node affinities of all of a pod's volumes allow a node. */
    public static boolean reachesAll(Node node, PodStorage storage) {
        return storage.persistentVolumes().stream().allMatch(volume -> reaches(node, volume));
    }

    /** Whether a volume's node affinity allows a node. */
    public static boolean reaches(Node node, PersistentVolume volume) {
        VolumeNodeAffinity affinity = volume.getSpec().getNodeAffinity();
        return affinity == null || matchesSelector(node, affinity.getRequired());
    }

    public static boolean tolerates(Pod pod, Taint taint) {
        String taintValue = requireNonNullElse(taint.getValue(), "");
        for (Toleration toleration : pod.getSpec().getTolerations()) {
            boolean effectMatches = isEmptyOr(toleration.getEffect(), taint.getEffect());
            boolean keyMatches = isEmptyOr(toleration.getKey(), taint.getKey());
            boolean valueMatches = "Exists".equals(toleration.getOperator())
                    || requireNonNullElse(toleration.getValue(), "").equals(taintValue);
            if (effectMatches && keyMatches && valueMatches) {
                return true;
            }
        }
        return false;
    }

    private static boolean repels(Pod pod, Pod other) {
        Affinity affinity = pod.getSpec().getAffinity();
        if (affinity == null || affinity.getPodAntiAffinity() == null) {
            return false;
        }
        List<PodAffinityTerm> terms = affinity.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
        return terms.stream().anyMatch(term -> selects(term, pod, other));
    }

    /** A namespace selector is taken to select all. */
    private static boolean selects(PodAffinityTerm term, Pod own, Pod other) {
        List<String> namespaces = term.getNamespaces().isEmpty()
                ? List.of(own.getMetadata().getNamespace())
                : term.getNamespaces();
        return term.getLabelSelector() != null
                && (term.getNamespaceSelector() != null || namespaces.contains(other.getMetadata().getNamespace()))
                && LabelQuery.of(term.getLabelSelector()).matches(other.getMetadata().getLabels());
    }

    private static List<String> hostPorts(Pod pod) {
        List<String> ports = new ArrayList<>();
        for (Container container : PodContainers.all(pod.getSpec()).toList()) {
            for (ContainerPort port : container.getPorts()) {
                if (requireNonNullElse(port.getHostPort(), 0) > 0) {
                    ports.add(port.getHostPort() + "/" + requireNonNullElse(port.getProtocol(), "TCP"));
                }
            }
        }
        return ports;
    }

    private static boolean isEmptyOr(@Nullable String text, String expected) {
        return text == null || text.isEmpty() || text.equals(expected);
    }

    private static boolean matchesSelector(Node node, @Nullable NodeSelector selector) {
        return selector == null || selector.getNodeSelectorTerms().stream().anyMatch(term -> matchesTerm(node, term));
    }

    private static boolean matchesTerm(Node node, NodeSelectorTerm term) {
        ObjectMeta metadata = node.getMetadata();
        for (NodeSelectorRequirement rule : term.getMatchExpressions()) {
            if (!matchesRule(rule, metadata.getLabels().get(rule.getKey()))) {
                return false;
            }
        }
        return term.getMatchFields().stream().allMatch(rule -> matchesRule(rule, metadata.getName()));
    }

    private static boolean matchesRule(NodeSelectorRequirement rule, @Nullable String value) {
        return switch (rule.getOperator()) {
            case "In" -> value != null && rule.getValues().contains(value);
            case "NotIn" -> value == null || !rule.getValues().contains(value);
            case "Exists" -> value != null;
            case "DoesNotExist" -> value == null;
            case "Gt" -> value != null && isBelow(rule.getValues().getFirst(), value);
            case "Lt" -> value != null && isBelow(value, rule.getValues().getFirst());
            default -> false;
        };
    }

    private static boolean isBelow(String one, String other) {
        return one.matches(INTEGER) && other.matches(INTEGER) && Long.parseLong(one) < Long.parseLong(other);
    }
}
