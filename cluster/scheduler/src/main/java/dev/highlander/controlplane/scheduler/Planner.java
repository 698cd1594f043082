package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.PodQueue.Attempt;
import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.Cluster.Standing;
import dev.highlander.controlplane.scheduler.model.NodeFacts;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.model.Storage;
import dev.highlander.controlplane.scheduler.model.VolumePlan;
import dev.highlander.controlplane.scheduler.rules.ClusterEvent;
import dev.highlander.controlplane.scheduler.rules.Filter;
import dev.highlander.controlplane.scheduler.rules.Filters;
import dev.highlander.controlplane.scheduler.rules.Score;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The scheduler's core: holds the cluster state and the scheduling queue, and decides where the next pod goes. Uses no
 * threads or I/O; the monotonic time is passed in. Not thread-safe.
 */
final class Planner {
    private final Set<String> schedulerNames;
    private final Cluster cluster = new Cluster();
    private final PodQueue queue;
    private final SchedulingAlgorithm algorithm;
    private final Nominations nominations = new Nominations();
    private final VolumeWaits volumes = new VolumeWaits();
    /** The previous state of preemption victims that the informer does not show as terminating yet, by UID. */
    private final Map<String, PodFacts> evicted = new HashMap<>();

    /**
     * A scheduling decision.
     *
     * @param attempt the pod
     * @param choice the result; a pod is assumed on its selected node until {@link Planner#seen} or
     *     {@link Planner#bindingFailed}
     */
    record Verdict(Attempt attempt, ScheduleResult choice) {}

    /**
     * Creates a planner.
     *
     * @param schedulerNames the names to serve; other schedulers' pods count only once they are bound
     */
    Planner(Set<String> schedulerNames, RandomGenerator random, long now) {
        this.schedulerNames = Set.copyOf(schedulerNames);
        this.queue = new PodQueue(now);
        this.algorithm = new SchedulingAlgorithm(Filters.ALL, Score.ALL, random);
    }

    /** Handles an added or updated pod. */
    void seen(PodFacts pod, long now) {
        if (pod.finished()) {
            gone(pod.uid(), now);
        } else if (pod.placed()) {
            onBoundPod(pod, now);
        } else if (!cluster.assumes(pod.uid())) {
            // An event that shows an assumed pod as unbound predates its binding.
            onPendingPod(pod, now);
        }
    }

    /** Handles a deleted pod. */
    void gone(String uid, long now) {
        queue.remove(uid);
        evicted.remove(uid);
        withdraw(uid, now);
        leave(uid, now);
    }

    /** Handles an added or updated node. */
    void seen(NodeFacts node, long now) {
        if (cluster.put(node)) {
            opened(node.name(), now);
            queue.happened(ClusterEvent.NODES, _ -> true, now);
        }
    }

    /** Handles a deleted node. */
    void nodeGone(String name, long now) {
        cluster.removeNode(name);
        // Removing a topology domain may reduce the skew.
        queue.happened(ClusterEvent.NODES, _ -> true, now);
    }

    /** Handles an added or updated namespace. */
    void seenNamespace(String name, Map<String, String> labels, long now) {
        if (cluster.putNamespace(name, labels)) {
            queue.happened(ClusterEvent.NAMESPACES, _ -> true, now);
        }
    }

    /**
     * Handles a change to PVCs, PVs or StorageClasses.
     *
     * @param change applies the change, and returns whether anything differed
     * @param helps selects the unschedulable pods to requeue
     */
    void seenStorage(Predicate<Storage> change, Predicate<PodFacts> helps, long now) {
        if (change.test(cluster.storage())) {
            volumes.changed();
            queue.happened(ClusterEvent.STORAGE, helps, now);
        }
    }

    /** Applies a change that affects future decisions but requeues no pod. */
    void learn(Consumer<Cluster> change) {
        change.accept(cluster);
    }

    /** Decides on the next pod, or returns null when none is to be tried now. */
    @Nullable
    Verdict next(long now) {
        VolumeWaits.Over over = volumes.next(cluster, now);
        if (over != null) {
            return volumesOver(over, now);
        }
        Attempt attempt = queue.take(now);
        if (attempt == null) {
            return null;
        }
        PodFacts pod = attempt.pod();
        ScheduleResult choice = algorithm.choose(pod, cluster, nominations);
        switch (choice) {
            case ScheduleResult.Node to -> {
                cluster.assume(pod, to.node());
                cluster.storage().assume(to.volumes(), to.node());
                withdraw(pod.uid(), now);
                if (!to.volumes().isEmpty()) {
                    volumes.add(attempt, to, now);
                }
                moved(pod, now);
            }
            case ScheduleResult.Unschedulable nowhere -> {
                queue.stuck(attempt, nowhere.why().helpedBy(), now);
                switch (nowhere.room()) {
                    case PreemptionResult.Nominated made -> evict(pod, made, now);
                    case PreemptionResult.Awaited _ -> {
                    }
                    case PreemptionResult.None _ -> withdraw(pod.uid(), now);
                }
            }
            case ScheduleResult.VolumeBindingFailed _ ->
                throw new IllegalStateException("only pods that wait for volumes are given up");
        }
        return new Verdict(attempt, choice);
    }

