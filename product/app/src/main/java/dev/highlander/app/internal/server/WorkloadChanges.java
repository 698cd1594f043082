package dev.highlander.app.internal.server;

import dev.highlander.app.UserError;
import dev.highlander.resources.Origin;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.Truncation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How the workloads of two config files differ. */
public record WorkloadChanges(long added, List<Workload> changed, long removed) {
    /**
     * Compares a file with its predecessor.
     *
     * @throws UserError if the file looks cut off, and the cut would remove or change a workload
     */
    public static WorkloadChanges checked(LoadedConfig before, LoadedConfig after) {
        WorkloadChanges changes = between(before.config().workloads(), after.config().workloads());
        Optional<Truncation> cut = after.truncation().filter(changes::explainedBy);
        if (cut.isPresent()) {
            throw new UserError(cut.get().problem().toString());
        }
        return changes;
    }

    private static WorkloadChanges between(List<Workload> before, List<Workload> after) {
        Map<WorkloadKey, Workload> old = new HashMap<>();
        before.forEach(workload -> old.put(workload.key(), workload));
        long added = after.stream().filter(workload -> !old.containsKey(workload.key())).count();
        List<Workload> changed = after.stream().filter(workload -> {
            Workload was = old.get(workload.key());
            return was != null
                    && !(was.spec().equals(workload.spec()) && was.reference().equals(workload.reference()));
        }).toList();
        return new WorkloadChanges(added, changed, before.size() - (after.size() - added));
    }

    /** Whether a truncated file could have caused these changes. */
    private boolean explainedBy(Truncation cut) {
        return removed > 0 || cut.entry().map(Origin.ConfigFile::new)
                .filter(last -> changed.stream().anyMatch(workload -> workload.origin().equals(last))).isPresent();
    }

    @Override
    public String toString() {
        return "workloads added " + added + ", changed " + changed.size() + ", removed " + removed;
    }
}
