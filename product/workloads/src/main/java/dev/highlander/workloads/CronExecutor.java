package dev.highlander.workloads;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.cron.CronAction;
import dev.highlander.workloads.cron.CronRules;
import dev.highlander.workloads.cron.CronState;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what {@link CronRules} decide. The cache only tells that there is work; every write rests on Jobs and pods read from the API server. */
final class CronExecutor {
    private static final Logger log = LoggerFactory.getLogger(CronExecutor.class);
    /** Timers follow the monotonic clock, so a step of the wall clock delays a run by at most this. */
    private static final Duration LONGEST_SLEEP = Duration.ofMinutes(1);
    /** No event tells that a run has become overdue or stuck. */
    private static final Duration WHILE_ACTIVE = Duration.ofSeconds(5);
    private static final int ACTIONS_PER_TURN = 16;

    private final Applier applier;
    private final ObjectPlanner planner;
    private final Records records;
    private final Reporter reporter;
    private final Stopwatch stopwatch;
    private final InstantSource clock;

    CronExecutor(Applier applier, ObjectPlanner planner, Records records, Reporter reporter, Stopwatch stopwatch,
            InstantSource clock) {
        this.applier = applier;
        this.planner = planner;
        this.records = records;
        this.reporter = reporter;
        this.stopwatch = stopwatch;
        this.clock = clock;
    }

    /** Does what is due. Returns when to look again. */
    Duration run(Snapshot snapshot, CronState cached) {
        if (CronRules.decide(cached).isEmpty()) {
            return sleep(cached);
        }
        // Jobs first: a pod of a Job that is listed as finished or gone is then listed too.
        List<Job> jobs = new ArrayList<>(applier.list(Job.class, snapshot.key()));
        List<Pod> pods = new ArrayList<>(applier.list(Pod.class, snapshot.key()));
        CronJob cron = cached.cron();
        for (int i = 0; i < ACTIONS_PER_TURN; i++) {
            CronState state = planner.cronState(snapshot.key(), cron, jobs, pods, clock.instant());
            Optional<CronAction> action = CronRules.decide(state);
            if (action.isEmpty()) {
                return sleep(state);
            }
            switch (carryOut(snapshot, state, action.get())) {
                case Job job -> put(jobs, job);
                case Pod pod -> put(pods, pod);
                case HasMetadata other -> cron = (CronJob) other;
            }
            if (action.get() instanceof CronAction.Delete || action.get() instanceof CronAction.Complete) {
                break; // the pods have to be listed again
            }
        }
        return WorkloadReconciler.BEHIND;
    }

    /** Returns the object that the action concerned. */
    private HasMetadata carryOut(Snapshot snapshot, CronState state, CronAction action) {
        return switch (action) {
            case CronAction.Save(RunHistory history) -> {
                records.save(applier, snapshot.key(), history);
                if (!history.lastRun().error().isEmpty() && !history.lastRun().equals(state.history().lastRun())) {
                    stopwatch.broke(snapshot.key(), "run-failed");
                }
                yield state.cron();
            }
            case CronAction.Miss(RunHistory history, String message) -> {
                records.save(applier, snapshot.key(), history);
                log.warn("scheduled time missed workload=\"{}\" message=\"{}\"", snapshot.key(), message);
                stopwatch.broke(snapshot.key(), "missed-schedule");
                reporter.warn(snapshot, "MissedSchedule", message);
                yield state.cron();
            }
            case CronAction.Create(Job job, String cause) -> tell(snapshot, applier.create(job), "Created", cause);
            case CronAction.Admit(Job job) -> suspend(job, false, Marks.ADMITTED);
            case CronAction.Complete(Job job) ->
                tell(snapshot, suspend(job, true, Run.COMPLETED), "Completed", "suspended to stop its sidecars");
            case CronAction.Delete(HasMetadata object, String cause) ->
                tell(snapshot, (object instanceof Pod ? applier.delete(object) : applier.deleteWithPods(object))
                        .orElse(object), "Deleted", cause);
            case CronAction.Publish(CronJobStatus status) -> applier.report(state.cron(), status);
        };
    }

    private Job suspend(Job job, boolean suspended, String timeAnnotation) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("spec").put("suspend", suspended);
        patch.withObject("/metadata/annotations").put(timeAnnotation, clock.instant().toString());
        return applier.patch(job, patch);
    }

    private HasMetadata tell(Snapshot snapshot, HasMetadata object, String reason, String cause) {
        String message = object.getKind() + " " + object.getMetadata().getName() + ": " + cause;
        log.info("run changed workload=\"{}\" reason={} message=\"{}\" epoch={}", snapshot.key(), reason, message,
                applier.epoch());
        reporter.tell(snapshot, snapshot.plan().main().orElse(object), reason, message);
        return object;
    }

    private Duration sleep(CronState state) {
        Duration longest = state.unfinished().isEmpty() ? LONGEST_SLEEP : WHILE_ACTIVE;
        return state.nextTime().map(next -> Duration.between(clock.instant(), next))
                .filter(left -> left.compareTo(longest) < 0).orElse(longest);
    }

    private static <T extends HasMetadata> void put(List<T> objects, T object) {
        objects.removeIf(old -> old.getMetadata().getUid().equals(object.getMetadata().getUid()));
        objects.add(object);
    }
}
