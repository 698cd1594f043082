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
 * Which nodes there are to be, and how their pods fare.
 *
 * @param nodes groups of equal nodes
 * @param pods what happens to pods; the first entry that matches one counts
 * @param jobs how long pods of Jobs and Helm hooks run if no entry matches them; empty for ever
 */
public record Simulation(List<NodeGroup> nodes, List<PodRule> pods, Optional<Span> jobs) {
    /** What a node has unless told. */
    public static final Map<String, Quantity> CAPACITY = Map.of("cpu", new Quantity("32"), "memory",
            new Quantity("128Gi"), "ephemeral-storage", new Quantity("500Gi"), "pods", new Quantity("110"));

    private static final int MOST_NODES = 50_000;

    /** Pods of Jobs run for ever, like all others. */
    public Simulation(List<NodeGroup> nodes, List<PodRule> pods) {
        this(nodes, pods, Optional.empty());
    }

    /** Checks that no two nodes have one name. */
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

    /**
     * Equal nodes.
     *
     * @param name how their names begin; a dash and a number from 0 on follow
     * @param count how many there are, not negative
     * @param capacity what each offers to pods
     * @param zones over how many zones they are spread, {@code zone-0} and so on; 0 for none
     * @param labels further labels
     * @param taints what keeps pods off them
     */
    public record NodeGroup(String name, int count, Map<String, Quantity> capacity, int zones,
            Map<String, String> labels, List<Taint> taints) {
        /** Checks and copies. */
        public NodeGroup {
            if (!name.matches("[a-z0-9]([-a-z0-9]{0,50}[a-z0-9])?")) {
                throw new IllegalArgumentException(
                        "nodes called '" + name + "': expected small letters, digits and dashes, at most 52");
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
     * What happens to some pods.
     *
     * @param labels which pods: those that have all of these; none for all pods
     * @param course the stages they pass
     */
    public record PodRule(Map<String, String> labels, PodCourse course) {
        /** Copies the labels. */
        public PodRule {
            labels = Map.copyOf(labels);
        }
    }

    /** So many nodes of the usual size in three zones, whose pods run at once and for ever. */
    public static Simulation ofNodes(int count) {
        return new Simulation(List.of(new NodeGroup("simulated", count, CAPACITY, 3, Map.of(), List.of())), List.of());
    }

    /** The same, where pods of Jobs and Helm hooks succeed after that time. */
    public Simulation withJobsEndingAfter(Span time) {
        return new Simulation(nodes, pods, Optional.of(time));
    }

    /**
     * How a pod fares.
     *
     * @throws IllegalArgumentException an annotation of the pod is not what it must be
     */
    PodCourse course(Pod pod) {
        Map<String, String> labels = pod.getMetadata().getLabels() == null ? Map.of() : pod.getMetadata().getLabels();
        return pods.stream().filter(rule -> labels.entrySet().containsAll(rule.labels.entrySet())).findFirst()
                .map(PodRule::course).orElseGet(() -> jobs.isPresent() && isJob(pod)
                        ? new PodCourse(Span.NONE, Span.NONE, jobs, 0, 0, Span.NONE)
                        : PodCourse.STEADY)
                .asToldBy(pod);
    }

    private static boolean isJob(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        return pod.getMetadata().getOwnerReferences().stream().anyMatch(owner -> "Job".equals(owner.getKind()))
                || (annotations != null && annotations.containsKey("helm.sh/hook")
                        && !"Always".equals(pod.getSpec().getRestartPolicy()));
    }
}
