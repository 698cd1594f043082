package dev.highlander.controlplane.scheduler;

import static java.util.Comparator.comparingInt;
import static java.util.Comparator.comparingLong;
import static java.util.Comparator.reverseOrder;

import dev.highlander.controlplane.scheduler.model.BudgetFacts;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.Cluster.Standing;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Resources;
import dev.highlander.controlplane.scheduler.rules.Filter;
import dev.highlander.controlplane.scheduler.rules.Filter.Refusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the node where preempting lower-priority pods does the least harm, like kube-scheduler's DefaultPreemption
 * plugin.
 *
 * <p>On each candidate node it removes all lower-priority pods and checks that the pod then fits. It then adds them
 * back one by one while the pod still fits: first those protected by a PodDisruptionBudget, then by priority. The rest
 * are the victims. The best node has the fewest budget violations, then the lowest top victim priority, the lowest sum
 * of priorities, the fewest victims, and the latest start time.
 *
 * <p>A terminating pod is never a victim, so a node that is blocked only by such pods is best.
 */
final class Preemption {
    /** The search stops at this many candidates, or a tenth of the eligible nodes if that is more. */
    private static final int ENOUGH = 100;
    private static final int ENOUGH_PART = 10;

    /** Highest priority first, then earliest start time. */
    private static final Comparator<PodFacts> IMPORTANCE = comparingInt(PodFacts::priority).reversed()
            .thenComparing(Preemption::started).thenComparing(PodFacts::uid);
    private static final Comparator<Candidate> LEAST_HARM = comparingInt(Candidate::broken)
            .thenComparingInt(Candidate::highest).thenComparing(comparingLong(Candidate::sum))
            .thenComparingInt(one -> one.victims.size()).thenComparing(Candidate::firstStarted, reverseOrder());

    private final List<Filter> filters;
    /** Where the last search ended, so that preemption does not always hit the same nodes. */
    private int start;

    /**
     * A node on which preemption would succeed.
     *
     * @param victims the pods to preempt, most important first
     * @param broken the number of victims that violate a disruption budget
     */
    private record Candidate(String node, List<PodFacts> victims, int broken) {
        int highest() {
            return victims.isEmpty() ? Integer.MIN_VALUE : victims.getFirst().priority();
        }

        /** Sums the priorities, shifted to be non-negative so that fewer victims give a smaller sum. */
        long sum() {
            return victims.stream().mapToLong(pod -> (long) pod.priority() - Integer.MIN_VALUE).sum();
        }

        String firstStarted() {
            return victims.stream().filter(pod -> pod.priority() == highest()).map(Preemption::started)
                    .min(Comparator.naturalOrder()).orElse("");
        }
    }

    Preemption(List<Filter> filters) {
        this.filters = filters;
    }

    /** Finds a node and victims for an unschedulable pod. Leaves the cluster unchanged. */
    PreemptionResult seek(PodFacts pod, FitError why, Cluster cluster, Nominations nominations) {
        if (!pod.preempts()) {
            return new PreemptionResult.None("not eligible due to preemptionPolicy=Never.");
        }
        if (isAwaited(pod, why, cluster, nominations)) {
            return new PreemptionResult.Awaited("not eligible due to a terminating pod on the nominated node.");
        }
        FilterRunner runner = new FilterRunner(pod, cluster, nominations, filters);
        Map<String, Integer> reasons = new HashMap<>();
        List<Candidate> candidates = new ArrayList<>();
        int nodes = why.emptiable().size();
        int enough = Math.max(ENOUGH, nodes / ENOUGH_PART);
        int first = nodes == 0 ? 0 : start % nodes;
        int looked = 0;
        while (looked < nodes && (candidates.size() < enough || candidates.stream().allMatch(one -> one.broken > 0))) {
            NodeState node = cluster.node(why.emptiable().get((first + looked++) % nodes));
            if (node != null) {
                look(pod, node, runner, cluster.budgets(), candidates, reasons);
            }
        }
        start = first + looked;
        if (candidates.isEmpty()) {
            reasons.put("Preemption is not helpful for scheduling", why.nodes() - nodes);
            return new PreemptionResult.None(FitError.counted(why.nodes(), reasons));
        }
        Candidate best = candidates.stream().min(LEAST_HARM).orElseThrow();
        return new PreemptionResult.Nominated(best.node, best.victims, nominations.after(pod, best.node));
    }

