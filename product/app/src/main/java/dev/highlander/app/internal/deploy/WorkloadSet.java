package dev.highlander.app.internal.deploy;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.HighlanderConfig;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The workloads from config files that a controller runs.
 *
 * @param prune whether workloads of earlier files are removed
 * @param savedAt when each was last added or changed, if the servers have saved it
 */
public record WorkloadSet(List<Workload> workloads, boolean prune, Map<WorkloadKey, Instant> savedAt) {
    public static WorkloadSet of(HighlanderConfig config) {
        return new WorkloadSet(config.workloads(), config.removesUnlisted(), Map.of());
    }
}
