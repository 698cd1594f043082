package dev.highlander.workloads.guard.pod;

import dev.highlander.resources.Guard;
import java.time.Duration;
import java.util.Optional;

/**
 * How a pod is guarded.
 *
 * @param name of the Lease, and of the objects that give the agent its rights
 * @param perOrdinal whether each pod of a StatefulSet has a Lease of its own, named by its ordinal
 * @param readyStandbys whether pods count as ready while they wait, so that they stall no roll-out or disruption budget; a Service must then select the holder by its label
 * @param work names what is done once, so that no standby starts it after its completion; empty for a program that always runs
 * @param image Highlander's, which supplies agent and gate
 * @param store where a second lease excludes copies in other clusters
 * @param outageTolerance for how long witnesses may stand in for the API server; zero for no witnesses
 */
public record GuardSettings(String name, Duration leaseDuration, boolean perOrdinal, boolean readyStandbys, String work,
        String image, Optional<SharedStore> store, Duration outageTolerance) {
    /** With the default outage tolerance. */
    public GuardSettings(String name, Duration leaseDuration, boolean perOrdinal, boolean readyStandbys, String work,
            String image, Optional<SharedStore> store) {
        this(name, leaseDuration, perOrdinal, readyStandbys, work, image, store,
                Guard.defaultOutageTolerance(leaseDuration));
    }

    /** The same with another outage tolerance. */
    public GuardSettings withOutageTolerance(Duration tolerance) {
        return new GuardSettings(name, leaseDuration, perOrdinal, readyStandbys, work, image, store, tolerance);
    }

    /** The {@link #name} for a workload or an object of some kind. */
    public static String name(String kind, String workload) {
        return "guard." + kind + "." + workload;
    }
}
