package dev.highlander.workloads.controller;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.host.HostSignal;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.objects.Authors;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.reasons.WorkloadReport;
import dev.highlander.workloads.base.runs.RunParameters;
import dev.highlander.workloads.cron.Backfill;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.guard.failover.Switchover;
import dev.highlander.workloads.guard.lease.LeasePauses;
import dev.highlander.workloads.guard.lease.LeaseWatch;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.apply.RecordStore;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Overrides;
import dev.highlander.workloads.pipeline.observe.SnapshotReader;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.status.StatusCache;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * Operator commands for single workloads, and the pause of the tenant. Any controller of the tenant accepts them: it changes the desired state, in the custom resource or in a
 * ConfigMap for an entry of the config file, and the leader reconciles that.
 *
 * <p>Every command waits for the API server and returns a sentence for the operator. It fails with {@link OrderRefusedException} or
 * {@link KubernetesClientException}.
 */
public final class WorkloadOrders {
    /** Not the leader's field manager, whose writes the fence checks. */
    private static final String FIELD_MANAGER = "highlander-console";
    private static final int MAX_REASON_LENGTH = 200;
    private static final int MAX_NAMED = 5;
    private static final int MAX_ATTEMPTS = 20;

    private final ControllerContext context;
    private final SnapshotReader snapshots;
    private final RecordStore records;
    private final InjectedReports injected;
    private final LeaseWatch leases;
    private final String tenant;
    /** Whether the tenant's ConfigMap is out of reach, so that only a workload's status shows a pause. */
    private final boolean observer;
    private final KubernetesClient client;
    private final DesiredStates desiredStates;
    private final Overrides overrides;
    private final InstantSource clock;
    /** Empty if it is unknown. */
    private final String author;

    WorkloadOrders(ControllerContext context, String author) {
        this.context = context;
        this.client = context.client;
        this.desiredStates = context.desired;
        this.overrides = context.overrides;
        this.snapshots = context.snapshots;
        this.records = context.records;
        this.injected = context.injectedReports;
        this.leases = context.leases;
        this.tenant = context.settings.identity().tenant();
        this.observer = context.access != ControllerContext.Access.CLUSTER;
        this.clock = context.clock;
        this.author = author;
    }

    /** The same commands, with an author for the runs that they start or stop and the workloads that they suspend. */
    public WorkloadOrders by(String name) {
        return new WorkloadOrders(context, name);
    }

