package dev.highlander.workloads.internal.cron;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.cron.CronHealth;
import dev.highlander.workloads.cron.CronState;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.internal.LeaderContext;
import dev.highlander.workloads.internal.apply.ApiErrors;
import dev.highlander.workloads.internal.apply.ApiWriter;
import dev.highlander.workloads.internal.plan.KindStrategy;
import dev.highlander.workloads.internal.plan.ObjectPlanner;
import dev.highlander.workloads.internal.plan.Plan;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.internal.status.ObjectStatus;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The CronJob is planned like any object; its runs are the work of a {@link CronScheduler}. */
public final class CronStrategy implements KindStrategy {
    /** Rejections that do not depend on the moment or on who creates the pod, unlike a quota or a policy against bare pods. */
    private static final Pattern LASTING_REJECTION = Pattern
            .compile("violates PodSecurity|service ?account|PriorityClass|RuntimeClass");

    /** The state of the runs as the cache shows it; empty unless the workload has a CronJob that the leader schedules. */
    public static Optional<CronState> state(Snapshot snapshot) {
        Snapshot.Observed observed = snapshot.observed();
        return snapshot.main().filter(CronJob.class::isInstance).map(CronJob.class::cast)
                .filter(CronState::isScheduledByLeader)
                .map(cron -> new CronState(cron, observed.jobs().stream().map(Run::new).toList(), observed.pods(),
                        snapshot.history(),
                        observed.interruptedJobs(), snapshot.now(), ZoneId.systemDefault()));
    }

    @Override
    public Plan plan(Snapshot snapshot) {
        return ObjectPlanner.plan(snapshot, Optional.empty());
    }

    @Override
    public WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        return snapshot.main().map(cron -> status((CronJob) cron, snapshot.observed().pods()))
                .orElse(ObjectStatus.MISSING).status(snapshot, plan,
                        fault.or(() -> state(snapshot)
                                .flatMap(state -> CronHealth.fault(state, snapshot.observed().warning()))));
    }

    @Override
    public Map<String, Object> details(Snapshot snapshot, Plan plan) {
        Map<String, Object> details = snapshot.main().map(cron -> details((CronJob) cron))
                .orElseGet(LinkedHashMap::new);
        state(snapshot).flatMap(CronState::nextTime)
                .ifPresent(next -> details.put("nextScheduleTime", next.toString()));
        return details;
    }

    @Override
    public Supervision supervise(Snapshot snapshot, HasMetadata main, LeaderContext leader) {
        Supervision runs = state(snapshot).map(new CronScheduler(snapshot, leader)::run).orElse(Supervision.NONE);
        return new Supervision(
                runs.fault().or(() -> leader.checkOnce(snapshot.key(), main, () -> dryRunPod(main, leader.api()))),
                runs.requeueAfter());
    }

    /** What a CronJob shows by itself. {@link CronHealth} judges the runs of one that the leader schedules. */
    public static ObjectStatus status(CronJob cron, List<Pod> pods) {
        CronJobStatus status = requireNonNullElseGet(cron.getStatus(), CronJobStatus::new);
        boolean running = !status.getActive().isEmpty();
        String last = requireNonNullElse(status.getLastScheduleTime(), "");
        Finding finding = new Finding(running ? Phase.Running : Phase.Scheduled, "Scheduled", "", true, true, true, "",
                Optional.empty());
        if (CronState.isSuspended(cron)) {
            finding = new Finding(Phase.Suspended, "Suspended", "", running, running, true, "", Optional.empty());
        } else if (!CronState.isScheduledByLeader(cron) && !running
                && Timestamps.orEpoch(status.getLastSuccessfulTime()).isBefore(Timestamps.orEpoch(last))) {
            String error = ObjectStatus.podError(pods, pod -> new PodFacts(pod).lastError());
            finding = finding.with(new Fault("LastRunFailed",
                    "the run of " + last + " did not succeed" + (error.isEmpty() ? "" : ": " + error)));
        }
        return new ObjectStatus(finding, Figures.ofRuns(status.getActive().size(), last));
    }

    /** A CronJob's fields under the console's names. */
    public static Map<String, Object> details(CronJob cron) {
        CronJobStatus status = requireNonNullElseGet(cron.getStatus(), CronJobStatus::new);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("lastScheduleTime", requireNonNullElse(status.getLastScheduleTime(), ""));
        details.put("activeJobs", status.getActive().size());
        details.put("schedule", cron.getSpec().getSchedule());
        details.put("suspend", CronState.isSuspended(cron));
        return details;
    }

    /** Finds out before its first time, which may be months away, that a cron job's pods would be rejected. Other causes show when it runs. */
    private static Optional<Fault> dryRunPod(HasMetadata cron, ApiWriter api) {
        PodTemplateSpec template = PodTemplates.of(cron).orElseThrow();
        try {
            api.dryRun(new PodBuilder().withMetadata(template.getMetadata()).editOrNewMetadata()
                    .withName(cron.getMetadata().getName() + "-dry-run")
                    .withNamespace(cron.getMetadata().getNamespace()).endMetadata().withSpec(template.getSpec())
                    .build());
            return Optional.empty();
        } catch (KubernetesClientException e) {
            if (e.getCode() < 400 || e.getCode() >= 500) {
                throw e;
            }
            return Optional.of(ApiErrors.message(e)).filter(LASTING_REJECTION.asPredicate())
                    .map(why -> new Fault("FailedCreate", "its pods cannot be created: " + why));
        }
    }
}
