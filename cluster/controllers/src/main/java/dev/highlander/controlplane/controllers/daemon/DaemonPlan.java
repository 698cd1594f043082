package dev.highlander.controlplane.controllers.daemon;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides which pods of a DaemonSet to create and delete, as Kubernetes' controller does.
 *
 * <p>A rolling update proceeds only when no node has a missing or surplus pod. Without maxSurge a node never has two
 * pods, even while one is terminating.
 *
 * @param removals the pods to delete
 * @param nodes the nodes that get a new pod
 * @param held the shortest remaining backoff of a failed pod, if any
 */
record DaemonPlan(List<Removal> removals, List<String> nodes, Optional<Duration> held) {
    /** The reason for deleting a pod. */
    enum Why {
        FAILED,
        /** The pod exited successfully, although a daemon should keep running. */
        SUCCEEDED,
        /** The node should have no pod, or already has another. */
        SURPLUS,
        /** The pod has an old revision. */
        OUTDATED
    }

    /** A pod to delete. */
    record Removal(Pod pod, Why why) {}

    DaemonPlan {
        removals = List.copyOf(removals);
        nodes = List.copyOf(nodes);
    }

    /** Whether there is nothing to write. */
    boolean isEmpty() {
        return removals.isEmpty() && nodes.isEmpty();
    }

    /**
     * Computes the plan.
     *
     * @param hold returns the remaining backoff before a node's failed pod may be replaced
     */
    static DaemonPlan of(DaemonView view, Function<String, Duration> hold) {
        Draft draft = new Draft(view, hold);
        view.verdicts().forEach(draft::node);
        for (Map.Entry<String, List<Pod>> entry : view.pods().entrySet()) {
            if (!entry.getKey().isEmpty() && !view.verdicts().containsKey(entry.getKey())) {
                // The node was deleted. Pod garbage collection removes the pods that were bound to it.
                entry.getValue().stream().filter(pod -> pod.getSpec().getNodeName() == null).forEach(draft::surplus);
            }
        }
        if (draft.removals.isEmpty() && draft.nodes.isEmpty() && view.rolling()) {
            if (view.maxSurge() == 0) {
                draft.replace();
            } else {
                draft.surge();
            }
        }
        return new DaemonPlan(draft.removals, draft.nodes, draft.held);
    }

    private static boolean ends(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }

    /** A plan that is being made. */
    private static final class Draft {
        private final DaemonView view;
        private final Function<String, Duration> hold;
        private final List<Removal> removals = new ArrayList<>();
        private final List<String> nodes = new ArrayList<>();
        private Optional<Duration> held = Optional.empty();

        private Draft(DaemonView view, Function<String, Duration> hold) {
            this.view = view;
            this.hold = hold;
        }

        /** Plans the missing and surplus pods of one node. */
        private void node(String node, NodeEligibility.Verdict verdict) {
            List<Pod> pods = view.on(node);
            if (verdict == NodeEligibility.Verdict.NONE) {
                pods.forEach(this::surplus);
                return;
            }
            if (pods.isEmpty()) {
                if (verdict == NodeEligibility.Verdict.RUN) {
                    nodes.add(node);
                }
                return;
            }
            List<Pod> alive = new ArrayList<>();
            for (Pod pod : pods) {
                if (PodStates.active(pod)) {
                    alive.add(pod);
                } else if (PodStates.isIn(pod, "Succeeded")) {
                    remove(pod, Why.SUCCEEDED);
                } else if (PodStates.isIn(pod, "Failed")) {
                    failed(node, pod);
                }
            }
            if (view.maxSurge() == 0) {
                alive.stream().skip(1).forEach(this::surplus);
            } else if (verdict == NodeEligibility.Verdict.RUN && pods.stream().allMatch(DaemonPlan::ends)) {
                nodes.add(node); // alongside the terminating pods
            } else {
                thin(alive);
            }
        }

        private void failed(String node, Pod pod) {
            Duration left = hold.apply(node);
            if (left.isPositive()) {
                held = held.filter(known -> known.compareTo(left) <= 0).or(() -> Optional.of(left));
            } else {
                remove(pod, Why.FAILED);
            }
        }

        /**
         * During a surge, keeps the oldest current pod and the oldest outdated pod. The latter is deleted once it is
         * unready or the former is available.
         */
        private void thin(List<Pod> alive) {
            List<Pod> current = alive.stream().filter(view::isCurrent).toList();
            List<Pod> old = alive.stream().filter(pod -> !view.isCurrent(pod)).toList();
            current.stream().skip(1).forEach(this::surplus);
            old.stream().skip(1).forEach(this::surplus);
            if (!current.isEmpty() && !old.isEmpty()
                    && (!PodStates.ready(old.getFirst()) || view.isAvailable(current.getFirst()))) {
                remove(old.getFirst(), Why.OUTDATED);
            }
        }

        /** Deletes outdated pods, within maxUnavailable. */
        private void replace() {
            int unavailable = 0;
            List<Pod> candidates = new ArrayList<>();
            for (Map.Entry<String, NodeEligibility.Verdict> entry : view.verdicts().entrySet()) {
                Optional<Pod> pod = view.on(entry.getKey()).stream().filter(PodStates::active).findFirst();
                boolean available = pod.filter(view::isAvailable).isPresent();
                if (!available && (pod.isPresent() || entry.getValue() == NodeEligibility.Verdict.RUN)) {
                    unavailable++;
                }
                if (pod.isPresent() && !view.isCurrent(pod.get())) {
                    if (available) {
                        candidates.add(pod.get());
                    } else {
                        remove(pod.get(), Why.OUTDATED); // already unavailable
                    }
                }
            }
            candidates.stream().limit(Math.max(0, view.maxUnavailable() - unavailable))
                    .forEach(pod -> remove(pod, Why.OUTDATED));
        }

        /** Creates new pods alongside outdated ones, within maxSurge. */
        private void surge() {
            int surging = 0;
            List<String> candidates = new ArrayList<>();
            for (Map.Entry<String, NodeEligibility.Verdict> entry : view.verdicts().entrySet()) {
                List<Pod> alive = view.on(entry.getKey()).stream().filter(PodStates::active).toList();
                if (alive.size() > 1) {
                    surging++; // the old pod is deleted once the new one is available
                } else if (alive.size() == 1 && !view.isCurrent(alive.getFirst())) {
                    if (entry.getValue() != NodeEligibility.Verdict.RUN) {
                        remove(alive.getFirst(), Why.OUTDATED); // no new pod may be scheduled here
                    } else if (view.isAvailable(alive.getFirst())) {
                        candidates.add(entry.getKey());
                    } else {
                        nodes.add(entry.getKey());
                    }
                }
            }
            candidates.stream().limit(Math.max(0, view.maxSurge() - surging)).forEach(nodes::add);
        }

        private void surplus(Pod pod) {
            remove(pod, Why.SURPLUS);
        }

        private void remove(Pod pod, Why why) {
            if (!ends(pod)) {
                removals.add(new Removal(pod, why));
            }
        }
    }
}