    /** A cheap precheck: whether the pod's CPU and memory would fit without the node's lower-priority pods. */
    static boolean mayHelp(PodFacts pod, NodeState node) {
        if (!pod.preempts()) {
            return false;
        }
        Resources wanted = pod.demands().requests();
        Resources offered = node.facts().allocatable();
        long milliCpu = offered.milliCpu() - node.requested().milliCpu();
        long memory = offered.memory() - node.requested().memory();
        boolean any = false;
        for (PodFacts other : node.pods()) {
            if (other.priority() < pod.priority()) {
                any = true;
                milliCpu += other.demands().requests().milliCpu();
                memory += other.demands().requests().memory();
            }
        }
        return any && wanted.milliCpu() <= milliCpu && wanted.memory() <= memory;
    }

    /** Whether a lower-priority pod is still terminating on the nominated node, in which case no more are preempted. */
    private static boolean isAwaited(PodFacts pod, FitError why, Cluster cluster, Nominations nominations) {
        String nominated = nominations.of(pod.uid());
        NodeState node = nominated == null || !why.emptiable().contains(nominated) ? null : cluster.node(nominated);
        if (node == null) {
            return false;
        }
        for (PodFacts other : node.pods()) {
            if (other.terminating() && other.priority() < pod.priority()) {
                return true;
            }
        }
        return false;
    }

    private static void look(PodFacts pod, NodeState node, FilterRunner runner, Collection<BudgetFacts> budgets,
            List<Candidate> candidates, Map<String, Integer> reasons) {
        List<PodFacts> lesser = new ArrayList<>();
        node.pods().forEach(other -> {
            if (other.priority() < pod.priority()) {
                lesser.add(other);
            }
        });
        if (lesser.isEmpty()) {
            reasons.merge("No preemption victims found for incoming pod", 1, Integer::sum);
            return;
        }
        Map<String, Standing> away = new LinkedHashMap<>();
        try {
            lesser.forEach(other -> away.put(other.uid(), runner.without(other)));
            Refusal refusal = runner.refuse(node);
            if (refusal != null) {
                refusal.reasons().forEach(reason -> reasons.merge(reason, 1, Integer::sum));
                return;
            }
            lesser.removeIf(PodFacts::terminating);
            lesser.sort(IMPORTANCE);
            List<PodFacts> victims = victims(inReprieveOrder(lesser, budgets), node, runner, away);
            candidates.add(new Candidate(node.name(), victims, broken(victims, budgets).size()));
        } finally {
            away.values().forEach(runner::with);
        }
    }

    /** Returns the victims, most important first. Reprieved pods are added back and removed from {@code away}. */
    private static List<PodFacts> victims(Deque<PodFacts> lesser, NodeState node, FilterRunner runner,
            Map<String, Standing> away) {
        List<PodFacts> victims = new ArrayList<>();
        for (PodFacts other : lesser) {
            Standing standing = away.get(other.uid());
            if (standing == null) {
                throw new IllegalStateException("pod " + other.name() + " was not taken away");
            }
            runner.with(standing);
            if (runner.refuse(node) == null) {
                away.remove(other.uid());
            } else {
                runner.without(other);
                victims.add(other);
            }
        }
        victims.sort(IMPORTANCE);
        return List.copyOf(victims);
    }

    /** Orders the pods so that those whose preemption would violate a budget come first. */
    private static Deque<PodFacts> inReprieveOrder(List<PodFacts> pods, Collection<BudgetFacts> budgets) {
        List<PodFacts> protectedOnes = broken(pods, budgets);
        Deque<PodFacts> order = new ArrayDeque<>(protectedOnes);
        pods.stream().filter(pod -> !protectedOnes.contains(pod)).forEach(order::add);
        return order;
    }

    /** Returns the pods that would violate a disruption budget if preempted in the given order. */
    private static List<PodFacts> broken(List<PodFacts> pods, Collection<BudgetFacts> budgets) {
        if (budgets.isEmpty()) {
            return List.of();
        }
        Map<BudgetFacts, Integer> left = new HashMap<>();
        List<PodFacts> broken = new ArrayList<>();
        for (PodFacts pod : pods) {
            boolean allowed = true;
            for (BudgetFacts budget : budgets) {
                if (budget.covers(pod)) {
                    allowed &= left.merge(budget, budget.allowed() - 1, (before, _) -> before - 1) >= 0;
                }
            }
            if (!allowed) {
                broken.add(pod);
            }
        }
        return Collections.unmodifiableList(broken);
    }

    /** A pod that has not started sorts last. */
    private static String started(PodFacts pod) {
        return pod.started().isEmpty() ? "~" : pod.started();
    }
}
