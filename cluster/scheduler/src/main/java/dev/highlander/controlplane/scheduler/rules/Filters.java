package dev.highlander.controlplane.scheduler.rules;

import java.util.List;
import java.util.Set;

/** The filters that there are. */
public final class Filters {
    /** Every filter, in the order in which Kubernetes asks them: the first that refuses a node names the reason. */
    public static final List<Filter> ALL = List.of(new Cordon(), new TaintFilter(), new NodeAffinityFilter(),
            new HostPorts(), new ResourceFit(), new VolumeFilter(), new SpreadFilter(), new PodAffinityFilter());
    /** Those that look at a node and the pods on it alone. */
    public static final List<Filter> LOCAL = ALL.stream()
            .filter(filter -> filter.helpedBy().equals(Set.of(ClusterEvent.ROOM))).toList();

    private Filters() {}
}
