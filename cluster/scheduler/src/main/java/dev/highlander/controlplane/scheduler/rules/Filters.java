package dev.highlander.controlplane.scheduler.rules;

import java.util.List;
import java.util.Set;

/** The registry of filter plugins. */
public final class Filters {
    /** All filters, in kube-scheduler's order. The first one to reject a node supplies the reason. */
    public static final List<Filter> ALL = List.of(new UnschedulableFilter(), new TaintFilter(),
            new NodeAffinityFilter(),
            new HostPorts(), new ResourceFit(), new VolumeFilter(), new SpreadFilter(), new PodAffinityFilter());
    /** The filters that depend only on one node and its pods. */
    public static final List<Filter> LOCAL = ALL.stream()
            .filter(filter -> filter.helpedBy().equals(Set.of(ClusterEvent.ROOM))).toList();

    private Filters() {}
}
