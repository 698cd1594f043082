package dev.highlander.workloads.report.notify;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.internal.Copies;
import dev.highlander.workloads.base.api.LogTail;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.TimeRange;
import dev.highlander.workloads.cron.RemovedJobs;
import dev.highlander.workloads.cron.history.RunStore;
import dev.highlander.workloads.injected.discovery.InjectedWorkload;
import dev.highlander.workloads.injected.discovery.InjectedWorkloads;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Suspensions;
import dev.highlander.workloads.report.notify.Observation.Health;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gathers what the rules need to know of declared, injected and labelled workloads. Not thread-safe. */
public final class WorkloadObserver {
    private final DesiredStates desired;
    private final InjectedWorkloads injected;
    private final RemovedJobs removedJobs;
    private final RunStore store;
    private final RunReader runs;
    private final Function<WorkloadKey, WorkloadStatus> statuses;

    public WorkloadObserver(DesiredStates desired, InjectedWorkloads injected, RemovedJobs removedJobs, RunStore store,
            Function<WorkloadKey, WorkloadStatus> statuses) {
        this.desired = desired;
        this.injected = injected;
        this.removedJobs = removedJobs;
        this.store = store;
        this.runs = new RunReader(store);
        this.statuses = statuses;
    }

    static String name(WorkloadKey key) {
        return key.kind().type() + "/" + key.namespace() + "/" + key.name();
    }

    Set<WorkloadKey> keys() {
        Set<WorkloadKey> keys = new TreeSet<>();
        desired.unsortedKeys().forEach(keys::add);
        injected.keys().forEach(keys::add);
        return keys;
    }

    /** The jobs that have left the config file, whose last run may yet fail. {@code keys} are all other workloads. */
    List<WorkloadKey> removedJobs(Set<WorkloadKey> keys) {
        List<WorkloadKey> removed = removedJobs.keys().stream().filter(key -> !keys.contains(key)).toList();
        Set<WorkloadKey> all = new HashSet<>(keys);
        all.addAll(removed);
        runs.retain(all);
        return removed;
    }

    /** Tells by its name whether a workload is deleted, and not just missing from this leader's file or cache. */
    Predicate<String> deleted(Set<WorkloadKey> keys) {
        boolean complete = injected.synced();
        Set<String> known = new HashSet<>();
        keys.forEach(key -> known.add(name(key)));
        injected.keys().forEach(key -> known.add(name(key)));
        store.cache().recorded().forEach(key -> known.add(name(key)));
        return name -> complete && !known.contains(name);
    }

    /** Null unless the workload's entry has come back or been renamed, and has kept a suspension. */
    @Nullable
    Notice keptSuspension(WorkloadKey key) {
        Suspensions.Kept kept = desired.suspensions().kept(key).orElse(null);
        return kept == null
                ? null
                : Notice.of(NoticeType.StillSuspended, name(key), kept.since().getEpochSecond(), kept.message(), "");
    }

    /** The key with the name that the config file gives a process with copies; for any other workload its own. */
    WorkloadKey entryOf(WorkloadKey key) {
        String name = desired.entry(key).flatMap(Copies::entryOf).orElse(key.name());
        return new WorkloadKey(key.kind(), key.namespace(), name);
    }

    String annotation(WorkloadKey key) {
        HasMetadata object = injected.get(key).flatMap(InjectedWorkload::object).orElse(null);
        if (object == null) {
            object = desired.resource(key).orElse(null);
        }
        return object == null ? "" : new MarkedObject(object).annotation(Routing.ANNOTATION);
    }

    /** {@code mayReadLog} is asked before each request for a pod's log. */
    Observation observe(WorkloadKey key, WorkloadMark mark, BooleanSupplier mayReadLog, Instant now) {
        WorkloadStatus status = statuses.apply(key);
        RunHistory history = store.records().history(key);
        InjectedWorkload foreign = injected.get(key).orElse(null);
        List<Pod> cachedPods = foreign != null ? foreign.pods() : store.cache().podsOf(key);
        List<Pod> pods = cachedPods.stream().map(store.cache()::explain).toList();
        Function<Attempt, String> logs = attempt -> mayReadLog.getAsBoolean() ? readLog(pods, attempt) : "";
        boolean cron = key.kind() == WorkloadKind.CRON_JOB;
        List<RecordedRun> changed = List.of();
        if (foreign != null && foreign.object().orElse(null) instanceof CronJob object) {
            changed = addOutputToNewRuns(runs.injected(key, object, pods, now), mark, logs);
        } else if (cron) {
            changed = runs.declared(key, history.lastRun(), notifiesOnOutput(key), now);
        }
        Observation.Missed missed = findMissed(key, mark, history);
        Observation.Crashes crashes = cron ? Observation.Crashes.NONE : findCrashes(pods, history, logs);
        return new Observation(name(key), classifyHealth(status, pods), describeCause(status), changed, missed, crashes,
                status.guard(), notifiesOnOutput(key), findOnlyServer(pods, cron));
    }

    private boolean notifiesOnOutput(WorkloadKey key) {
        WorkloadSpec spec = desired.declared(key).valid().flatMap(Workload::spec).orElse(null);
        return spec instanceof CronJobSpec cron && cron.notifyOnOutput().orElse(false);
    }

