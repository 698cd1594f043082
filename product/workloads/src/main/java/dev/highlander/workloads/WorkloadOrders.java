package dev.highlander.workloads;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.workloads.cron.CronState;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.internal.ControllerContext;
import dev.highlander.workloads.internal.apply.ApiReader;
import dev.highlander.workloads.internal.cron.Backfill;
import dev.highlander.workloads.internal.desired.DesiredState;
import dev.highlander.workloads.internal.desired.DesiredStates;
import dev.highlander.workloads.internal.desired.Overrides;
import dev.highlander.workloads.internal.plan.Planner;
import dev.highlander.workloads.internal.snapshot.Scope;
import dev.highlander.workloads.render.MarkedObject;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Operator commands for single workloads. Any controller of the tenant accepts them: it changes the desired state, in the custom resource or in a
 * ConfigMap for an entry of the config file, and the leader reconciles that.
 *
 * <p>Every method waits for the API server and returns a sentence for the operator. It fails with {@link OrderRefusedException} or
 * {@link KubernetesClientException}.
 */
public final class WorkloadOrders {
    /** Not the leader's field manager, whose writes the fence checks. */
    private static final PatchContext MERGE = new PatchContext.Builder().withPatchType(PatchType.JSON_MERGE)
            .withFieldManager("highlander-console").build();

    private final ControllerContext context;
    private final KubernetesClient client;
    private final DesiredStates desiredStates;
    private final Overrides overrides;
    private final InstantSource clock;

    WorkloadOrders(ControllerContext context) {
        this.context = context;
        this.client = context.client;
        this.desiredStates = context.desired;
        this.overrides = context.overrides;
        this.clock = context.clock;
    }

    /** Stops a workload; its volumes stay. */
    public String suspend(WorkloadKey key) {
        boolean already = isSuspended(declared(key));
        if (!already && desiredStates.entry(key).isPresent()) {
            already = overrides.change(key, override -> new Overrides.Entry(true, override.restartedAt())).suspended();
        } else if (!already) {
            patch(key, JsonNodeFactory.instance.objectNode().put("suspend", true));
        }
        return key + (already ? " was suspended already" : " is suspended: " + switch (key.kind()) {
            case PROCESS -> "its pod ends";
            case CRON_JOB -> "no more runs start; an active one may finish";
            case SERVICE -> "its pods end, its Service stays";
            case PERSISTENT -> "its pods end, its volumes stay";
        });
    }

    /** Starts a suspended workload. */
    public String resume(WorkloadKey key) {
        Workload workload = declared(key);
        boolean suspended = isSuspended(workload);
        if (desiredStates.entry(key).isPresent()) {
            if (suspended) {
                throw new OrderRefusedException(key + " is suspended by " + workload.origin().describe()
                        + " itself, which says `suspend: true`; take that out");
            }
            suspended = overrides.change(key, override -> new Overrides.Entry(false, override.restartedAt()))
                    .suspended();
        } else if (suspended) {
            patch(key, JsonNodeFactory.instance.objectNode().putNull("suspend"));
        }
        return key + (suspended ? " is resumed" : " was not suspended");
    }

    /** Replaces a workload's pods. */
    public String restart(WorkloadKey key) {
        Workload workload = declared(key);
        if (key.kind() == WorkloadKind.CRON_JOB) {
            throw new OrderRefusedException(
                    key + " has no pods that stay, so there is nothing to restart; a run of it begins with `highlander run "
                            + key.name() + "`");
        }
        if (isSuspended(workload)
                || (desiredStates.of(key) instanceof DesiredState.Present(Workload effective)
                        && isSuspended(effective))) {
            throw new OrderRefusedException(
                    key + " is suspended; start it with `highlander resume " + key.name() + "`");
        }
        String now = clock.instant().toString();
        if (desiredStates.entry(key).isPresent()) {
            overrides.change(key, override -> new Overrides.Entry(override.suspended(), now));
        } else {
            ObjectNode spec = JsonNodeFactory.instance.objectNode();
            spec.putObject("annotations").put(Overrides.RESTARTED_AT, now);
            patch(key, spec);
        }
        return key + " is restarting: " + switch (key.kind()) {
            case PROCESS -> "the next pod is created when this one is gone";
            default -> "its pods are replaced as after a change";
        };
    }

