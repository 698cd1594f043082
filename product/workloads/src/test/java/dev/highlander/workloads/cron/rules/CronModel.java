package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.RenderIdentity;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.IndexedPods;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.base.runs.UnstartedPods;
import dev.highlander.workloads.controller.Workloads;
import dev.highlander.workloads.cron.Backfill;
import dev.highlander.workloads.pipeline.render.Renderer;
import dev.highlander.workloads.pipeline.render.Safeguards;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** One cron job with its Jobs and pods in memory, to test the rules without an API server. It starts at 12:00:30. */
final class CronModel {
    final List<Job> jobs = new ArrayList<>();
    final List<Pod> pods = new ArrayList<>();
    /** Each Job as it was admitted. */
    final List<Job> admitted = new ArrayList<>();
    final List<String> misses = new ArrayList<>();
    Instant now = Instant.parse("2027-03-01T12:00:30Z");
    RunHistory history = RunHistory.EMPTY;
    CronJob cron = new CronJob();
    boolean mayAdmit = true;
    /** Whether the workload's latest version is refused. */
    boolean refused;
    /** Whether each run that has ended is written to the history at once. */
    boolean recordsRuns = true;
    /** The Jobs that were deleted before their run had ended or had another Job. */
    final List<Job> givenUp = new ArrayList<>();
    /** The pods that an event reports as unable to start. */
    final Set<String> blockedPods = new HashSet<>();
    /** The last versions of the pods that are gone, as the leader's watch has shown them. */
    final List<Pod> removedPods = new ArrayList<>();
    private int uids;

    CronModel(String fields) {
        edit(fields);
        settle();
    }

    void edit(String fields) {
        Workload workload = Workloads.of(WorkloadKind.CRON_JOB, "{name: c, command: [work], " + fields + "}");
        CronJobStatus status = cron.getStatus();
        cron = (CronJob) Renderer.desired(workload, new RenderIdentity("c-1", "east", "team")).getFirst().object();
        new Safeguards(PodTemplates.program(cron), PodTemplates.fingerprint(cron), true).applyTo(cron,
                workload.spec().orElseThrow());
        cron.setStatus(status);
    }

    CronState state() {
        IndexedPods present = IndexedPods.of(pods);
        List<Run> runs = jobs.stream().map(job -> new Run(withAttempts(job, present))).toList();
        return new CronState(cron, runs, present, history, Set.of(), now, ZoneOffset.UTC, blockedPods);
    }

    /** Adds what the informer cache knows of the pods that were deleted. */
    private Job withAttempts(Job job, IndexedPods present) {
        List<Attempt> attempts = new ArrayList<>();
        Set<String> unstarted = new HashSet<>();
        List<Pod> removed = removedPods.stream().filter(pod -> pod.hasOwnerReferenceFor(job)).toList();
        for (Pod pod : Stream.concat(present.ownedBy(job).filter(Pod::isMarkedForDeletion), removed.stream())
                .toList()) {
            for (Attempt attempt : Attempts.includingUnreported(pod, Optional.of(job))) {
                attempts.add(removed.contains(pod) ? Attempts.afterRemoval(attempt) : attempt);
            }
            if (UnstartedPods.includes(pod)) {
                unstarted.add(pod.getMetadata().getUid());
            }
        }
        return UnstartedPods.with(JobAttempts.with(job, attempts.stream()), unstarted);
    }

    /** Lets the rules act once in each minute. */
    void passMinutes(int minutes) {
        for (int i = 0; i < minutes; i++) {
            now = now.plusSeconds(60);
            settle();
        }
    }

    void settle() {
        for (int writes = 0; step(); writes++) {
            assertThat(writes).as("writes without coming to rest").isLessThan(500);
        }
    }

    /** Carries out the next action, and returns whether there was one. */
    boolean step() {
        CronState state = state();
        CronAction action = (refused ? CronRules.decideWithoutStarts(state) : CronRules.decide(state, mayAdmit))
                .orElse(null);
        if (action == null) {
            return recordsRuns && recordRun(state);
        }
        switch (action) {
            case CronAction.Save(RunHistory saved) -> history = saved;
            case CronAction.Miss(RunHistory saved, String message) -> {
                history = saved;
                misses.add(message);
            }
            case CronAction.Create(Job job, String _) -> create(job);
            case CronAction.Admit(Job job) -> admitted.add(suspend(job, false, Marks.ADMITTED));
            case CronAction.Complete(Job job) -> suspend(job, true, Run.COMPLETED);
            case CronAction.Stop(Job job) -> end(suspend(job, true, Marks.STOP_REQUESTED), "Suspended", "");
            case CronAction.Withdraw(Job job, List<Pod> outdated, int attempts) -> withdraw(job, outdated, attempts);
            case CronAction.Delete(HasMetadata job, String _) -> {
                if (job instanceof Job deleted && !new Run(deleted).finished() && !state.isRepeated(new Run(deleted))) {
                    givenUp.add(deleted);
                }
                jobs.removeIf(each -> each.getMetadata().getUid().equals(job.getMetadata().getUid()));
                pods.removeIf(pod -> pod.equals(job) || pod.hasOwnerReferenceFor(job));
            }
            case CronAction.Publish(CronJobStatus status) -> cron.setStatus(status);
        }
        return true;
    }

