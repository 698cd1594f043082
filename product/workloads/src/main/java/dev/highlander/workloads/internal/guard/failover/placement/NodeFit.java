package dev.highlander.workloads.internal.guard.failover.placement;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.reconcile.internal.SharedAgent;
import dev.highlander.reconcile.select.LabelQuery;
import dev.highlander.workloads.internal.guard.pod.PodContainers;
import dev.highlander.workloads.internal.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.internal.guard.storage.PodStorage;
import dev.highlander.workloads.internal.guard.storage.PodVolume;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the leader, the drill and the estimate whether a pod could run on another node. It applies the scheduler's filters, except for topology spread and
 * anti-affinity to pods on other nodes.
 */
public final class NodeFit {
    private static final List<String> RESOURCES = List.of("cpu", "memory", "pods");

    private NodeFit() {}

    /** Whether the scheduler has found no node for a pod. */
    public static boolean isUnschedulable(Pod pod) {
        return pod.getSpec().getNodeName() == null && pod.getStatus() != null && pod.getStatus().getConditions()
                .stream().anyMatch(condition -> "Unschedulable".equals(condition.getReason()));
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
            return Optional.of("no other node can mount " + storage.volumes().stream().map(ClassifiedVolume::volume)
                    .filter(volume -> volume.bound().map(bound -> bound.getSpec().getNodeAffinity()).isPresent())
                    .map(PodVolume::subject).collect(Collectors.joining(" and ")));
        }
        for (Node node : reaching) {
            List<Pod> others = podsOn.apply(node.getMetadata().getName()).stream()
                    .filter(other -> !new PodFacts(other).ended()).toList();
            if (hasRoom(node, others, pod) && suitsNeighbours(others, pod)) {
                return Optional.empty();
            }
        }
        return Optional.of("no other node has room for the pod beside its own pods");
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
        return node.getMetadata().getLabels().entrySet().containsAll(spec.getNodeSelector().entrySet())
                && view.taints().stream()
                        .allMatch(taint -> "PreferNoSchedule".equals(taint.getEffect()) || tolerates(pod, taint))
                && matches(node, Optional.ofNullable(spec.getAffinity()).map(Affinity::getNodeAffinity)
                        .map(affinity -> affinity.getRequiredDuringSchedulingIgnoredDuringExecution()));
    }

    private static boolean hasRoom(Node node, List<Pod> others, Pod pod) {
        return node.getStatus().getAllocatable().entrySet().stream()
                .filter(resource -> RESOURCES.contains(resource.getKey()))
                .allMatch(resource -> Stream.concat(Stream.of(pod), others.stream())
                        .map(each -> reserved(each, resource.getKey())).reduce(BigDecimal.ZERO, BigDecimal::add)
                        .compareTo(resource.getValue().getNumericalAmount()) <= 0);
    }

    private static BigDecimal reserved(Pod pod, String resource) {
        if (SharedAgent.isUsedBy(pod.getSpec())) {
            return PodUsage.of(new PodBuilder(pod).editSpec().withInitContainers(List.of()).endSpec().build(),
                    resource);
        }
        return PodUsage.of(pod, resource);
    }

    /** Whether a node's pods satisfy the affinity of one like this, and conflict with it neither by anti-affinity nor by a host port. */
    private static boolean suitsNeighbours(List<Pod> others, Pod pod) {
        return Optional.ofNullable(pod.getSpec().getAffinity()).map(Affinity::getPodAffinity).stream()
                .flatMap(affinity -> affinity.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
                .allMatch(term -> Stream.concat(Stream.of(pod), others.stream())
                        .anyMatch(other -> selects(term, pod, other)))
                && others.stream().noneMatch(other -> repels(pod, other) || repels(other, pod)
                        || !Collections.disjoint(hostPorts(pod), hostPorts(other)));
    }

    /** Whether the node affinities of all of a pod's volumes allow a node. */
    public static boolean reachesAll(Node node, PodStorage storage) {
        return storage.persistentVolumes().stream().allMatch(volume -> reaches(node, volume));
    }

    /** Whether a volume's node affinity allows a node. */
    public static boolean reaches(Node node, PersistentVolume volume) {
        return matches(node,
                Optional.ofNullable(volume.getSpec().getNodeAffinity()).map(affinity -> affinity.getRequired()));
    }

    public static boolean tolerates(Pod pod, Taint taint) {
        return pod
                .getSpec().getTolerations().stream().anyMatch(
                        toleration -> isEmptyOr(toleration.getEffect(), taint.getEffect())
                                && isEmptyOr(toleration.getKey(), taint.getKey())
                                && ("Exists".equals(toleration.getOperator())
                                        || requireNonNullElse(toleration.getValue(), "")
                                                .equals(requireNonNullElse(taint.getValue(), ""))));
    }

    private static boolean repels(Pod pod, Pod other) {
        return Optional.ofNullable(pod.getSpec().getAffinity()).map(Affinity::getPodAntiAffinity).stream()
                .flatMap(affinity -> affinity.getRequiredDuringSchedulingIgnoredDuringExecution().stream())
                .anyMatch(term -> selects(term, pod, other));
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
        return PodContainers.all(pod.getSpec()).flatMap(container -> container.getPorts().stream())
                .filter(port -> requireNonNullElse(port.getHostPort(), 0) > 0)
                .map(port -> port.getHostPort() + "/" + requireNonNullElse(port.getProtocol(), "TCP")).toList();
    }

    private static boolean isEmptyOr(@Nullable String text, String expected) {
        return text == null || text.isEmpty() || text.equals(expected);
    }

    private static boolean matches(Node node, Optional<NodeSelector> selector) {
        return selector.map(required -> required.getNodeSelectorTerms().stream()
                .anyMatch(term -> term.getMatchExpressions().stream()
                        .allMatch(rule -> matches(rule, node.getMetadata().getLabels().get(rule.getKey())))
                        && term.getMatchFields().stream()
                                .allMatch(rule -> matches(rule, node.getMetadata().getName()))))
                .orElse(true);
    }

    private static boolean matches(NodeSelectorRequirement rule, @Nullable String value) {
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
        return Stream.of(one, other).allMatch(text -> text.matches("-?[0-9]{1,18}"))
                && Long.parseLong(one) < Long.parseLong(other);
    }
}
