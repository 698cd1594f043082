package dev.highlander.workloads.cron;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.RunParameters;
import dev.highlander.workloads.base.runs.RunPolicy;
import dev.highlander.workloads.cron.rules.CronHealth;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.KindStrategy;
import dev.highlander.workloads.pipeline.plan.ObjectPlanner;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.status.ObjectStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The CronJob is planned like any object; its runs are the work of a {@link CronSupervisor}. */
public final class CronStrategy implements KindStrategy {
    private static final int MAX_JOB_RESULTS = 12;

    /** The state of the runs as the cache shows it; empty unless the workload has a CronJob that the leader schedules. */
    public static Optional<CronState> state(Snapshot snapshot) {
        Snapshot.Observed observed = snapshot.observed();
        return snapshot.main().filter(CronJob.class::isInstance).map(CronJob.class::cast)
                .filter(RunPolicy::isScheduledByLeader)
                .map(cron -> new CronState(cron, observed.jobs().stream().map(Run::new).toList(), observed.pods(),
                        snapshot.history(),
                        Set.of(), snapshot.now(), snapshot.defaultZone(), blockedPods(observed)));
    }

    private static Set<String> blockedPods(Snapshot.Observed observed) {
        Set<String> uids = new HashSet<>();
        for (Pod pod : observed.pods()) {
            if (new PodFacts(pod).phase().equals("Pending") && observed.warning().apply(pod).isPresent()) {
                uids.add(pod.getMetadata().getUid());
            }
        }
        return uids;
    }

    @Override
    public Plan plan(Snapshot snapshot) {
        return ObjectPlanner.plan(snapshot, Optional.empty());
    }

    /** The CronJob is suspended first, so that no run starts between the look at its Jobs and its deletion. */
    @Override
    public Optional<Plan> finish(Snapshot snapshot) {
        CronState state = state(snapshot).orElse(null);
        if (state == null) {
            return Optional.empty();
        }
        Plan plan = Plan.of(Phase.Stopping, Reason.Finishing,
                "it has left the config file, and starts no further run; an active one goes on").requeue(Plan.RESYNC);
        if (!new MarkedObject(state.cron()).annotation(Marks.FINGERPRINT).equals(Marks.REMOVED)) {
            return Optional.of(plan.with(new Action.Retire(state.cron())).requeue(Plan.SOON));
        }
        return state.isFinishing()
                ? Optional.of(plan.with(Planner.fence(snapshot.scope(), List.of(state.cron()))))
                : Optional.empty();
    }

