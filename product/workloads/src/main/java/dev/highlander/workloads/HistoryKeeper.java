package dev.highlander.workloads;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.RunHistory;

/** Keeps a workload's record ahead of its pods: what a pod shows is stored before anything is done that could remove the pod. */
final class HistoryKeeper {
    private final Applier applier;
    private final Records records;
    private final ExitRecorder exits;
    private final DesiredStates desiredStates;

    HistoryKeeper(Applier applier, Records records, ExitRecorder exits, DesiredStates desiredStates) {
        this.applier = applier;
        this.records = records;
        this.exits = exits;
        this.desiredStates = desiredStates;
    }

    void update(Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        if (desiredStates.removed(key)) {
            if (snapshot.plan().gone()) {
                records.delete(applier, key);
            }
            return;
        }
        RunHistory history = exits.withLastExit(key, records.history(key));
        records.save(applier, key,
                snapshot.plan() instanceof Plan.OfProcess plan ? history.with(plan.completion()) : history);
    }
}