    /** Starts a run of a cron job now. */
    public String run(WorkloadKey key) {
        CronState state = runs(key);
        String policy = state.cron().getSpec().getConcurrencyPolicy();
        if (!ConcurrencyPolicy.Allow.name().equals(policy) && !state.unfinished().isEmpty()) {
            throw new OrderRefusedException(key + " still runs: job " + state.unfinished().getFirst().name()
                    + " has not ended, and concurrencyPolicy is " + policy);
        }
        return key + " runs now, as job " + client.resource(Run.manual(state.cron())).create().getMetadata().getName();
    }

    /**
     * Queues a run for each scheduled time of a cron job from {@code from} to {@code to}, both included. Repeating it is safe: it skips times that run
     * or wait, and unless {@code force} is set, those that have succeeded.
     */
    public String backfill(WorkloadKey key, Instant from, Instant to, boolean force) {
        CronState state = runs(key);
        Backfill backfill;
        try {
            backfill = Backfill.of(state, from, to, force);
        } catch (IllegalArgumentException e) {
            throw new OrderRefusedException(key + " " + e.getMessage());
        }
        int queued = 0;
        for (Job job : backfill.jobs()) {
            try {
                client.resource(job).create();
                queued++;
            } catch (KubernetesClientException e) {
                // On a conflict, a concurrent request has queued this time.
                if (e.getCode() != 409) {
                    throw e;
                }
            }
        }
        int skipped = backfill.skipped() + backfill.jobs().size() - queued;
        return key + ": queued " + queued + " of " + (queued + skipped) + " scheduled times"
                + (skipped == 0 ? "" : "; the others have succeeded, run or wait");
    }

    /**
    * Has the holder of a guarded workload's lease hand over to a standby. Returns what that means, in a sentence.
    *
    * @param successor the standby's pod; any if empty
    */
    public String switchover(WorkloadKey key, Optional<String> successor) {
        try {
            return key + ": " + Switchover.request(client, context.podsOf(key), successor);
        } catch (Switchover.ImpossibleException | IOException e) {
            throw new OrderRefusedException(key + " cannot switch over: " + e.getMessage());
        }
    }

    /** The runs of a cron job as the API server has them. A CronJob of its name that is somebody else's does not count. */
    private CronState runs(WorkloadKey key) {
        if (!(declared(key).spec().orElseThrow() instanceof CronJobSpec)) {
            throw new OrderRefusedException(key
                    + " is no cron job, so it has no runs; restart it with `highlander restart " + key.name() + "`");
        }
        Scope scope = context.snapshots.scope(key, OptionalLong.empty());
        ApiReader reader = new ApiReader(client);
        CronJob cron = reader.get(CronJob.class, key.namespace(), key.name())
                .orElseThrow(() -> new OrderRefusedException(
                        key + " has no CronJob yet; is there a controller that leads?"));
        if (!scope.owns(cron)) {
            throw new OrderRefusedException(key + " cannot run: " + Planner.clashMessage(new MarkedObject(cron)));
        }
        return new CronState(cron, reader.list(Job.class, scope).stream().map(Run::new).toList(), List.of(),
                context.records.history(key), Set.of(),
                clock.instant(), ZoneId.systemDefault());
    }

    private Workload declared(WorkloadKey key) {
        return switch (desiredStates.declared(key)) {
            case DesiredState.Present(Workload workload) -> workload;
            case DesiredState.Invalid invalid ->
                throw new OrderRefusedException(key + " can't be run as it is written: " + invalid.message());
            case DesiredState.Absent _ -> throw new OrderRefusedException(context.injectedReports.of(key)
                    .map(report -> key + " is an " + report.origin() + "; change it with kubectl or Helm")
                    .orElse("nobody wants " + key));
        };
    }

    private static boolean isSuspended(Workload workload) {
        return workload.spec().orElseThrow().template().suspend();
    }

    private void patch(WorkloadKey key, ObjectNode spec) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.set("spec", spec);
        Class<? extends WorkloadResource> type = CustomResources.type(key.kind());
        client.resources(type).inNamespace(key.namespace()).withName(key.name()).patch(MERGE, patch.toString());
    }
}
