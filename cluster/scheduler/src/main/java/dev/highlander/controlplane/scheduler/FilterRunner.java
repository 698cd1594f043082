package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.Cluster;
import dev.highlander.controlplane.scheduler.model.Cluster.Standing;
import dev.highlander.controlplane.scheduler.model.NodeState;
import dev.highlander.controlplane.scheduler.model.PodFacts;
import dev.highlander.controlplane.scheduler.rules.ClusterEvent;
import dev.highlander.controlplane.scheduler.rules.Filter;
import dev.highlander.controlplane.scheduler.rules.Filter.Refusal;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the filters for one pod, and supports what-if changes to other pods for preemption. Pods removed with
 * {@link #without} must be restored before the cluster is used elsewhere.
 */
final class FilterRunner {
    private final PodFacts pod;
    private final Cluster cluster;
    private final Nominations nominations;
    private final List<Filter> filters;
    /** One per filter; null if the filter does not apply to this pod. */
    private final Filter.@Nullable Test[] tests;
    /** The index of the filter that rejected the last node. */
    private int refusing;

    FilterRunner(PodFacts pod, Cluster cluster, Nominations nominations, List<Filter> filters) {
        this.pod = pod;
        this.cluster = cluster;
        this.nominations = nominations;
        this.filters = filters;
        this.tests = new Filter.Test[filters.size()];
        for (int i = 0; i < tests.length; i++) {
            tests[i] = filters.get(i).prepare(pod, cluster);
        }
    }

    /**
     * Returns why the node is rejected, or null if it is feasible. It must pass both with and without its nominated
     * pods of equal or higher priority, because they may end up elsewhere.
     */
    @Nullable
    Refusal refuse(NodeState node) {
        if (!nominations.isEmpty()) {
            List<PodFacts> expected = nominations.before(pod, node.name());
            if (!expected.isEmpty()) {
                Refusal refusal = refuseAmong(expected, node);
                if (refusal != null) {
                    return refusal;
                }
            }
        }
        return ask(node);
    }

    /** Returns the events that may resolve the last rejection. */
    Set<ClusterEvent> helpedBy() {
        return filters.get(refusing).helpedBy();
    }

    /** Temporarily removes another pod from its node. */
    Standing without(PodFacts other) {
        Standing standing = cluster.remove(other.uid());
        if (standing == null) {
            throw new IllegalArgumentException("pod " + other.name() + " is not placed on any node");
        }
        renew(other);
        return standing;
    }

    /** Puts a pod back. */
    void with(Standing standing) {
        cluster.putBack(standing);
        renew(standing.pod());
    }

    private @Nullable Refusal refuseAmong(List<PodFacts> expected, NodeState node) {
        for (PodFacts other : expected) {
            cluster.assume(other, node.name());
            renew(other);
        }
        try {
            return ask(node);
        } finally {
            for (PodFacts other : expected) {
                without(other);
            }
        }
    }

    private @Nullable Refusal ask(NodeState node) {
        for (int i = 0; i < tests.length; i++) {
            Filter.Test test = tests[i];
            Refusal refusal = test == null ? null : test.refuse(node);
            if (refusal != null) {
                refusing = i;
                return refusal;
            }
        }
        return null;
    }

    private void renew(PodFacts other) {
        for (int i = 0; i < tests.length; i++) {
            if (filters.get(i).heeds(pod, other, cluster)) {
                tests[i] = filters.get(i).prepare(pod, cluster);
            }
        }
    }
}
