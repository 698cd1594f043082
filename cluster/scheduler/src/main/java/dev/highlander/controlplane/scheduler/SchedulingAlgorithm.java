package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.VolumePlan;
import dev.highlander.controlplane.scheduler.rules.ClusterEvent;
import dev.highlander.controlplane.scheduler.rules.Filter;
import dev.highlander.controlplane.scheduler.rules.Filter.Refusal;
import dev.highlander.controlplane.scheduler.rules.Score;
import dev.highlander.controlplane.scheduler.rules.VolumeChoice;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects a node for a pod: filters the nodes, scores the feasible ones, and breaks ties at random.
 *
 * <p>The pod's nominated node is tried first. In a large cluster the search stops once enough feasible nodes are found,
 * and the next search resumes there. The limit is kube-scheduler's default {@code percentageOfNodesToScore}: from 50%
 * down to 5% as the cluster grows, but at least 100 nodes.
 */
final class SchedulingAlgorithm {
    private static final int ENOUGH = 100;

    private final List<Filter> filters;
    private final List<Score> scores;
    private final Preemption preemption;
    private final RandomGenerator random;
    private int start;

    SchedulingAlgorithm(List<Filter> filters, List<Score> scores, RandomGenerator random) {
        this.filters = filters;
        this.scores = scores;
        this.preemption = new Preemption(filters);
        this.random = random;
    }

    /** Selects a node, leaving the cluster unchanged. */
    ScheduleResult choose(PodFacts pod, Cluster cluster, Nominations nominations) {
        Set<ClusterEvent> helpful = EnumSet.noneOf(ClusterEvent.class);
        String obstacle = obstacle(pod, cluster, helpful);
        if (!obstacle.isEmpty()) {
            return nowhere(pod, cluster, nominations,
                    new FitError(cluster.nodes().size(), obstacle, Map.of(), helpful, List.of()));
        }
        FilterRunner runner = new FilterRunner(pod, cluster, nominations, filters);
        String nominated = nominations.of(pod.uid());
        NodeState waiting = nominated == null ? null : cluster.node(nominated);
        if (waiting != null && runner.refuse(waiting) == null) {
            return chosen(pod, cluster, waiting);
        }
        List<NodeState> nodes = candidates(pod, cluster);
        List<NodeState> fitting = fitting(runner, nodes);
        return fitting.isEmpty()
                ? nowhere(pod, cluster, nominations, explain(runner, nodes, cluster.nodes().size()))
                : chosen(pod, cluster, best(pod, cluster, fitting));
    }

    static int enough(int nodes) {
        int percent = Math.max(5, 50 - nodes / 125);
        return Math.max(Math.min(ENOUGH, nodes), nodes * percent / 100);
    }

    private String obstacle(PodFacts pod, Cluster cluster, Set<ClusterEvent> helpful) {
        for (Filter filter : filters) {
            String obstacle = cluster.nodes().isEmpty() ? null : filter.obstacle(pod, cluster);
            if (obstacle != null) {
                helpful.addAll(filter.helpedBy());
                return obstacle;
            }
        }
        return "";
    }

    /** All nodes, or the few that the pod names, such as one of a DaemonSet. */
    private static List<NodeState> candidates(PodFacts pod, Cluster cluster) {
        Set<String> names = pod.demands().nodeNames();
        if (names == null) {
            return cluster.nodes();
        }
        List<NodeState> nodes = new ArrayList<>(names.size());
        for (String name : names) {
            NodeState node = cluster.node(name);
            if (node != null) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    private List<NodeState> fitting(FilterRunner runner, List<NodeState> nodes) {
        int enough = enough(nodes.size());
        List<NodeState> fitting = new ArrayList<>(enough);
        int first = nodes.isEmpty() ? 0 : start % nodes.size();
        int looked = 0;
        while (looked < nodes.size() && fitting.size() < enough) {
            NodeState node = nodes.get((first + looked++) % nodes.size());
            if (runner.refuse(node) == null) {
                fitting.add(node);
            }
        }
        start = first + looked;
        return fitting;
    }

    /** Reruns the filters for an unschedulable pod to collect the reasons, so that the fast path need not. */
    private static FitError explain(FilterRunner runner, List<NodeState> nodes, int all) {
        Map<String, Integer> reasons = new TreeMap<>();
        EnumSet<ClusterEvent> helpedBy = EnumSet.of(ClusterEvent.ROOM);
        List<String> emptiable = new ArrayList<>();
        for (NodeState node : nodes) {
            Refusal refusal = runner.refuse(node);
            if (refusal != null) {
                refusal.reasons().forEach(reason -> reasons.merge(reason, 1, Integer::sum));
                helpedBy.addAll(runner.helpedBy());
                if (refusal.evictionHelps()) {
                    emptiable.add(node.name());
                }
            }
        }
        if (nodes.size() < all) {
            reasons.put("node(s) didn't satisfy plugin(s) [NodeAffinity]", all - nodes.size());
        }
        return new FitError(all, "", reasons, helpedBy, emptiable);
    }

    private ScheduleResult nowhere(PodFacts pod, Cluster cluster, Nominations nominations, FitError why) {
        return new ScheduleResult.Unschedulable(why, preemption.seek(pod, why, cluster, nominations));
    }

    private static ScheduleResult chosen(PodFacts pod, Cluster cluster, NodeState node) {
        @Nullable
        VolumePlan volumes = VolumeChoice.of(pod, cluster.storage()).on(node.facts());
        if (volumes == null) {
            throw new IllegalStateException(
                    "the volumes of " + pod.name() + " were found on " + node.name() + " before");
        }
        return new ScheduleResult.Node(node.name(), volumes);
    }

    private NodeState best(PodFacts pod, Cluster cluster, List<NodeState> fitting) {
        if (fitting.size() == 1) {
            return fitting.getFirst();
        }
        long[] totals = new long[fitting.size()];
        for (Score score : scores) {
            long[] marks = score.marks(pod, cluster, fitting);
            for (int i = 0; marks != null && i < totals.length; i++) {
                totals[i] += score.weight() * marks[i];
            }
        }
        int best = 0;
        int equals = 1;
        for (int i = 1; i < totals.length; i++) {
            if (totals[i] > totals[best]) {
                best = i;
                equals = 1;
            } else if (totals[i] == totals[best] && random.nextInt(++equals) == 0) {
                // Reservoir sampling: each of n tied nodes is chosen with probability 1/n.
                best = i;
            }
        }
        return fitting.get(best);
    }
}
