package dev.highlander.workloads.objects;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.cron.CronState;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Says of a cron job, a service or a persistent set how it stands. */
public final class ObjectReport {
    private ObjectReport() {}

    /**
     * The status of a workload.
     *
     * @param decision what follows from looking at its objects
     * @param seen what the cluster shows
     * @param generation the generation of the custom resource; 0 if there is none
     * @param previous what was said before, for the times of transition
     * @param now the time of day
     */
    public static WorkloadStatus status(Decision decision, Observation seen, long generation, WorkloadStatus previous,
            Instant now) {
        return status(decision, seen, Optional.empty(), generation, previous, now);
    }

    /** The same with a fault that the workload's objects do not show. */
    public static WorkloadStatus status(Decision decision, Observation seen, Optional<Fault> fault, long generation,
            WorkloadStatus previous, Instant now) {
        Optional<Progress> progress = seen.main().flatMap(Progress::of);
        Finding found = seen.main().filter(CronJob.class::isInstance).map(CronJob.class::cast)
                .map(cron -> runs(cron, seen)).or(() -> progress.map(come -> replicas(come, seen)))
                .orElseGet(() -> new Finding(Phase.Pending, "Creating", "", false, false, false, "",
                        Optional.empty()));
        return judged(decision, fault.filter(_ -> found.phase() != Phase.Suspended).map(found::with).orElse(found))
                .status(figures(seen, progress), generation, previous, now);
    }

    /** What the rules say of a workload goes before what its objects say. */
    private static Finding judged(Decision decision, Finding found) {
        return switch (decision) {
            case Decision.Settled _,Decision.Act _ -> found;
            // What runs, runs, although its spec can't be read.
            case Decision.Refuse refuse -> new Finding(Phase.Refused, refuse.reason(), refuse.message(),
                    found.active(), found.ready(), false, refuse.message(), Optional.empty());
            case Decision.Blocked(String reason, String message) ->
                new Finding(found.active() ? found.phase() : Phase.Pending, reason, message, found.active(),
                        found.ready(), false, message, Optional.empty());
            case Decision.Leave(String message) ->
                new Finding(found.phase(), "Superseded", message, found.active(), found.ready(), false,
                        found.error(), Optional.empty());
            case Decision.Await await -> new Finding(await.stopping() ? Phase.Stopping : Phase.Replacing,
                    await.reason(), await.message(), false, false, false, found.error(), Optional.empty());
            case Decision.Gone _ ->
                new Finding(Phase.Stopping, "Gone", "", false, false, false, "", Optional.empty());
        };
    }

    private static Finding replicas(Progress progress, Observation seen) {
        boolean active = seen.running();
        String error = error(seen);
        if (progress.wanted() == 0) {
            boolean over = progress.seen() && seen.pods().stream().allMatch(pod -> new PodFacts(pod).ended());
            return new Finding(over ? Phase.Suspended : Phase.Stopping, seen.suspended() ? "Suspended" : "NoReplicas",
                    over ? "" : "its pods end", active, active, over, "", Optional.empty());
        }
        // The counts of a Deployment or StatefulSet lag behind its pods, and may include terminating ones.
        long ready = seen.pods().isEmpty()
                ? progress.ready()
                : Math.min(progress.ready(),
                        seen.pods().stream().map(PodFacts::new).filter(pod -> !pod.ending() && pod.running()).count());
        if (progress.complete() && ready == progress.wanted()) {
            return new Finding(Phase.Running, "Running", "", true, true, true, error, Optional.empty());
        }
        String come = ready + " of " + progress.wanted() + " pods are ready";
        if (seen.stalled()) {
            return new Finding(Phase.Stalled, "ReadinessTimeout",
                    "not ready within " + Spans.format(seen.patience()) + ": " + come
                            + (error.isEmpty() ? "" : "; " + error),
                    active, false, false, error.isEmpty() ? come : error, Optional.empty());
        }
        boolean replacing = !progress.seen() || progress.upToDate() < progress.pods();
        boolean broken = seen.pods().stream().map(PodFacts::new)
                .anyMatch(pod -> pod.waitingFor().endsWith("BackOff"));
        Phase phase = broken ? Phase.BackingOff : replacing ? Phase.Replacing : Phase.Pending;
        return new Finding(phase, phase.name(), error.isEmpty() ? come : come + "; " + error, active, false, false,
                error, Optional.empty());
    }

