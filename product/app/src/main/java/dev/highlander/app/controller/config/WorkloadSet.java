package dev.highlander.app.controller.config;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.HighlanderConfig;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The workloads from config files that a controller runs.
 *
 * @param prune whether workloads of earlier files are removed
 * @param savedAt when each was last added or changed, if the servers have saved it
 * @param zone the time zone of the schedules that name none, if the servers have saved one
 * @param severalServers whether a host program must say where it runs
 */
public record WorkloadSet(List<Workload> workloads, boolean prune, Map<WorkloadKey, Instant> savedAt,
        Optional<ZoneId> zone, boolean severalServers) {
    public static WorkloadSet of(HighlanderConfig config) {
        return new WorkloadSet(config.workloads(), config.removesUnlisted(), Map.of(), Optional.empty(), false);
    }

    public WorkloadSet withSeveralServers(boolean several) {
        return new WorkloadSet(workloads, prune, savedAt, zone, several);
    }
}