    @Override
    public WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        Optional<CronState> runs = state(snapshot);
        Optional<Integer> activeRuns = runs.map(state -> state.active().size());
        WorkloadStatus status = snapshot.main()
                .map(cron -> status((CronJob) cron, snapshot.observed().pods(), activeRuns))
                .orElse(ObjectStatus.MISSING).status(snapshot, plan,
                        fault.or(() -> runs.flatMap(state -> CronHealth.fault(state, snapshot.observed().warning()))));
        if (runs.isEmpty()) {
            return status;
        }
        CronState state = runs.get();
        return status.withRuns(lastResult(state),
                RunPolicy.isSuspended(state.cron()) ? "" : state.nextTime().map(Instant::toString).orElse(""));
    }

    @Override
    public Map<String, Object> details(Snapshot snapshot, Plan plan) {
        Map<String, Object> details = snapshot.main().map(cron -> details((CronJob) cron))
                .orElseGet(LinkedHashMap::new);
        state(snapshot).ifPresent(state -> {
            addTimes(state, details);
            addResults(state, details);
            Map<String, String> parameters = RunParameters.defaults(state.cron());
            if (!parameters.isEmpty()) {
                details.put("parameters", parameters);
            }
        });
        return details;
    }

    /**
     * What a CronJob shows by itself. {@link CronHealth} judges the runs of one that the leader schedules.
     *
     * @param activeRuns from the Jobs, which show them before the CronJob's status does
     */
    public static ObjectStatus status(CronJob cron, List<Pod> pods, Optional<Integer> activeRuns) {
        CronJobStatus status = requireNonNullElseGet(cron.getStatus(), CronJobStatus::new);
        int active = activeRuns.orElse(status.getActive().size());
        boolean running = active > 0;
        String last = requireNonNullElse(status.getLastScheduleTime(), "");
        Finding finding = new Finding(running ? Phase.Running : Phase.Scheduled, "Scheduled", "", true, true, true, "",
                Optional.empty());
        if (RunPolicy.isSuspended(cron)) {
            finding = new Finding(Phase.Suspended, "Suspended", "", running, running, true, "", Optional.empty());
        }
        if (showsFailedRun(cron, status)) {
            String error = ObjectStatus.podError(pods, pod -> new PodFacts(pod).lastError());
            finding = finding.with(Reason.LastRunFailed
                    .fault("the run of " + last + " did not succeed" + (error.isEmpty() ? "" : ": " + error)));
        }
        return new ObjectStatus(finding, Figures.ofRuns(active, last));
    }

    /** A CronJob's fields under the console's names. */
    public static Map<String, Object> details(CronJob cron) {
        CronJobStatus status = requireNonNullElseGet(cron.getStatus(), CronJobStatus::new);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("lastScheduleTime", requireNonNullElse(status.getLastScheduleTime(), ""));
        details.put("activeJobs", status.getActive().size());
        details.put("schedule", CrontabSyntax.forUsers(cron.getSpec().getSchedule()));
        details.put("suspend", RunPolicy.isSuspended(cron));
        details.put("lastRunFailed", showsFailedRun(cron, status));
        return details;
    }

    /** Whether Kubernetes schedules the CronJob, and its last run has ended without success. */
    private static boolean showsFailedRun(CronJob cron, CronJobStatus status) {
        return !RunPolicy.isScheduledByLeader(cron) && status.getActive().isEmpty()
                && Timestamps.orEpoch(status.getLastSuccessfulTime())
                        .isBefore(Timestamps.orEpoch(status.getLastScheduleTime()));
    }

    /** Once the last run's Job has been pruned, the record tells only whether it has succeeded. */
    private static String lastResult(CronState state) {
        RunHistory.LastRun stored = state.history().lastRun();
        RecordedRun last = state.runs().stream().filter(run -> run.name().equals(stored.job())
                || Timestamps.orEpoch(run.recorded().finishedAt()).isAfter(Timestamps.orEpoch(stored.time())))
                .map(Run::recorded).max(Comparator.comparing(run -> Timestamps.orEpoch(run.finishedAt()))).orElse(null);
        if (last != null) {
            return last.result().name();
        }
        if (stored.job().isEmpty()) {
            return "";
        }
        return (stored.error().isEmpty() ? RunResult.Succeeded : RunResult.Failed).name();
    }

    /** {@code jobResults} tells a reader of the history when to read it again. */
    private static void addResults(CronState state, Map<String, Object> details) {
        details.put("lastRunFailed", !state.history().lastRun().error().isEmpty());
        Map<String, String> results = new LinkedHashMap<>();
        state.runs().reversed().stream().limit(MAX_JOB_RESULTS)
                .forEach(run -> results.put(run.name(), run.recorded().result().name()));
        details.put("jobResults", results);
    }

    private static void addTimes(CronState state, Map<String, Object> details) {
        state.nextTime().ifPresent(next -> details.put("nextScheduleTime", next.toString()));
        Optional<Instant> success = state.lastSuccess();
        success.ifPresent(time -> details.put("lastSuccessTime", time.toString()));
        state.runs().reversed().stream().filter(run -> run.recorded().result() == RunResult.Succeeded).findFirst()
                .ifPresent(run -> details.put("lastSuccessSeconds", run.duration().toSeconds()));
        // Also while it is suspended, because a job that was left suspended makes no backups either.
        success.or(() -> Timestamps.parse(state.cron().getMetadata().getCreationTimestamp()))
                .flatMap(new WallClockSchedule(state.cron().getSpec().getSchedule(), state.zone())::next)
                .ifPresent(due -> details.put("successDueTime", due.plus(state.delay()).toString()));
    }
}
