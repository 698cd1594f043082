package dev.highlander.workloads.cron;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.IndexedPods;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.UnstartedPods;
import dev.highlander.workloads.cron.history.RunRecorder;
import dev.highlander.workloads.cron.rules.CronAction;
import dev.highlander.workloads.cron.rules.CronRules;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.apply.Supervision;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/** Applies what {@link CronRules} decide. The cache only tells that there is work; a change of a run rests on Jobs and pods read from the API server. */
record CronScheduler(Snapshot snapshot, LeaderApi leader, InformerCache cache, RecordStore records,
        RunRecorder recorder, QuotaRefusals refusals, WorkloadListener listener, InstantSource clock) {
    /** Timers follow the monotonic clock, so a step of the wall clock delays a run by at most this. */
    private static final Duration LONGEST_SLEEP = Duration.ofMinutes(1);
    /** No event tells that a run has become overdue or stuck. */
    private static final Duration WHILE_ACTIVE = Duration.ofSeconds(5);
    /** The events of a group's other members do not requeue this workload. */
    private static final Duration GROUP_POLL = Duration.ofSeconds(1);
    private static final Duration LATE = Duration.ofSeconds(5);
    private static final int MAX_ACTIONS = 16;
    private static final int MANY_JOBS = 500;
    private static final JsonMapper JSON = new JsonMapper();

    /** Does what is due. */
    Supervision run(CronState cached) {
        recorder.observe(snapshot.scope(), snapshot.observed().jobs(), cached.pods());
        Supervision result = applyDueActions(cached);
        Optional<Instant> awaited = cached.awaitedTime();
        return awaited.isPresent() && result.fault().isEmpty()
                ? new Supervision(Optional.of(clockSkew(awaited.get(), cached.now())), result.requeueAfter())
                : result;
    }

    /** Nothing tells whether the clock is wrong now or was wrong before, and a cursor that went back would repeat runs. */
    private Fault clockSkew(Instant awaited, Instant now) {
        String message = "its schedule has reached " + awaited + ", and the leader's clock is behind that. No time runs"
                + " twice, so it waits until then. If the clock is wrong, set it";
        if (awaited.isAfter(now.plus(CronRules.LONGEST_CLOCK_WAIT))) {
            message += ". If it is right, suspend and resume the job to go on at once; times that ran early then run again";
        }
        return Reason.ClockSkew.fault(message);
    }

    private Supervision applyDueActions(CronState cached) {
        Decision expected = decide(cached, (group, job) -> group.cachedObstacle(job, cached.now()));
        if (expected.action.isEmpty()) {
            return idle(cached, expected);
        }
        if (isCacheEnough(expected.action.get(), cached.runs().size())) {
            HasMetadata _ = apply(cached, snapshot.record(), expected.action.get());
            return requeueAfter(Plan.SOON);
        }
        return applyFromFreshLists(cached);
    }

    /** Lists the Jobs and pods once, and then applies actions for as long as these lists can be trusted. */
    private Supervision applyFromFreshLists(CronState cached) {
        // Jobs first: a pod of a Job that is listed as finished or gone is then listed too.
        List<Job> jobs = new ArrayList<>(leader.reader().list(Job.class, snapshot.scope(), cache::intern));
        List<Pod> pods = IndexedPods.of(leader.reader().list(Pod.class, snapshot.scope(), cache::intern));
        CronJob cron = cached.cron();
        CronAction previous = null;
        for (int i = 0; i < MAX_ACTIONS; i++) {
            Optional<WorkloadRecord> record = records.record(snapshot.key());
            List<Run> runs = cache.withAttempts(jobs, pods).stream().map(Run::new).toList();
            RunHistory history = records.cronHistory(snapshot.key(), record, cron);
            CronState state = new CronState(cron, runs, pods, history, Set.of(), clock.instant(), cached.defaultZone(),
                    cached.blockedPods(), cached.deadlines());
            if (previous != null && mustRelistPods(previous, state)) {
                break;
            }
            Decision decision = decide(state, ConcurrencyGroup::take);
            Optional<Supervision> postponed = postponeIfNotReady(state, record, decision);
            if (postponed.isPresent()) {
                return postponed.get();
            }
            CronAction action = decision.action.orElseThrow();
            HasMetadata result;
            try {
                result = apply(state, record, action);
            } catch (KubernetesClientException e) {
                if (!QuotaRefusals.isRefusal(e)) {
                    throw e;
                }
                return makeRoom(state, record, e);
            }
            refusals.reset(snapshot.key());
            boolean jobIsTerminating = result instanceof Job && result.isMarkedForDeletion();
            if (removesPods(action) && !jobIsTerminating && !(action instanceof CronAction.Withdraw)) {
                break; // the pods have to be listed again
            }
            if (result instanceof Job job) {
                jobs.removeIf(old -> old.getMetadata().getUid().equals(job.getMetadata().getUid()));
                jobs.add(job);
            } else {
                cron = (CronJob) result;
            }
            previous = action;
        }
        return requeueAfter(Plan.SOON);
    }

    /**
     * An action that removes pods outdates their list. It still serves for withdrawing or deleting more Jobs, as when a
     * corrected spec replaces many stuck runs.
     */
    private static boolean mustRelistPods(CronAction previous, CronState state) {
        if (!removesPods(previous)) {
            return false;
        }
        CronAction next = CronRules.decide(state).orElse(null);
        return previous instanceof CronAction.Withdraw
                ? !(next instanceof CronAction.Withdraw)
                : !(next instanceof CronAction.Delete(Job _, String _));
    }

    /** Returns when to try again; empty if there is an action, and it can be applied now. */
    private Optional<Supervision> postponeIfNotReady(CronState state, Optional<WorkloadRecord> record,
            Decision decision) {
        CronAction action = decision.action.orElse(null);
        if (action == null) {
            return Optional.of(idle(state, decision));
        }
        if (action instanceof CronAction.Save(RunHistory history) && !canStore(state, history)) {
            return Optional.of(reportWriteFailure(RecordStore.OUTDATED_CRD));
        }
        if (action instanceof CronAction.Create(Job job, String _) && restsOnStaleRecord(state, job, record)) {
            return Optional.of(requeueAfter(Plan.SOON));
        }
        return Optional.empty();
    }

    /**
     * A list of thousands of Jobs and pods takes seconds, and other workloads' responses wait behind it. So with many Jobs, an action that
     * starts, ends and deletes no run is decided from the cache.
     */
    private static boolean isCacheEnough(CronAction action, int jobs) {
        return jobs > MANY_JOBS && (action instanceof CronAction.Miss || action instanceof CronAction.Publish);
    }

    /** The next action, and why a Job that could start has to wait for its group. */
    private record Decision(Optional<CronAction> action, Optional<Fault> waiting) {}

    private Decision decide(CronState state, BiFunction<ConcurrencyGroup, Job, Optional<String>> obstacle) {
        if (!snapshot.refusal().isEmpty()) {
            return new Decision(CronRules.decideWithoutStarts(state), Optional.empty());
        }
        Optional<CronAction> action = CronRules.decide(state);
        if (state.group().isEmpty() || !(action.orElse(null) instanceof CronAction.Admit(Job job))) {
            return new Decision(action, Optional.empty());
        }
        String name = state.group().orElseThrow();
        ConcurrencyGroup group = new ConcurrencyGroup(name, snapshot.scope(), leader, cache);
        Optional<String> blocker = obstacle.apply(group, job);
        if (blocker.isEmpty()) {
            return new Decision(action, Optional.empty());
        }
        Fault waiting = Reason.WaitingForGroup.fault(
                DisplayNames.of(job) + " waits in concurrencyGroup " + name + " for " + blocker.get());
        return new Decision(CronRules.decide(state, false), Optional.of(waiting));
    }

    private Supervision idle(CronState state, Decision decision) {
        Duration delay = decision.waiting.isPresent() ? GROUP_POLL : timeUntilWakeUp(state);
        return new Supervision(decision.waiting, Optional.of(delay));
    }

    private static boolean removesPods(CronAction action) {
        return action instanceof CronAction.Delete || action instanceof CronAction.Complete
                || action instanceof CronAction.Stop || action instanceof CronAction.Withdraw;
    }

    /** A time that is late may have been started or given up by a write that the cache does not show yet, as after an outage. */
    private boolean restsOnStaleRecord(CronState state, Job job, Optional<WorkloadRecord> cached) {
        Instant scheduled = new Run(job).summary().scheduledAt().orElse(null);
        if (scheduled == null || state.now().isBefore(scheduled.plus(state.delay()).plus(LATE))) {
            return false;
        }
        Optional<WorkloadRecord> stored = records.read(leader.reader(), snapshot.key());
        return !stored.map(WorkloadRecord::getSpec).equals(cached.map(WorkloadRecord::getSpec));
    }

    private boolean canStore(CronState state, RunHistory history) {
        return !state.history().backlog().equals(Backlog.EMPTY) || history.backlog().equals(Backlog.EMPTY)
                || records.keepsBacklog(leader.api(), snapshot.key(), history);
    }

    /** A run matters more than the Job of a finished one, so those go first when the quota is full. */
    private Supervision makeRoom(CronState state, Optional<WorkloadRecord> record, KubernetesClientException refusal) {
        if (!refusals.lasts(snapshot.key(), state.now())) {
            return requeueAfter(QuotaRefusals.LAG);
        }
        Optional<CronAction> delete = CronRules.makeRoom(state);
        if (delete.isEmpty()) {
            return reportWriteFailure(ApiErrors.message(refusal));
        }
        HasMetadata _ = apply(state, record, delete.get());
        refusals.reset(snapshot.key());
        return requeueAfter(Plan.SOON);
    }

    private static Supervision reportWriteFailure(String message) {
        return new Supervision(Optional.of(Reason.WriteFailed.fault(message)), Optional.of(WHILE_ACTIVE));
    }

    private static Supervision requeueAfter(Duration delay) {
        return new Supervision(Optional.empty(), Optional.of(delay));
    }

    /** Returns the object that the action concerned. */
    private HasMetadata apply(CronState state, Optional<WorkloadRecord> record, CronAction action) {
        if (removesPods(action)) {
            recorder.observe(snapshot.scope(), state.runs().stream().map(Run::job).toList(), state.pods());
            recorder.awaitOutput(snapshot.key());
        }
        ApiWriter api = leader.api();
        return switch (action) {
            case CronAction.Save(RunHistory history) -> save(state, record, history);
            case CronAction.Miss(RunHistory history, String message) -> {
                save(state, record, history);
                listener.broke(snapshot.key(), "missed-schedule");
                leader.events().warning(snapshot.subject(), Reason.MissedSchedule, message);
                yield state.cron();
            }
            case CronAction.Create(Job job, String cause) -> create(state, job, cause);
            case CronAction.Admit(Job job) -> suspend(job, false, Marks.ADMITTED, state.now());
            case CronAction.Complete(Job job) -> recordEvent(state, suspend(job, true, Run.COMPLETED, state.now()),
                    Reason.Completed, "its main container has succeeded, so it is suspended to stop its sidecars");
            case CronAction.Stop(Job job) -> recordEvent(state, suspend(job, true, Marks.STOP_REQUESTED, state.now()),
                    Reason.Stopping, "stopped on request");
            case CronAction.Withdraw withdrawal -> withdraw(state, withdrawal);
            case CronAction.Delete(HasMetadata object, String cause) -> delete(state, object, cause);
            case CronAction.Publish(CronJobStatus status) ->
                api.patchStatus(state.cron(),
                        JSON.createObjectNode().putNull("active").setAll(JSON.<ObjectNode>valueToTree(status)));
        };
    }

    private CronJob save(CronState state, Optional<WorkloadRecord> record, RunHistory history) {
        records.save(leader.api(), snapshot.key(), record, history);
        if (Timestamps.orEpoch(history.schedule().cursor())
                .isBefore(Timestamps.orEpoch(state.history().schedule().cursor()))) {
            records.discardImport(snapshot.key()); // It would move the cursor forward again.
        }
        RunHistory.LastRun before = state.history().lastRun();
        boolean counted = !before.error().isEmpty() && before.job().equals(history.lastRun().job())
                && before.time().equals(history.lastRun().time());
        if (!history.lastRun().error().isEmpty() && !counted) {
            listener.broke(snapshot.key(), "run-failed");
        }
        return state.cron();
    }

    /** The history tells of a host program's runs, so only a Job that repeats another gets an event. */
    private HasMetadata create(CronState state, Job job, String cause) {
        Job created = leader.api().create(job);
        boolean isRoutine = HostProgram.isRun(created) && new MarkedObject(created).annotation(Run.RETRY_OF).isEmpty();
        return isRoutine ? created : recordEvent(state, created, Reason.Created, cause);
    }

    /** The Job of a host program whose run is over need not wait for its pods, and goes without an event. */
    private HasMetadata delete(CronState state, HasMetadata object, String cause) {
        if (object instanceof Job job && HostProgram.isRun(job) && new Run(job).finished()
                && IndexedPods.of(state.pods()).ownedBy(job).allMatch(pod -> new PodFacts(pod).ended())) {
            return leader.api().deleteBeforePods(job).orElse(job);
        }
        return recordEvent(state, leader.api().deleteWithPods(object).orElse(object), Reason.Deleted, cause);
    }

    /** A pod that has been scheduled, claimed or started since it was listed makes this conflict, and stays. */
    private HasMetadata withdraw(CronState state, CronAction.Withdraw withdrawal) {
        for (Pod pod : withdrawal.pods()) {
            ObjectNode mark = JSON.createObjectNode();
            mark.withObject("/metadata/annotations").put(UnstartedPods.OUTDATED,
                    Integer.toString(withdrawal.attempts()));
            leader.api().delete(leader.api().patchPod(pod, mark));
        }
        ObjectNode patch = JSON.createObjectNode();
        patch.withObject("/metadata/annotations").put(Run.ATTEMPTS_BEFORE_WITHDRAWAL,
                Integer.toString(withdrawal.attempts()));
        return recordEvent(state, suspend(withdrawal.job(), true, Run.WITHDRAWN, state.now(), patch), Reason.Withdrawn,
                "it cannot start, and the spec has changed; it is replaced once it has ended");
    }

    private Job suspend(Job job, boolean suspended, String timeAnnotation, Instant now) {
        return suspend(job, suspended, timeAnnotation, now, JSON.createObjectNode());
    }

    private Job suspend(Job job, boolean suspended, String timeAnnotation, Instant now, ObjectNode patch) {
        patch.putObject("spec").put("suspend", suspended)
                .put("activeDeadlineSeconds", job.getSpec().getActiveDeadlineSeconds())
                .put("parallelism", job.getSpec().getParallelism());
        patch.withObject("/metadata/annotations").put(timeAnnotation, now.toString());
        return leader.api().patch(job, patch);
    }

    private HasMetadata recordEvent(CronState state, HasMetadata object, Reason reason, String cause) {
        leader.events().normal(snapshot.subject(state.cron()), snapshot.epoch(), reason,
                DisplayNames.of(object) + ": " + cause);
        return object;
    }

    private Duration timeUntilWakeUp(CronState state) {
        Instant now = clock.instant();
        List<Run> unfinished = state.unfinished();
        List<Instant> wakeUps = new ArrayList<>();
        wakeUps.add(now.plus(unfinished.isEmpty() ? LONGEST_SLEEP : WHILE_ACTIVE));
        state.nextTime().ifPresent(wakeUps::add);
        state.awaitedTime().ifPresent(wakeUps::add);
        for (Run run : unfinished) {
            state.endOfPause(run).filter(state.now()::isBefore).ifPresent(wakeUps::add);
            state.unlistedUntil(run).ifPresent(wakeUps::add);
        }
        return Duration.between(now, Collections.min(wakeUps));
    }
}
