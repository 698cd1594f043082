package dev.highlander.workloads.internal.pipeline.notify;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.internal.backlog.TimeRange;
import dev.highlander.workloads.internal.guard.discovery.InjectedWorkload;
import dev.highlander.workloads.internal.guard.discovery.InjectedWorkloads;
import dev.highlander.workloads.internal.kinds.cron.runs.RunStore;
import dev.highlander.workloads.internal.pipeline.apply.LogTail;
import dev.highlander.workloads.internal.pipeline.attempt.Attempts;
import dev.highlander.workloads.internal.pipeline.desired.DesiredStates;
import dev.highlander.workloads.internal.pipeline.notify.Observation.Health;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gathers what the rules need to know of declared, injected and labelled workloads. Not thread-safe. */
public final class WorkloadObserver {
    private final DesiredStates desired;
    private final InjectedWorkloads injected;
    private final RunStore store;
    private final RunReader runs;
    private final Function<WorkloadKey, WorkloadStatus> statuses;

    public WorkloadObserver(DesiredStates desired, InjectedWorkloads injected, RunStore store,
            Function<WorkloadKey, WorkloadStatus> statuses) {
        this.desired = desired;
        this.injected = injected;
        this.store = store;
        this.runs = new RunReader(store);
        this.statuses = statuses;
    }

    static String name(WorkloadKey key) {
        return key.kind().type() + "/" + key.namespace() + "/" + key.name();
    }

    Set<WorkloadKey> keys() {
        Set<WorkloadKey> keys = Stream.concat(desired.unsortedKeys(), injected.keys())
                .collect(Collectors.toCollection(TreeSet::new));
        runs.retain(keys);
        return keys;
    }

    /** Tells by its name whether a workload is deleted, and not just missing from this leader's file or cache. */
    Predicate<String> deleted(Set<WorkloadKey> keys) {
        boolean complete = injected.synced();
        Set<String> known = Stream.of(keys.stream(), injected.keys(), store.cache().recorded()).flatMap(some -> some)
                .map(WorkloadObserver::name).collect(Collectors.toSet());
        return name -> complete && !known.contains(name);
    }

    String annotation(WorkloadKey key) {
        return injected.get(key).flatMap(InjectedWorkload::object).or(() -> desired.resource(key))
                .map(object -> new MarkedObject(object).annotation(Routing.ANNOTATION)).orElse("");
    }

    /** {@code mayReadLog} is asked before each request for a pod's log. */
    Observation observe(WorkloadKey key, WorkloadMark mark, BooleanSupplier mayReadLog, Instant now) {
        WorkloadStatus status = statuses.apply(key);
        RunHistory history = store.records().history(key);
        Optional<InjectedWorkload> foreign = injected.get(key);
        List<Pod> pods = foreign.map(InjectedWorkload::pods).orElseGet(() -> store.cache().podsOf(key)).stream()
                .map(store.cache()::explain).toList();
        Function<Attempt, String> logs = attempt -> mayReadLog.getAsBoolean() ? readLog(pods, attempt) : "";
        boolean cron = key.kind() == WorkloadKind.CRON_JOB;
        List<RecordedRun> changed = List.of();
        if (foreign.flatMap(InjectedWorkload::object).orElse(null) instanceof CronJob object) {
            changed = runs.injected(key, object, pods, now).stream()
                    .map(run -> mark.runs().isNew(run) ? withOutput(run, logs) : run).toList();
        } else if (cron) {
            changed = runs.declared(key, history.lastRun(), notifiesOnOutput(key), now);
        }
        return new Observation(name(key), health(status, pods), cause(status), changed,
                missed(key, mark, history),
                cron ? Observation.Crashes.NONE : crashes(pods, history, logs), status.guard(), notifiesOnOutput(key),
                server(pods, cron));
    }

    private boolean notifiesOnOutput(WorkloadKey key) {
        return desired.declared(key).valid().flatMap(Workload::spec).orElse(null) instanceof CronJobSpec cron
                && cron.notifyOnOutput().orElse(false);
    }

    /** Of a cron job, only active runs count. */
    private static String server(List<Pod> pods, boolean cron) {
        List<String> nodes = pods.stream().filter(pod -> !cron || !new PodFacts(pod).ended())
                .map(pod -> requireNonNullElse(pod.getSpec().getNodeName(), "")).distinct().toList();
        return nodes.size() == 1 ? nodes.getFirst() : "";
    }

    private Observation.Missed missed(WorkloadKey key, WorkloadMark mark, RunHistory history) {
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

    private static Health health(WorkloadStatus status, List<Pod> pods) {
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
        return switch (status.condition(Condition.HEALTHY).map(Condition::reason).orElse("")) {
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

    private static String cause(WorkloadStatus status) {
        String cause = status.condition(Condition.FAILOVER_BLOCKED).or(() -> status.condition(Condition.HEALTHY))
                .map(condition -> condition.message().isEmpty() ? condition.reason() : condition.message())
                .orElse(status.phase().name());
        if (status.lastError().contains(cause)) {
            return status.lastError();
        }
        return cause.contains(status.lastError()) ? cause : cause + "; " + status.lastError();
    }

    private static Observation.Crashes crashes(List<Pod> pods, RunHistory history, Function<Attempt, String> logs) {
        RunHistory.Exit exit = history.lastExit();
        if (history.failures().count() > 0) {
            return new Observation.Crashes(List.of(seconds(history.failures().time())), history.failures().count(),
                    exit.message(), exit::log);
        }
        List<Attempt> failed = pods.stream().flatMap(pod -> Attempts.of(pod, Optional.empty()).stream())
                .filter(attempt -> attempt.result() == RunResult.Failed)
                .sorted(Comparator.comparingLong(attempt -> seconds(attempt.finishedAt()))).toList();
        if (failed.isEmpty()) {
            return Observation.Crashes.NONE;
        }
        Attempt last = failed.getLast();
        return new Observation.Crashes(failed.stream().map(attempt -> seconds(attempt.finishedAt())).toList(), 0,
                last.message(), () -> exit.id().equals(last.id()) ? exit.log() : logs.apply(last));
    }

    private static RecordedRun withOutput(RecordedRun run, Function<Attempt, String> logs) {
        return run.withAttempts(run.attempts().reversed().stream().limit(1)
                .map(attempt -> attempt.withOutput(logs.apply(attempt))).toList());
    }

    private String readLog(List<Pod> pods, Attempt attempt) {
        return pods.stream().filter(pod -> pod.getMetadata().getName().equals(attempt.pod())).findFirst().map(pod -> {
            try (LogTail tail = new LogTail(store.reader().client(), pod, attempt)) {
                return tail.finish();
            }
        }).orElse("");
    }

    private static long seconds(String time) {
        return Timestamps.orEpoch(time).getEpochSecond();
    }
}