    /**
     * Forgets an assumed pod whose binding failed or has an unknown outcome, and requeues it if it is still pending.
     *
     * @param current the current pod; null if it was deleted
     */
    void bindingFailed(Attempt attempt, @Nullable PodFacts current, long now) {
        String uid = attempt.pod().uid();
        if (!cluster.assumes(uid)) {
            // The pod was bound or deleted meanwhile.
            return;
        }
        leave(uid, now);
        if (current == null || !current.uid().equals(uid) || current.finished() || current.terminating()) {
            return;
        }
        if (current.placed()) {
            onBoundPod(current, now);
        } else {
            queue.failed(new Attempt(current, attempt.tries()), now);
        }
    }

    /** Restores a victim that could not be deleted, and requeues the preemptor. */
    void evictionFailed(PodFacts preemptor, PodFacts victim, long now) {
        PodFacts before = evicted.remove(victim.uid());
        if (before != null) {
            cluster.replace(before);
        }
        withdraw(preemptor.uid(), now);
        queue.free(preemptor.uid(), now);
    }

    /** Returns when {@link #next} will have work even without a new event. */
    OptionalLong nextDue() {
        OptionalLong pods = queue.nextDue();
        OptionalLong claims = volumes.nextDue();
        return pods.isEmpty() || (claims.isPresent() && claims.getAsLong() - pods.getAsLong() < 0) ? claims : pods;
    }

    boolean hasWork(long now) {
        return queue.hasActive(now) || volumes.hasDue(now);
    }

    PodQueue.Counts waiting() {
        return queue.counts();
    }

    private void onBoundPod(PodFacts shown, long now) {
        String uid = shown.uid();
        queue.remove(uid);
        withdraw(uid, now);
        if (shown.terminating()) {
            evicted.remove(uid);
        }
        // An event that shows a victim as not terminating predates its preemption.
        PodFacts pod = evicted.containsKey(uid) ? shown.ending() : shown;
        PodFacts before = cluster.find(uid);
        if (pod.equals(before) && !cluster.assumes(uid)) {
            return;
        }
        cluster.put(pod);
        volumes.remove(uid);
        if (before == null) {
            moved(pod, now);
            return;
        }
        if (!before.labels().equals(pod.labels()) || before.terminating() != pod.terminating()
                || !before.nodeName().equals(pod.nodeName())) {
            moved(before, now);
            moved(pod, now);
        }
        if (!before.demands().equals(pod.demands()) || !before.nodeName().equals(pod.nodeName())) {
            opened(before.nodeName(), now);
        }
    }

    private void onPendingPod(PodFacts pod, long now) {
        String uid = pod.uid();
        if (cluster.find(uid) != null) {
            // Bindings are permanent, so ignore stale state from a relist.
            return;
        }
        if (pod.terminating() || !schedulerNames.contains(pod.schedulerName())) {
            queue.remove(uid);
            withdraw(uid, now);
            return;
        }
        PodFacts before = queue.find(uid);
        String nominated = before == null ? "" : before.nominatedNode();
        if (!pod.nominatedNode().equals(nominated)) {
            // Adopt a nomination by an earlier scheduler or another client. Our own is already recorded.
            if (pod.nominatedNode().isEmpty()) {
                withdraw(uid, now);
            } else {
                nominations.put(pod, pod.nominatedNode());
            }
        }
        queue.put(pod, now);
    }

    private void evict(PodFacts pod, PreemptionResult.Nominated made, long now) {
        for (PodFacts victim : made.victims()) {
            evicted.put(victim.uid(), victim);
            cluster.replace(victim.ending());
        }
        for (PodFacts other : made.displaced()) {
            nominations.remove(other.uid());
            queue.free(other.uid(), now);
        }
        withdraw(pod.uid(), now);
        nominations.put(pod, made.node());
    }

    private Verdict volumesOver(VolumeWaits.Over over, long now) {
        if (over.failure().isEmpty()) {
            return new Verdict(over.attempt(), new ScheduleResult.Node(over.node(), VolumePlan.NONE));
        }
        cluster.storage().forget(over.plan());
        leave(over.attempt().pod().uid(), now);
        queue.failed(over.attempt(), now);
        return new Verdict(over.attempt(), new ScheduleResult.VolumeBindingFailed(
                "running PreBind plugin \"VolumeBinding\": binding volumes: " + over.failure()));
    }

    /** Removes a bound or assumed pod from its node. */
    private void leave(String uid, long now) {
        VolumePlan plan = volumes.remove(uid);
        if (plan != null) {
            cluster.storage().forget(plan);
        }
        Standing standing = cluster.remove(uid);
        if (standing != null) {
            opened(standing.node().name(), now);
            moved(standing.pod(), now);
        }
    }

    /** Removes a pod's nomination. */
    private void withdraw(String uid, long now) {
        String node = nominations.isEmpty() ? null : nominations.remove(uid);
        if (node != null) {
            opened(node, now);
        }
    }

    /** Requeues the unschedulable pods that now pass this node's local filters. */
    private void opened(String name, long now) {
        NodeState node = cluster.node(name);
        if (node != null) {
            queue.happened(ClusterEvent.ROOM, pod -> fits(pod, node), now);
        }
    }

    private void moved(PodFacts other, long now) {
        queue.happened(ClusterEvent.PODS,
                pod -> Filters.ALL.stream().anyMatch(filter -> filter.heeds(pod, other, cluster)), now);
    }

    /** Whether the pod passes the node's local filters, or might after preemption. */
    private boolean fits(PodFacts pod, NodeState node) {
        for (Filter filter : Filters.LOCAL) {
            Filter.Test test = filter.prepare(pod, cluster);
            Filter.Refusal refusal = test == null ? null : test.refuse(node);
            if (refusal != null) {
                return refusal.evictionHelps() && Preemption.mayHelp(pod, node);
            }
        }
        return true;
    }
}
