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
 * The filters' questions about one pod, and what their answers would be if other pods stood elsewhere. What is taken away to try something
 * must be put back before anybody else looks at the cluster.
 */
final class Trial {
    private final PodFacts pod;
    private final Cluster cluster;
    private final Nominations nominations;
    private final List<Filter> filters;
    /** One for each filter; null where it has nothing to say on this pod. */
    private final Filter.@Nullable Test[] tests;
    /** Which filter spoke the last refusal. */
    private int refusing;

    Trial(PodFacts pod, Cluster cluster, Nominations nominations, List<Filter> filters) {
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
     * Why the node is refused, or null when it will do: with the pods that wait for it and are as important on it, and without them, as
     * they may yet go elsewhere.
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

    /** The changes that may help against the last refusal. */
    Set<ClusterEvent> helpedBy() {
        return filters.get(refusing).helpedBy();
    }

    /** Takes another pod away. */
    Standing without(PodFacts other) {
        Standing standing = cluster.remove(other.uid());
        if (standing == null) {
            throw new IllegalArgumentException("pod " + other.name() + " does not stand anywhere");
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
