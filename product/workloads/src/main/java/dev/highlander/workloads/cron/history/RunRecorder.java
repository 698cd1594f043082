package dev.highlander.workloads.cron.history;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Controller;
import dev.highlander.reconcile.Outcome;
import dev.highlander.reconcile.internal.Rejections;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.Authority;
import dev.highlander.workloads.base.api.LeaderApi;
import dev.highlander.workloads.base.api.LogTail;
import dev.highlander.workloads.base.api.StaleEpochException;
import dev.highlander.workloads.base.api.WorkloadListener;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.base.runs.UnstartedPods;
import dev.highlander.workloads.cron.rules.Run;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the runs of cron jobs to their histories. It has a queue of its own, so that no run waits for it. One for each term.
 *
 * <ol>
 * <li>The scheduler shows it each Job before that Job or its pods can be deleted, and it starts to read their logs.
 * <li>When an attempt or a run has ended, it writes the history.
 * <li>It then writes the attempts on the Job, with a digest of what the history has. The next leader takes up the Jobs that differ from their digest.
 * </ol>
 */
public final class RunRecorder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RunRecorder.class);
    private static final int WORKERS = 4;
    private static final Duration AFTER_CONFLICT = Duration.ofMillis(200);
    private static final Duration AFTER_ERROR = Duration.ofSeconds(30);

    private final LeaderApi leader;
    private final RunStore store;
    private final WorkloadListener listener;
    private final InstantSource clock;
    private final TimeSource time;
    private final Map<WorkloadKey, PendingRuns> pending;
    private final Controller<WorkloadKey> queue;

    /** Writes nothing before its {@link #queue} is started. */
    public RunRecorder(LeaderApi leader, Authority authority, RunStore store, WorkloadListener listener,
            InstantSource clock, TimeSource time) {
        this.leader = leader;
        this.store = store;
        this.listener = listener;
        this.clock = clock;
        this.time = time;
        this.pending = leader.memory().newMap();
        this.queue = Controller.named("runs").<WorkloadKey>reconciler(key -> authority.turn(key, () -> reconcile(key)))
                .workers(WORKERS).time(time).build();
    }

    public Controller<WorkloadKey> queue() {
        return queue;
    }

    /** Takes note of a cron job's Jobs, which carry their attempts, and of their pods. Does not block. */
    public void observe(Scope scope, List<Job> jobs, List<Pod> pods) {
        WorkloadKey key = scope.key();
        PendingRuns runs = pending.computeIfAbsent(key, _ -> new PendingRuns(scope));
        runs.observe(jobs, pods);
        runs.readLogs(leader.reader().client(), pods, clock.instant());
        if (!runs.jobs().isEmpty()) {
            queue.enqueue(key);
        }
    }

    /** Waits a few seconds at most, until the pods that were observed can be deleted without losing their output. */
    public void awaitOutput(WorkloadKey key) {
        Optional.ofNullable(pending.get(key)).ifPresent(runs -> runs.tails().forEach(LogTail::awaitSecured));
    }

    @Override
    public void close() {
        queue.close();
        pending.values().forEach(runs -> runs.tails().forEach(LogTail::close));
    }

    static boolean isUnrecorded(Job job) {
        return !digest(job).equals(new MarkedObject(job).annotation(Run.RECORDED));
    }

    /** Empty until something has ended, so that the start of a run costs no write. */
    private static String digest(Job job) {
        RecordedRun run = new Run(job).recorded();
        List<Attempt> ended = run.attempts().stream().filter(attempt -> attempt.result().hasEnded()).toList();
        String unstarted = new MarkedObject(job).annotation(UnstartedPods.ANNOTATION);
        return ended.isEmpty() && unstarted.isEmpty() && !run.result().hasEnded()
                ? ""
                : run.result() + "-" + Integer.toHexString((ended + unstarted).hashCode());
    }

    private Outcome reconcile(WorkloadKey key) {
        try {
            PendingRuns runs = pending.get(key);
            if (runs == null) {
                return Outcome.done();
            }
            Duration delay = runs.delayForResult(time);
            if (delay.isPositive()) {
                return Outcome.again(delay);
            }
            write(key, runs);
            return Outcome.done();
        } catch (KubernetesClientException | StaleEpochException | OwnershipLostException e) {
            if (e instanceof OwnershipLostException
                    || (e instanceof KubernetesClientException rejection && ApiErrors.isConflict(rejection))) {
                log.debug("run history not written yet workload=\"{}\" error=\"{}\"", key, ApiErrors.message(e));
                return Outcome.again(AFTER_CONFLICT);
            }
            if (!Rejections.isNamespaceTerminating(e) && !Thread.currentThread().isInterrupted()) {
                listener.failed(key, "run-history");
                log.warn("cannot write the run history workload=\"{}\" error=\"{}\"", key, ApiErrors.message(e));
            }
            return Outcome.again(AFTER_ERROR);
        }
    }

    private void write(WorkloadKey key, PendingRuns runs) {
        List<Job> seen = runs.jobs();
        Set<String> cached = runNames(store.cache().jobsWithoutAttempts(key));
        List<Job> due = seen.stream()
                .filter(job -> isUnrecorded(job) || !cached.contains(new Run(job).runName())).toList();
        if (due.isEmpty()) {
            return;
        }
        // The cache may lag behind a Job's creation, so only the API server can tell that it was deleted.
        List<Job> live = leader.reader().list(Job.class, runs.scope(), store.cache()::intern);
        Set<String> existing = runNames(live);
        List<RecordedRun> entries = due.stream().map(job -> new Run(job).recorded())
                .filter(run -> run.result() != RunResult.Waiting)
                .map(run -> RunRetention.map(endIfDeleted(run, existing),
                        attempt -> attempt.result().hasEnded() ? attempt.withOutput(runs.output(attempt)) : attempt))
                .toList();
        boolean stored = false;
        boolean full;
        try {
            full = store.update(leader.api(), key, history -> RunRetention.merge(history, entries).stream()
                    .map(run -> endIfDeleted(run, existing)).toList());
            stored = true;
        } finally {
            for (Job job : due) {
                annotate(job, live, stored);
            }
        }
        due.stream().filter(job -> endIfDeleted(new Run(job).recorded(), existing).result().hasEnded())
                .forEach(runs::remove);
        if (full) {
            store.archive(leader.api(), key);
        }
    }

    private static Set<String> runNames(List<Job> jobs) {
        return jobs.stream().map(job -> new Run(job).runName()).collect(Collectors.toSet());
    }

    /** The attempts are written even if the history was not, because retries and results depend on them. */
    private void annotate(Job job, List<Job> live, boolean stored) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode annotations = patch.withObject("/metadata/annotations").put(JobAttempts.ANNOTATION,
                JobAttempts.toStore(job));
        if (!UnstartedPods.of(job).isEmpty()) {
            annotations.put(UnstartedPods.ANNOTATION, new MarkedObject(job).annotation(UnstartedPods.ANNOTATION));
        }
        if (stored) {
            annotations.put(Run.RECORDED, digest(job));
        }
        live.stream().filter(each -> each.getMetadata().getUid().equals(job.getMetadata().getUid())).findFirst()
                .ifPresent(each -> leader.api().patch(each, patch));
    }

    private RecordedRun endIfDeleted(RecordedRun run, Set<String> existing) {
        if (run.result().hasEnded() || existing.contains(run.name())) {
            return run;
        }
        String why = "it was deleted, or replaced by the next run";
        return RunRetention
                .map(run,
                        attempt -> attempt.result().hasEnded()
                                ? attempt
                                : attempt.with(RunResult.Interrupted, Attempt.Cause.PodDeleted, why))
                .with(RunResult.Interrupted, why, clock.instant().toString());
    }
}
