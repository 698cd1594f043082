package dev.highlander.app.cli.data;

import dev.highlander.app.cli.UserError;
import dev.highlander.resources.Origin;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.config.LoadedConfig;
import dev.highlander.resources.config.Truncation;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** How two sets of workloads differ. */
public record WorkloadChanges(List<Workload> added, List<Workload> changed, List<Workload> removed) {
    /**
     * Compares a configuration with its predecessor.
     *
     * @throws UserError if its file looks cut off, and the cut would remove or change a workload
     */
    public static WorkloadChanges checked(LoadedConfig before, LoadedConfig after) {
        WorkloadChanges changes = between(before.config().workloads(), after.config().workloads());
        Truncation cut = after.truncation().orElse(null);
        // A file with `include` and no `workloads` is complete, unless it has just lost its own.
        int intended = after.config().workloadsComplete() ? changes.removedFromIncluded(before).size() : 0;
        if (cut != null && (changes.removed.size() > intended || changes.changesLastEntry(cut))) {
            throw new UserError(cut.problem().toString());
        }
        return changes;
    }

    public static WorkloadChanges between(List<Workload> before, List<Workload> after) {
        Map<WorkloadKey, Workload> old = new LinkedHashMap<>();
        before.forEach(workload -> old.put(workload.key(), workload));
        List<Workload> added = new ArrayList<>();
        List<Workload> changed = new ArrayList<>();
        for (Workload workload : after) {
            Workload was = old.remove(workload.key());
            if (was == null) {
                added.add(workload);
            } else if (!was.spec().equals(workload.spec()) || !was.reference().equals(workload.reference())) {
                changed.add(workload);
            }
        }
        return new WorkloadChanges(added, changed, List.copyOf(old.values()));
    }

    /** The removed workloads that were in an included file. */
    public List<Workload> removedFromIncluded(LoadedConfig before) {
        Set<WorkloadKey> keys = removed.stream().map(Workload::key).collect(Collectors.toSet());
        return before.files().all().stream().filter(WorkloadFile::isIncluded).flatMap(file -> file.workloads().stream())
                .filter(workload -> keys.contains(workload.key())).toList();
    }

    private boolean changesLastEntry(Truncation cut) {
        return cut.entry().map(Origin.ConfigFile::new)
                .filter(last -> changed.stream().anyMatch(workload -> workload.origin().equals(last))).isPresent();
    }

    @Override
    public String toString() {
        return "workloads added " + added.size() + ", changed " + changed.size() + ", removed " + removed.size();
    }
}