    private static Finding runs(CronJob cron, Observation seen) {
        if (CronState.isSuspended(cron)) {
            return new Finding(Phase.Suspended, "Suspended", "", false, false, true, "", Optional.empty());
        }
        CronJobStatus status = requireNonNullElse(cron.getStatus(), new CronJobStatus());
        boolean runs = !status.getActive().isEmpty();
        String last = requireNonNullElse(status.getLastScheduleTime(), "");
        // Times of one format and zone are in order as texts are.
        boolean failed = !CronState.isScheduledByLeader(cron) && !runs && !last.isEmpty()
                && requireNonNullElse(status.getLastSuccessfulTime(), "").compareTo(last) < 0;
        String error = error(seen);
        return new Finding(runs ? Phase.Running : Phase.Scheduled, failed ? "LastRunFailed" : "Scheduled",
                failed ? "its last run, of " + last + ", did not succeed" + (error.isEmpty() ? "" : ": " + error) : "",
                true, true, !failed,
                failed ? error.isEmpty() ? "the run of " + last + " did not succeed" : error : "", Optional.empty());
    }

    /** What the newest pod that has something to complain of says; else why there are no pods. */
    private static String error(Observation seen) {
        return seen.pods().stream().map(PodFacts::new).filter(pod -> !pod.ending() && !pod.lastError().isEmpty())
                .max(Comparator.comparing(
                        pod -> requireNonNullElse(pod.pod().getMetadata().getCreationTimestamp(), "")))
                .map(PodFacts::lastError)
                .orElseGet(() -> seen.main().map(ObjectReport::withoutPods).orElse(""));
    }

    private static String withoutPods(HasMetadata main) {
        return main instanceof Deployment deployment && deployment.getStatus() != null
                ? deployment.getStatus().getConditions().stream()
                        .filter(condition -> "ReplicaFailure".equals(condition.getType())
                                && "True".equals(condition.getStatus()))
                        .map(condition -> requireNonNullElse(condition.getMessage(), "")).findFirst().orElse("")
                : "";
    }

    private static Figures figures(Observation seen, Optional<Progress> progress) {
        if (seen.main().isPresent() && seen.main().get() instanceof CronJob cron) {
            CronJobStatus status = requireNonNullElse(cron.getStatus(), new CronJobStatus());
            return Figures.ofRuns(status.getActive().size(), requireNonNullElse(status.getLastScheduleTime(), ""));
        }
        int restarts = seen.pods().stream().mapToInt(pod -> new PodFacts(pod).restartsInPlace()).sum();
        return Figures.ofReplicas(restarts, progress.map(Progress::pods).orElse(0),
                progress.map(Progress::ready).orElse(0), progress.map(Progress::selector).orElse(""));
    }

    /** What the console's contract has a workload's details say, by kind. */
    public static Map<String, Object> details(Optional<HasMetadata> main) {
        Map<String, Object> details = new LinkedHashMap<>();
        switch (main.orElse(null)) {
            case CronJob cron -> {
                CronJobStatus status = requireNonNullElse(cron.getStatus(), new CronJobStatus());
                details.put("lastScheduleTime", requireNonNullElse(status.getLastScheduleTime(), ""));
                details.put("activeJobs", status.getActive().size());
                details.put("schedule", cron.getSpec().getSchedule());
                details.put("suspend", CronState.isSuspended(cron));
            }
            case Deployment deployment when deployment.getStatus() != null -> {
                details.put("availableReplicas", number(deployment.getStatus().getAvailableReplicas()));
                details.put("readyReplicas", number(deployment.getStatus().getReadyReplicas()));
                details.put("updatedReplicas", number(deployment.getStatus().getUpdatedReplicas()));
            }
            case StatefulSet set when set.getStatus() != null -> {
                details.put("readyReplicas", number(set.getStatus().getReadyReplicas()));
                details.put("currentReplicas", number(set.getStatus().getCurrentReplicas()));
                details.put("updatedReplicas", number(set.getStatus().getUpdatedReplicas()));
            }
            case null, default -> {
            }
        }
        return details;
    }

    private static int number(@Nullable Integer count) {
        return count == null ? 0 : count;
    }
}
