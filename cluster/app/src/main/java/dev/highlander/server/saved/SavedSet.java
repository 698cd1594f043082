package dev.highlander.server.saved;

import dev.highlander.app.cli.data.WorkloadChanges;
import dev.highlander.app.controller.config.WorkloadSet;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.internal.config.WorkloadFile;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The saved workloads of a tenant.
 *
 * @param id unique to each save; a counter would repeat after a restore of the database
 * @param savedAt the time of the save that last added or changed each workload
 * @param zone the time zone of the schedules that name none; empty if a server before 0.11.0 has written the set
 */
record SavedSet(String id, List<WorkloadFile> files, boolean prune, Map<WorkloadKey, Instant> savedAt,
        Optional<ZoneId> zone) {
    static final SavedSet NONE = new SavedSet("", List.of(), false, Map.of(), Optional.empty());

    boolean exists() {
        return !id.isEmpty();
    }

    /** The set after a save of some of a server's files. It is not validated. */
    SavedSet after(SaveRule.Save save, List<WorkloadFile> local, String nextId, Instant now) {
        List<WorkloadFile> merged = Stream.concat(files.stream().filter(file -> !save.files().contains(file.name())),
                local.stream().filter(file -> save.files().contains(file.name()) && !file.entries().isEmpty()))
                .toList();
        WorkloadChanges changes = WorkloadChanges.between(WorkloadFile.workloadsOf(files),
                WorkloadFile.workloadsOf(merged));
        Map<WorkloadKey, Instant> times = new HashMap<>(savedAt);
        changes.removed().forEach(workload -> times.remove(workload.key()));
        changes.added().forEach(workload -> times.put(workload.key(), now));
        changes.changed().forEach(workload -> times.put(workload.key(), now));
        return new SavedSet(nextId, merged, save.prune(), times, zone);
    }

    SavedSet with(ZoneId otherZone) {
        return new SavedSet(id, files, prune, savedAt, Optional.of(otherZone));
    }

    FileDigests digests() {
        return FileDigests.of(files, prune);
    }

    WorkloadSet workloads() {
        return new WorkloadSet(WorkloadFile.workloadsOf(files), prune, savedAt, zone, false);
    }
}