    /** Empty unless all pods are on one server. Of a cron job, only active runs count. */
    private static String findOnlyServer(List<Pod> pods, boolean cron) {
        Set<String> nodes = new HashSet<>();
        for (Pod pod : pods) {
            if (!cron || !new PodFacts(pod).ended()) {
                nodes.add(requireNonNullElse(pod.getSpec().getNodeName(), ""));
            }
        }
        return nodes.size() == 1 ? nodes.iterator().next() : "";
    }

    private Observation.Missed findMissed(WorkloadKey key, WorkloadMark mark, RunHistory history) {
        long time = seconds(store.records().lastMissed(key));
        boolean current = !history.schedule().missed().isEmpty();
        TimeRange unknown = desired.possiblyMissed(key).orElse(null);
        if (unknown != null && unknown.last().getEpochSecond() == time) {
            return new Observation.Missed(time, current, "",
                    unknown.backfillCommand(key.namespace() + "/" + key.name()));
        }
        if (time > mark.missed()) {
            for (RecordedRun run : store.current(key)) {
                if (seconds(run.startedAt()) < time
                        && (run.result() == RunResult.Running || seconds(run.finishedAt()) > time)) {
                    return new Observation.Missed(time, current, run.name(), "");
                }
            }
        }
        return new Observation.Missed(time, current, "", "");
    }

    private static Health classifyHealth(WorkloadStatus status, List<Pod> pods) {
        if (status.phase() == Phase.Suspended || status.phase() == Phase.Stopping) {
            return Health.SUSPENDED;
        }
        if (status.phase() == Phase.Completed) {
            return Health.COMPLETED;
        }
        if (status.phase() == Phase.Failed) {
            return Health.GAVE_UP;
        }
        if (status.condition(Condition.FAILOVER_BLOCKED).isPresent()) {
            return Health.FAILOVER_BLOCKED;
        }
        Optional<Condition> healthy = status.condition(Condition.HEALTHY);
        return switch (healthy.map(Condition::reason).orElse("")) {
            case "InactiveCluster" -> Health.SUSPENDED;
            case "WaitingForGroup" -> Health.WAITING_FOR_GROUP;
            case "RunOverdue", "NodeLost" -> Health.RUN_STUCK;
            // A run that waits for a retry is reported after its last attempt. One whose pod cannot start never gets there.
            case "RunFailing" -> pods.stream().anyMatch(pod -> new PodFacts(pod).phase().equals("Pending"))
                    ? Health.UNHEALTHY
                    : Health.HEALTHY;
            default -> status.healthy() ? Health.HEALTHY : Health.UNHEALTHY;
        };
    }

    private static String describeCause(WorkloadStatus status) {
        Condition condition = status.condition(Condition.FAILOVER_BLOCKED).orElse(null);
        if (condition == null) {
            condition = status.condition(Condition.HEALTHY).orElse(null);
        }
        String cause = status.phase().name();
        if (condition != null) {
            cause = condition.message().isEmpty() ? condition.reason() : condition.message();
        }
        if (status.lastError().contains(cause)) {
            return status.lastError();
        }
        return cause.contains(status.lastError()) ? cause : cause + "; " + status.lastError();
    }

    private static Observation.Crashes findCrashes(List<Pod> pods, RunHistory history, Function<Attempt, String> logs) {
        RunHistory.Exit exit = history.lastExit();
        if (history.failures().count() > 0) {
            return new Observation.Crashes(List.of(seconds(history.failures().time())), history.failures().count(),
                    exit.message(), exit::log);
        }
        List<Attempt> failed = new ArrayList<>();
        for (Pod pod : pods) {
            failed.addAll(Attempts.of(pod, Optional.empty()));
        }
        failed.removeIf(attempt -> attempt.result() != RunResult.Failed);
        if (failed.isEmpty()) {
            return Observation.Crashes.NONE;
        }
        failed.sort(Comparator.comparingLong(attempt -> seconds(attempt.finishedAt())));
        List<Long> times = failed.stream().map(attempt -> seconds(attempt.finishedAt())).toList();
        Attempt last = failed.getLast();
        Supplier<String> output = () -> exit.id().equals(last.id()) ? exit.log() : logs.apply(last);
        return new Observation.Crashes(times, 0, last.message(), output);
    }

    private static List<RecordedRun> addOutputToNewRuns(List<RecordedRun> runs, WorkloadMark mark,
            Function<Attempt, String> logs) {
        return runs.stream().map(run -> mark.runs().isNew(run) ? keepLastAttemptWithOutput(run, logs) : run).toList();
    }

    private static RecordedRun keepLastAttemptWithOutput(RecordedRun run, Function<Attempt, String> logs) {
        if (run.attempts().isEmpty()) {
            return run.withAttempts(List.of());
        }
        Attempt last = run.attempts().getLast();
        return run.withAttempts(List.of(last.withOutput(logs.apply(last))));
    }

    private String readLog(List<Pod> pods, Attempt attempt) {
        for (Pod pod : pods) {
            if (pod.getMetadata().getName().equals(attempt.pod())) {
                try (LogTail tail = new LogTail(store.reader().client(), pod, attempt)) {
                    return tail.finish();
                }
            }
        }
        return "";
    }

    private static long seconds(String time) {
        return Timestamps.orEpoch(time).getEpochSecond();
    }
}
