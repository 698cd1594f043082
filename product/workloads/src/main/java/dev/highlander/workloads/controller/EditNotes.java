package dev.highlander.workloads.controller;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.cron.CronStrategy;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.desired.FileEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Says what an edit of the config file leaves running, and what it does not start. Reads from memory, also on a standby. */
public final class EditNotes {
    private final ControllerContext context;

    public EditNotes(ControllerContext context) {
        this.context = context;
    }

    /** One line for each run that goes on, and for each of these workloads that waits or is still suspended. */
    public List<String> of(List<WorkloadKey> added, List<WorkloadKey> changed) {
        List<String> lines = new ArrayList<>();
        for (WorkloadKey job : context.removedJobs.finishing()) {
            for (Run run : activeRuns(job)) {
                RecordedRun recorded = run.recorded();
                lines.add("run " + recorded.name() + " of the removed " + job + " goes on; `highlander stop "
                        + job.namespace() + "/" + job.name() + "` ends it");
            }
        }
        added.forEach(key -> addWait(key, lines));
        changed.forEach(key -> addWait(key, lines));
        List<WorkloadKey> both = new ArrayList<>(added);
        both.addAll(changed);
        lines.addAll(context.desired.suspensions().describe(both, Set.copyOf(added)));
        return lines;
    }

    /** One line for each removed entry whose program an added one has. */
    public static List<String> ofRenames(List<Workload> removed, List<Workload> added) {
        Map<String, WorkloadKey> addedByProgram = new HashMap<>();
        FileEntry.of(added).values().forEach(entry -> addedByProgram.putIfAbsent(entry.program(), entry.key()));
        List<String> lines = new ArrayList<>();
        for (FileEntry entry : FileEntry.of(removed).values()) {
            WorkloadKey successor = addedByProgram.get(entry.program());
            if (successor != null && !successor.equals(entry.key())) {
                lines.add(successor + " does not take over the history and logs of " + entry.key()
                        + (entry.key().kind() == WorkloadKind.CRON_JOB
                                ? "; `runs` and `logs` still find them by the old name"
                                : ", which go with the old name"));
            }
        }
        return lines;
    }

    private void addWait(WorkloadKey key, List<String> lines) {
        Workload workload = context.desired.of(key).valid().orElse(null);
        if (workload == null || runsItsProgram(workload)) {
            return;
        }
        boolean exists = context.cache.objectsOf(key).findAny().isPresent();
        Optional<WorkloadKey> other = context.predecessors.find(workload, exists, this::isActive);
        if (other.isPresent()) {
            lines.add(key + " waits until " + other.get()
                    + (activeRuns(other.get()).isEmpty() ? " has stopped" : " has finished its run"));
        }
    }

    private boolean runsItsProgram(Workload workload) {
        String program = context.renderings.of(workload).program();
        return context.cache.mainObjectsOf(workload.key())
                .anyMatch(main -> PodTemplates.program(main).equals(program));
    }

    /** The wait for anything else is over within a moment. */
    private boolean isActive(WorkloadKey key) {
        return !activeRuns(key).isEmpty()
                || context.cache.podsOf(key).stream().anyMatch(pod -> !new PodFacts(pod).ended());
    }

    private List<Run> activeRuns(WorkloadKey key) {
        Optional<CronState> state = CronStrategy.state(context.snapshots.readOrBare(key, OptionalLong.empty()));
        return state.isPresent() ? state.get().active() : List.of();
    }
}
