package dev.highlander.workloads.controller;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.objects.Authors;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.runs.RunParameters;
import dev.highlander.workloads.cron.Backfill;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.observe.SnapshotReader;
import dev.highlander.workloads.pipeline.plan.Planner;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/** Carries out the {@link WorkloadOrders} that start, stop and backfill the runs of cron jobs. */
final class RunOrders {
    private static final int MAX_ATTEMPTS = 20;

    private final KubernetesClient client;
    private final DesiredStates desiredStates;
    private final SnapshotReader snapshots;
    private final RecordStore records;
    private final InjectedReports injected;
    private final InstantSource clock;
    private final OrderTargets targets;
    /** Empty if it is unknown. */
    private final String author;

    RunOrders(ControllerContext context, String author) {
        this.client = context.client;
        this.desiredStates = context.desired;
        this.snapshots = context.snapshots;
        this.records = context.records;
        this.injected = context.injectedReports;
        this.clock = context.clock;
        this.targets = new OrderTargets(context);
        this.author = author;
    }

    String startRun(WorkloadKey key, Map<String, String> parameters) {
        targets.requireNoRefusal(key);
        CronState state = readRuns(key, records.history(key));
        String problem = RunParameters.problem(state.cron(), parameters);
        if (problem != null) {
            throw new OrderRefusedException(key + " was not started: " + problem);
        }
        String policy = state.cron().getSpec().getConcurrencyPolicy();
        List<Run> active = state.unfinished().stream().filter(run -> !run.isStopRequested()).toList();
        if (!ConcurrencyPolicy.Allow.name().equals(policy) && !active.isEmpty()) {
            throw new OrderRefusedException(key + " still runs: job " + active.getFirst().name()
                    + " has not ended, and concurrencyPolicy is " + policy);
        }
        Job job = Run.manual(state.cron());
        RunParameters.override(job, parameters);
        Authors.markStart(job, author);
        return client.resource(job).create().getMetadata().getName();
    }

    String stop(WorkloadKey key, Optional<String> name) {
        if (key.kind() != WorkloadKind.CRON_JOB) {
            throw new OrderRefusedException(
                    key + " is not a cron job, so it has no run to stop; stop its program with `highlander suspend "
                            + key.name() + "`");
        }
        List<Run> active = new ArrayList<>();
        for (Run run : runsToStop(key)) {
            RecordedRun recorded = run.recorded();
            if (!recorded.result().hasEnded() && (name.isEmpty() || recorded.name().equals(name.get()))) {
                active.add(run);
            }
        }
        if (active.isEmpty()) {
            String called = name.isPresent() ? " called " + name.get() : "";
            throw new OrderRefusedException(
                    key + " has no active run" + called + "; `highlander runs " + key.name() + "` lists its runs");
        }
        Set<String> stopping = new LinkedHashSet<>();
        for (Run run : active) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            ObjectNode annotations = patch.withObject("/metadata/annotations").put(Marks.STOP_REQUESTED,
                    clock.instant().toString());
            if (!run.isStopRequested()) {
                annotations.put(Authors.STOPPED_BY, author);
            }
            targets.patch(ObjectName.of(run.job()), patch);
            stopping.add("run " + run.recorded().name());
        }
        return key + " is stopping " + String.join(", ", stopping)
                + ": its program gets the stop signal and its grace period, and is not retried";
    }

    String backfill(WorkloadKey key, Instant from, Instant to, boolean force) {
        targets.requireNoRefusal(key);
        return changeBacklog(key, state -> Backfill.of(state, from, to, force));
    }

    String cancelBackfill(WorkloadKey key) {
        return changeBacklog(key, Backfill::cancel);
    }

    /** A compare-and-swap of the record, which the leader writes too. */
    private String changeBacklog(WorkloadKey key, Function<CronState, Backfill> change) {
        for (int attempt = 1;; attempt++) {
            // Before the Jobs, so that a time which starts in between makes the write conflict.
            Optional<WorkloadRecord> stored = records.read(new ApiReader(client), key);
            RunHistory history = stored.map(WorkloadRecord::getSpec).orElse(RunHistory.EMPTY);
            CronState state = readRuns(key, history);
            if (stored.isEmpty()) {
                throw new OrderRefusedException(key + " has no WorkloadRecord yet; is there a controller that leads?");
            }
            WorkloadRecord record = stored.get();
            Backfill result;
            try {
                result = change.apply(state);
            } catch (IllegalArgumentException e) {
                throw new OrderRefusedException(key + " " + e.getMessage());
            }
            record.setSpec(state.history().with(result.backlog()));
            try {
                if (!replace(record).getSpec().backlog().equals(result.backlog())) {
                    throw new OrderRefusedException(key + " cannot be backfilled: " + RecordStore.OUTDATED_CRD);
                }
                return key + ": " + result.message();
            } catch (KubernetesClientException e) {
                if (e.getCode() != 409 || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private WorkloadRecord replace(WorkloadRecord record) {
        ObjectName name = ObjectName.of(record);
        String path = name.path() + "?fieldManager=" + OrderTargets.FIELD_MANAGER;
        String response = client.raw(path, "PUT", record);
        if (response == null) {
            throw new OrderRefusedException(name + " was deleted");
        }
        return client.getKubernetesSerialization().unmarshal(response, WorkloadRecord.class);
    }

    /** It does not name the predecessor, which a user with the role {@code run} must not learn of. */
    private OrderRefusedException noCronJob(WorkloadKey key) {
        String predecessor = snapshots.readOrBare(key, OptionalLong.empty()).observed().predecessor().get();
        return new OrderRefusedException(predecessor.isEmpty()
                ? key + " has no CronJob yet; is there a controller that leads?"
                : key + " cannot run until its earlier version has stopped; `highlander describe " + key.name()
                        + "` shows what it waits for");
    }

    /** A job that has left the config file may still have a run. */
    private List<Run> runsToStop(WorkloadKey key) {
        if (desiredStates.declared(key) instanceof DesiredState.Absent && injected.of(key).isEmpty()) {
            Scope scope = snapshots.scope(key, OptionalLong.empty());
            return new ApiReader(client).list(Job.class, scope).stream().map(Run::new).toList();
        }
        return readRuns(key, records.history(key)).runs();
    }

    /** The runs of a cron job as the API server has them. A CronJob of its name that is somebody else's does not count. */
    private CronState readRuns(WorkloadKey key, RunHistory history) {
        if (!(targets.declared(key).spec().orElseThrow() instanceof CronJobSpec)) {
            throw new OrderRefusedException(key
                    + " is not a cron job, so it has no runs; restart it with `highlander restart " + key.name() + "`");
        }
        Scope scope = snapshots.scope(key, OptionalLong.empty());
        ApiReader reader = new ApiReader(client);
        CronJob cron = reader.get(CronJob.class, key.namespace(), key.name()).orElseThrow(() -> noCronJob(key));
        if (!scope.owns(cron)) {
            throw new OrderRefusedException(key + " cannot run: " + Planner.clashMessage(new MarkedObject(cron)));
        }
        List<Run> runs = reader.list(Job.class, scope).stream().map(Run::new).toList();
        return new CronState(cron, runs, List.of(), history, Set.of(), clock.instant(), desiredStates.defaultZone());
    }
}