    /** Returns whether there was a run to record. */
    private boolean recordRun(CronState state) {
        for (Run run : state.runs()) {
            if (run.recorded().result().hasEnded() && run.annotation(Run.RECORDED).isEmpty()) {
                stored(run.job()).getMetadata().getAnnotations().put(Run.RECORDED, run.recorded().result().name());
                return true;
            }
        }
        return false;
    }

    /** The pods stay until their server confirms their end, but the Job controller confirms the suspension at once. */
    private void withdraw(Job decided, List<Pod> outdated, int attempts) {
        for (Pod pod : outdated) {
            pod.getMetadata().getAnnotations().put(UnstartedPods.OUTDATED, "true");
            pod.getMetadata().setDeletionTimestamp(now.toString());
        }
        Job job = suspend(stored(decided), true, Run.WITHDRAWN);
        job.getMetadata().getAnnotations().put(Run.ATTEMPTS_BEFORE_WITHDRAWAL, Integer.toString(attempts));
        addCondition(job, "Suspended", "JobSuspended");
    }

    void addCondition(Job job, String type, String reason) {
        job.setStatus(new JobStatusBuilder(job.getStatus()).addNewCondition().withType(type).withStatus("True")
                .withReason(reason).withLastTransitionTime(now.toString()).endCondition().build());
    }

    private Job stored(Job decided) {
        return jobs.stream().filter(job -> job.getMetadata().getUid().equals(decided.getMetadata().getUid()))
                .findFirst()
                .orElseThrow();
    }

    void create(Job job) {
        ObjectMeta metadata = job.getMetadata();
        metadata.setUid("uid-" + ++uids);
        metadata.setName(requireNonNullElse(metadata.getName(), "c-" + uids));
        metadata.setCreationTimestamp(now.toString());
        jobs.add(job);
    }

    /** Gives a Job a running pod. */
    Pod start(Job job) {
        Pod pod = new PodBuilder().withNewMetadata().withName(job.getMetadata().getName() + "-pod")
                .withUid("uid-" + ++uids).withNamespace("default").addNewOwnerReference()
                .withUid(job.getMetadata().getUid()).endOwnerReference()
                .endMetadata().withNewSpec().withNodeName("node-3").endSpec().withNewStatus().withPhase("Running")
                .addNewContainerStatus().withName("main").withNewState().withNewRunning(now.toString()).endState()
                .endContainerStatus().endStatus().build();
        pods.add(pod);
        return pod;
    }

    /** Ends a Job and its pod with a condition, as the Job controller does. */
    void end(Job job, String condition, String reason) {
        boolean hadPod = pods.removeIf(pod -> pod.hasOwnerReferenceFor(job));
        job.setStatus(new JobStatusBuilder().withFailed(hadPod && condition.equals("Failed") ? 1 : 0)
                .addNewCondition().withType(condition).withStatus("True").withReason(reason)
                .withLastTransitionTime(now.toString()).endCondition().build());
    }

    /** Lets the Job that was admitted last succeed. */
    void succeed() {
        end(admitted.getLast(), "Complete", "");
        settle();
    }

    /** The scheduled time of each admitted Job, as {@code 12:01}; or {@code manual}. */
    List<String> admittedTimes() {
        List<String> times = new ArrayList<>();
        for (Job job : admitted) {
            Instant time = new Run(job).scheduledTime();
            times.add(time == null ? "manual" : LocalTime.ofInstant(time, ZoneOffset.UTC).toString());
        }
        return times;
    }

    /** Orders the runs of past times, as {@code highlander run --from --to} does. */
    void backfill(String from, String to) {
        history = history.with(Backfill.of(state(), at(from), at(to), false).backlog());
        settle();
    }

    static Instant at(String timeOfDay) {
        return LocalDate.of(2027, 3, 1).atTime(LocalTime.parse(timeOfDay)).toInstant(ZoneOffset.UTC);
    }

    static Container container(Job job) {
        return PodTemplates.main(job.getSpec().getTemplate());
    }

    private Job suspend(Job job, boolean suspended, String annotation) {
        job.getSpec().setSuspend(suspended);
        job.getMetadata().getAnnotations().put(annotation, now.toString());
        jobs.replaceAll(each -> each.getMetadata().getUid().equals(job.getMetadata().getUid()) ? job : each);
        return job;
    }
}