    /** Stops a workload; its volumes stay. */
    public String suspend(WorkloadKey key) {
        boolean already = isSuspended(declared(key));
        if (!already && desiredStates.entry(key).isPresent()) {
            already = desiredStates.suspensions().suspend(key, author);
        } else if (!already) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.putObject("spec").put("suspend", true);
            desiredStates.resource(key).ifPresent(resource -> Authors.markSuspension(patch, resource, author));
            patch(key, patch);
        }
        if (already) {
            return key + " was suspended already";
        }
        return key + " is suspended: " + switch (key.kind()) {
            case PROCESS -> "its pod ends";
            case CRON_JOB -> "no more runs start; an active one may finish";
            case SERVICE -> "its pods end, its Service stays";
            case PERSISTENT -> "its pods end, its volumes stay";
        };
    }

    /** Starts a suspended workload. */
    public String resume(WorkloadKey key) {
        Workload workload = declared(key);
        boolean suspended = isSuspended(workload);
        if (desiredStates.entry(key).isPresent()) {
            if (suspended) {
                throw new OrderRefusedException(key + " is suspended by " + workload.origin().describe()
                        + " itself, which says `suspend: true`; remove that setting");
            }
            suspended = desiredStates.suspensions().resume(key);
        } else if (suspended) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.putObject("spec").putNull("suspend");
            Authors.unmarkSuspension(patch);
            patch(key, patch);
        }
        String result = key + (suspended ? " is resumed" : " was not suspended");
        if (overrides.pause(key).isPresent()) {
            return result + "; it is still paused, and does not fail over until `highlander unpause`";
        }
        return result;
    }

    /** Keeps a declared or injected workload from being moved or replaced; its program runs on. The reason may be empty. */
    public String pause(WorkloadKey key, String reason) {
        if (desiredStates.declared(key) instanceof DesiredState.Absent && injected.of(key).isEmpty()) {
            throw new OrderRefusedException("nobody wants " + key);
        }
        Optional<Pause> earlier = addPause(Optional.of(key), reason);
        if (earlier.isPresent()) {
            return key + describeEarlierPause(earlier.get());
        }
        return key + " is paused: its program runs on, and it is not failed over, replaced or rolled out until `"
                + unpauseCommand(key) + "`; to stop it, suspend it";
    }

    /** Pauses every present and future workload of the tenant. The reason may be empty. */
    public String pauseTenant(String reason) {
        Optional<Pause> earlier = addPause(Optional.empty(), reason);
        if (earlier.isPresent()) {
            return tenant() + describeEarlierPause(earlier.get());
        }
        return tenant()
                + " is paused: its programs run on, and none is failed over, replaced or rolled out until `highlander unpause --all`";
    }

    /** Ends a workload's own pause, also one that was written on its Leases. The workload need not exist. */
    public String unpause(WorkloadKey key) {
        Overrides.Removal removal = overrides.removePause(Optional.of(key));
        boolean removed = removal.removed();
        LeasePauses pauses = new LeasePauses(client);
        try {
            for (String lease : pauses.leasesOf(key)) {
                removed |= LeasePauses.isDirect(pauses.remove(key.namespace(), lease));
            }
        } catch (IOException | KubernetesClientException e) {
            throw new OrderRefusedException(
                    key + " has no pause in the tenant's ConfigMap now, but one on its Lease may remain: "
                            + e.getMessage());
        }
        if (removal.tenantPaused()) {
            return key + (removed ? " has no pause of its own any more" : " has no pause of its own")
                    + ", but stays paused with " + tenant() + " until `highlander unpause --all`";
        }
        return key + (removed ? " is unpaused: failovers and changes that have waited go ahead" : " was not paused");
    }

    /** Ends the tenant's pause; those of single workloads stay. */
    public String unpauseTenant() {
        Overrides.Removal removal = overrides.removePause(Optional.empty());
        String result = tenant()
                + (removal.removed()
                        ? " is unpaused: failovers and changes that have waited go ahead"
                        : " was not paused");
        List<WorkloadKey> left = removal.pausedWorkloads();
        if (left.isEmpty()) {
            return result;
        }
        List<String> named = left.stream().limit(MAX_NAMED).map(WorkloadKey::toString).toList();
        String more = left.size() > MAX_NAMED ? " and " + (left.size() - MAX_NAMED) + " more" : "";
        return result + "; still paused by name: " + String.join(", ", named) + more;
    }

    /** The tenant's pause, from memory. */
    public Optional<Pause> tenantPause() {
        return overrides.tenantPause();
    }

    /** The pauses of single workloads, from memory, including those of workloads that no longer exist. */
    public Map<WorkloadKey, Pause> workloadPauses() {
        return overrides.workloadPauses();
    }

    /** Replaces a workload's pods. */
    public String restart(WorkloadKey key) {
        Workload workload = declared(key);
        if (key.kind() == WorkloadKind.CRON_JOB) {
            throw new OrderRefusedException(
                    key + " is a cron job, which cannot be restarted; start a run with `highlander run "
                            + key.name() + "`");
        }
        if (isSuspended(workload)
                || (desiredStates.of(key) instanceof DesiredState.Present(Workload effective)
                        && isSuspended(effective))) {
            throw new OrderRefusedException(
                    key + " is suspended; start it with `highlander resume " + key.name() + "`");
        }
        requireNoRefusal(key);
        refuseRestartIfPaused(key);
        refuseRestartIfEnvFileIsInvalid(key);
        String now = clock.instant().toString();
        if (desiredStates.entry(key).isPresent()) {
            overrides.change(key, override -> new Overrides.Entry(override.suspended(), now, override.suspendedBy()));
        } else {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/spec/annotations").put(Overrides.RESTARTED_AT, now);
            patch(key, patch);
        }
        return key + " is restarting: " + switch (key.kind()) {
            case PROCESS -> (desiredStates.copySet(key).isPresent() ? "in its turn, " : "")
                    + "the next pod is created when this one is gone";
            default -> "its pods are replaced as after a change";
        };
    }

    /** Sends a signal, such as {@code HUP}, to the command of a host process, or of each active run. It is neither queued nor retried. */
    public String signal(WorkloadKey key, String name) {
        HostSignal signal = HostSignal.parse(name)
                .orElseThrow(() -> new OrderRefusedException(HostSignal.unknown(name)));
        if (declared(key).spec().filter(spec -> spec.template().isPlainProcess()).isEmpty()) {
            throw new OrderRefusedException(
                    key + " runs as a container, and only a host program can be sent a signal; use `kubectl exec`");
        }
        return new HostSignals(client).send(key, context.podsOf(key), signal);
    }

    /** Starts a run of a cron job now. */
    public String run(WorkloadKey key) {
        return key + " runs now, as job " + startRun(key);
    }

    /** The same, but it returns the run's name. After a run that is being stopped, the new one waits for its end. */
    public String startRun(WorkloadKey key) {
        return startRun(key, Map.of());
    }

    /** The same, with values for some of the cron job's {@code parameters}. */
    public String startRun(WorkloadKey key, Map<String, String> parameters) {
        requireNoRefusal(key);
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

    /** Has the leader stop the active runs of a cron job, or the named one. A stopped run is not retried, and is no failure. */
    public String stop(WorkloadKey key, Optional<String> name) {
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
            patch(ObjectName.of(run.job()), patch);
            stopping.add("run " + run.recorded().name());
        }
        return key + " is stopping " + String.join(", ", stopping)
                + ": its program gets the stop signal and its grace period, and is not retried";
    }

    /**
     * Queues a run for each scheduled time of a cron job from {@code from} to {@code to}, both included. Repeating it is safe: it skips times that run
     * or wait, and unless {@code force} is set, those that have succeeded.
     */
    public String backfill(WorkloadKey key, Instant from, Instant to, boolean force) {
        requireNoRefusal(key);
        return changeBacklog(key, state -> Backfill.of(state, from, to, force));
    }

    /** Drops the times that wait for a backfill or to be caught up. If none waits or runs, it dismisses those that failed. */
    public String cancelBackfill(WorkloadKey key) {
        return changeBacklog(key, Backfill::cancel);
    }

    /**
    * Has the holder of a guarded workload's lease hand over to a standby. Returns what that means, in a sentence.
    *
    * @param successor the standby's pod; any if empty
    */
    public String switchover(WorkloadKey key, Optional<String> successor) {
        try {
            return key + ": " + Switchover.request(client, context.podsOf(key), successor, clock.instant());
        } catch (Switchover.ImpossibleException | IOException e) {
            throw new OrderRefusedException(key + " cannot switch over: " + e.getMessage());
        }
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
        String path = name.path() + "?fieldManager=" + FIELD_MANAGER;
        String response = client.raw(path, "PUT", record);
        if (response == null) {
            throw new OrderRefusedException(name + " was deleted");
        }
        return client.getKubernetesSerialization().unmarshal(response, WorkloadRecord.class);
    }

    /** Returns the earlier pause, if there is one. */
    private Optional<Pause> addPause(Optional<WorkloadKey> key, String reason) {
        if (reason.codePointCount(0, reason.length()) > MAX_REASON_LENGTH
                || reason.chars().anyMatch(Character::isISOControl)) {
            throw new OrderRefusedException("the reason must be one line of at most " + MAX_REASON_LENGTH
                    + " characters; nothing was paused");
        }
        return overrides.addPause(key, clock.instant().truncatedTo(ChronoUnit.SECONDS), reason.strip());
    }

    private static String describeEarlierPause(Pause pause) {
        String since = pause.since().isEmpty() ? "" : ", since " + pause.since();
        String reason = pause.reason().isEmpty() ? "" : ": " + pause.reason();
        return " was paused already" + since + reason;
    }

    private void refuseRestartIfPaused(WorkloadKey key) {
        Optional<Pause> pause = overrides.storedPause(key);
        boolean onLease = isPausedOnLease(key);
        boolean inStatus = observer && isPausedInStatus(key);
        if (pause.isPresent() || onLease || inStatus) {
            boolean withTenant = pause.isPresent() && pause.get().tenant();
            String command = withTenant ? "highlander unpause --all" : unpauseCommand(key);
            throw new OrderRefusedException(
                    key + " is paused, so its pods are not replaced; first run `" + command + "`");
        }
    }

    /** Only for the config file, because the author of a custom resource must not learn about this machine's files. */
    private void refuseRestartIfEnvFileIsInvalid(WorkloadKey key) {
        List<String> problems = LocalEnvFiles.problems(desiredStates.entry(key).stream().toList());
        if (!problems.isEmpty()) {
            throw new OrderRefusedException(key + " was not restarted: " + problems.getFirst());
        }
    }

    private boolean isPausedOnLease(WorkloadKey key) {
        for (Pod pod : context.podsOf(key)) {
            Optional<String> lease = GuardedPod.lease(pod);
            Optional<LeaseWatch.Seen> seen = lease.flatMap(name -> leases.latest(key.namespace() + "/" + name));
            if (seen.isPresent() && LeasePauses.isDirect(seen.get().record().get(LeaseRecord.Field.PAUSED))) {
                return true;
            }
        }
        return false;
    }

    private boolean isPausedInStatus(WorkloadKey key) {
        Optional<WorkloadStatus> status = desiredStates.resource(key).flatMap(StatusCache::stored);
        return status.isPresent() && status.get().condition(Condition.PAUSED).isPresent();
    }

    private static String unpauseCommand(WorkloadKey key) {
        return "highlander unpause " + key.namespace() + "/" + key.name();
    }

    private String tenant() {
        return "tenant " + tenant;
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
        if (!(declared(key).spec().orElseThrow() instanceof CronJobSpec)) {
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

    private Workload declared(WorkloadKey key) {
        return switch (desiredStates.declared(key)) {
            case DesiredState.Present(Workload workload) -> workload;
            case DesiredState.Invalid invalid ->
                throw new OrderRefusedException(key + " has an invalid spec: " + invalid.message());
            case DesiredState.Absent _ -> throw new OrderRefusedException(explainUndeclared(key));
        };
    }

    private void requireNoRefusal(WorkloadKey key) {
        String refusal = Refusal.of(declared(key));
        if (!refusal.isEmpty()) {
            throw new OrderRefusedException(key + " has an invalid spec: " + refusal);
        }
    }

    private String explainUndeclared(WorkloadKey key) {
        Optional<WorkloadReport> report = injected.of(key);
        if (report.isEmpty() && key.kind() == WorkloadKind.CRON_JOB && records.record(key).isPresent()) {
            return key + " has been removed; put it back into the config file first";
        }
        if (report.isEmpty()) {
            return "nobody wants " + key;
        }
        return key + " is an " + report.get().origin() + "; change it with kubectl or Helm";
    }

    private static boolean isSuspended(Workload workload) {
        return workload.spec().orElseThrow().template().suspend();
    }

    private void patch(WorkloadKey key, ObjectNode patch) {
        patch(new ObjectName(CustomResources.type(key.kind()), key.namespace(), key.name()), patch);
    }

    /** The client's own patch reads the object first, which the controller's account may not. */
    private void patch(ObjectName name, ObjectNode patch) {
        byte[] _ = new ApiRequests(client).patch(name.path() + "?fieldManager=" + FIELD_MANAGER, patch.toString());
    }
}
