package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;

/** The options for a controller's workloads that may change while it runs, as after a reload of the config file. Thread-safe. */
public final class WorkloadOptions {
    private final ControllerContext context;
    private final Runnable recheckAll;

    WorkloadOptions(ControllerContext context, Runnable recheckAll) {
        this.context = context;
        this.recheckAll = recheckAll;
    }

    /** Says since when entries of the config file have been in force, if that is not when this controller got them. Call it before {@link WorkloadController#configure}. */
    public void configuredSince(Map<WorkloadKey, Instant> times) {
        context.desired.savedAt(times);
    }

    /** Sets the time zone of the schedules that name none; this machine's by default. */
    public void defaultTimeZone(ZoneId zone) {
        if (!zone.equals(context.desired.defaultZone())) {
            context.desired.defaultZone(zone);
            recheckAll.run();
        }
    }

    /** Says whether several servers share the store. A host program must then say where it runs, or it is refused. */
    public void severalServers(boolean several) {
        if (context.desired.severalServers(several)) {
            recheckAll.run();
        }
    }

    /** Whether objects from a config file are removed when this controller's has no entry for them, as they are by default. */
    public void pruneFileWorkloads(boolean prune) {
        context.desired.pruneFileWorkloads(prune);
        context.cache.present().forEach(context.predecessors::note);
        recheckAll.run();
    }

    /** Sets how long the history of a job that has left the config file is kept; 30 days by default. */
    public void keepRemovedJobs(Duration duration) {
        context.removedJobs.keepFor(duration);
    }
}
