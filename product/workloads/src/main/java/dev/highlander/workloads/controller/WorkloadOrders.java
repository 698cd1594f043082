package dev.highlander.workloads.controller;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.host.HostSignal;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.objects.Authors;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.guard.failover.Switchover;
import dev.highlander.workloads.pipeline.desired.DesiredState;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Overrides;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Operator commands for single workloads, and the pause of the tenant. Any controller of the tenant accepts them: it changes the desired state, in the custom resource or in a
 * ConfigMap for an entry of the config file, and the leader reconciles that.
 *
 * <p>Every command waits for the API server and returns a sentence for the operator. It fails with {@link OrderRefusedException} or
 * {@link KubernetesClientException}.
 */
public final class WorkloadOrders {
    private final ControllerContext context;
    private final KubernetesClient client;
    private final DesiredStates desiredStates;
    private final Overrides overrides;
    private final InstantSource clock;
    private final OrderTargets targets;
    private final PauseOrders pauses;
    private final RunOrders runs;
    /** Empty if it is unknown. */
    private final String author;

    WorkloadOrders(ControllerContext context, String author) {
        this.context = context;
        this.client = context.client;
        this.desiredStates = context.desired;
        this.overrides = context.overrides;
        this.clock = context.clock;
        this.targets = new OrderTargets(context);
        this.pauses = new PauseOrders(context);
        this.runs = new RunOrders(context, author);
        this.author = author;
    }

    /** The same commands, with an author for the runs that they start or stop and the workloads that they suspend. */
    public WorkloadOrders by(String name) {
        return new WorkloadOrders(context, name);
    }

    /** Stops a workload; its volumes stay. */
    public String suspend(WorkloadKey key) {
        boolean already = isSuspended(targets.declared(key));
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
            case PROCESS -> "its program stops";
            case CRON_JOB -> "no more runs start; an active one may finish";
            case SERVICE -> "its pods end, its Service stays";
            case PERSISTENT -> "its pods end, its volumes stay";
        };
    }

    /** Starts a suspended workload. */
    public String resume(WorkloadKey key) {
        Workload workload = targets.declared(key);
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
        return pauses.pause(key, reason);
    }

    /** Pauses every present and future workload of the tenant. The reason may be empty. */
    public String pauseTenant(String reason) {
        return pauses.pauseTenant(reason);
    }

    /** Ends a workload's own pause, also one that was written on its Leases. The workload need not exist. */
    public String unpause(WorkloadKey key) {
        return pauses.unpause(key);
    }

    /** Ends the tenant's pause; those of single workloads stay. */
    public String unpauseTenant() {
        return pauses.unpauseTenant();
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
        Workload workload = targets.declared(key);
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
        targets.requireNoRefusal(key);
        pauses.refuseRestartIfPaused(key);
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
                    + "its program starts again once it has stopped";
            default -> "its pods are replaced as after a change";
        };
    }

    /** Sends a signal, such as {@code HUP}, to the command of a host process, or of each active run. It is neither queued nor retried. */
    public String signal(WorkloadKey key, String name) {
        HostSignal signal = HostSignal.parse(name)
                .orElseThrow(() -> new OrderRefusedException(HostSignal.unknown(name)));
        if (targets.declared(key).spec().filter(spec -> spec.template().isPlainProcess()).isEmpty()) {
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
        return runs.startRun(key, parameters);
    }

    /** Has the leader stop the active runs of a cron job, or the named one. A stopped run is not retried, and is no failure. */
    public String stop(WorkloadKey key, Optional<String> name) {
        return runs.stop(key, name);
    }

    /**
     * Queues a run for each scheduled time of a cron job from {@code from} to {@code to}, both included. Repeating it is safe: it skips times that run
     * or wait, and unless {@code force} is set, those that have succeeded.
     */
    public String backfill(WorkloadKey key, Instant from, Instant to, boolean force) {
        return runs.backfill(key, from, to, force);
    }

    /** Drops the times that wait for a backfill or to be caught up. If none waits or runs, it dismisses those that failed. */
    public String cancelBackfill(WorkloadKey key) {
        return runs.cancelBackfill(key);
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

    /** Only for the config file, because the author of a custom resource must not learn about this machine's files. */
    private void refuseRestartIfEnvFileIsInvalid(WorkloadKey key) {
        List<String> problems = LocalEnvFiles.problems(desiredStates.entry(key).stream().toList());
        if (!problems.isEmpty()) {
            throw new OrderRefusedException(key + " was not restarted: " + problems.getFirst());
        }
    }

    private static boolean isSuspended(Workload workload) {
        return workload.spec().orElseThrow().template().suspend();
    }

    private void patch(WorkloadKey key, ObjectNode patch) {
        targets.patch(new ObjectName(CustomResources.type(key.kind()), key.namespace(), key.name()), patch);
    }
}
