package dev.highlander.controlplane.node.fleet;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of simulated nodes and their pods' behaviour.
 *
 * @param nodes groups of identical nodes
 * @param pods the rules for pods; the first match applies
 * @param jobs the run time of Job and Helm hook pods that match no rule; empty to run forever
 */
public record Simulation(List<NodeGroup> nodes, List<PodRule> pods, Optional<Span> jobs) {
    /** The default node capacity. */
    public static final Map<String, Quantity> CAPACITY = Map.of("cpu", new Quantity("32"), "memory",
            new Quantity("128Gi"), "ephemeral-storage", new Quantity("500Gi"), "pods", new Quantity("110"));

    private static final int MOST_NODES = 50_000;

    /** Pods of Jobs run for ever, like all others. */
    public Simulation(List<NodeGroup> nodes, List<PodRule> pods) {
        this(nodes, pods, Optional.empty());
    }

    /** Checks that group names are unique and the total is within the limit. */
    public Simulation {
        nodes = List.copyOf(nodes);
        pods = List.copyOf(pods);
        Set<String> names = new HashSet<>();
        nodes.forEach(group -> {
            if (!names.add(group.name())) {
                throw new IllegalArgumentException("two groups of nodes are called '" + group.name() + "'");
            }
        });
        if (nodes.stream().mapToLong(NodeGroup::count).sum() > MOST_NODES) {
            throw new IllegalArgumentException("more than " + MOST_NODES + " simulated nodes");
        }
    }

    /** The number of nodes in all groups. */
    public int nodeCount() {
        return nodes.stream().mapToInt(NodeGroup::count).sum();
    }

    /**
     * A group of identical nodes.
     *
     * @param name the name prefix, followed by a dash and a 0-based number
     * @param count the number of nodes, not negative
     * @param capacity each node's capacity
     * @param zones the number of zones ({@code zone-0} and so on); 0 for none
     * @param labels additional labels
     */
    public record NodeGroup(String name, int count, Map<String, Quantity> capacity, int zones,
            Map<String, String> labels, List<Taint> taints) {
        public NodeGroup {
            if (!name.matches("[a-z0-9]([-a-z0-9]{0,50}[a-z0-9])?")) {
                throw new IllegalArgumentException(
                        "nodes called '" + name + "': expected at most 52 lower-case letters, digits and dashes");
            }
            if (count < 0 || zones < 0) {
                throw new IllegalArgumentException(
                        count + " nodes in " + zones + " zones: expected no negative number");
            }
            capacity = Map.copyOf(capacity);
            labels = Map.copyOf(labels);
            taints = List.copyOf(taints);
        }
    }

    /**
     * Assigns a lifecycle to matching pods.
     *
     * @param labels the labels that a pod must have; empty matches all
     * @param course the lifecycle
     */
    public record PodRule(Map<String, String> labels, PodCourse course) {
        public PodRule {
            labels = Map.copyOf(labels);
        }
    }

    /** Returns a simulation of default-sized nodes in three zones, whose pods start at once and run forever. */
    public static Simulation ofNodes(int count) {
        return new Simulation(List.of(new NodeGroup("simulated", count, CAPACITY, 3, Map.of(), List.of())), List.of());
    }

    /** Returns a copy in which Job and Helm hook pods succeed after the given time. */
    public Simulation withJobsEndingAfter(Span time) {
        return new Simulation(nodes, pods, Optional.of(time));
    }

    /**
     * Returns a pod's lifecycle.
     *
     * @throws IllegalArgumentException if one of its annotations is invalid
     */
    PodCourse course(Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels() == null ? Map.of() : pod.getMetadata().getLabels();
        return pods.stream().filter(rule -> labels.entrySet().containsAll(rule.labels.entrySet())).findFirst()
                .map(PodRule::course).orElseGet(() -> jobs.isPresent() && isJob(pod)
                        ? new PodCourse(Span.NONE, Span.NONE, jobs, 0, 0, Span.NONE)
                        : PodCourse.STEADY)
                .withOverridesOf(pod);
    }

    private static boolean isJob(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return pod.getMetadata().getOwnerReferences().stream().anyMatch(owner -> "Job".equals(owner.getKind()))
                || (annotations != null && annotations.containsKey("helm.sh/hook")
                        && !"Always".equals(pod.getSpec().getRestartPolicy()));
    }
}
