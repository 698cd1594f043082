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
import dev.highlander.workloads.Interventions.Intervention;
import dev.highlander.workloads.cron.Run;
import dev.highlander.workloads.guard.Switchover;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

/**
 * What operators ask of single workloads.
 *
 * <p>Any controller of the tenant can be asked: it writes down what is wanted, in the custom resource or for an entry of the config file in
 * {@link Interventions}, and the owner acts upon that as upon every other wish. So an order outlives whoever took it, and a process that
 * begins anew still never has two pods. All methods wait for the cluster; they fail with {@link OrderRefusedException}, or with
 * {@link io.fabric8.kubernetes.client.KubernetesClientException} if the cluster refuses or does not answer.
 */
public final class WorkloadOrders {
    /** Another name than the owner's, whose writes carry an epoch. */
    private static final PatchContext MERGE = new PatchContext.Builder().withPatchType(PatchType.JSON_MERGE)
            .withFieldManager("highlander-console").build();

    private final KubernetesClient client;
    private final DesiredStates desiredStates;
    private final WorkloadView view;
    private final Interventions interventions;
    private final InstantSource clock;

    WorkloadOrders(KubernetesClient client, DesiredStates desiredStates, WorkloadView view,
            InstantSource clock) {
        this.client = client;
        this.desiredStates = desiredStates;
        this.view = view;
        this.interventions = view.interventions();
        this.clock = clock;
    }

    /** Stops a workload for now; what it has stored stays. Returns what that means, in a sentence. */
    public String suspend(WorkloadKey key) {
        boolean already = isSuspended(wanted(key));
        if (!already && desiredStates.entry(key).isPresent()) {
            already = interventions.change(key, told -> new Intervention(true, told.restartedAt())).suspended();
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

    /** Lets a workload go on that was suspended. Returns what that means, in a sentence. */
    public String resume(WorkloadKey key) {
        Workload written = wanted(key);
        boolean suspended = isSuspended(written);
        if (desiredStates.entry(key).isPresent()) {
            if (suspended) {
                throw new OrderRefusedException(key + " is suspended by " + written.origin().describe()
                        + " itself, which says `suspend: true`; take that out");
            }
            suspended = interventions.change(key, told -> new Intervention(false, told.restartedAt())).suspended();
        } else if (suspended) {
            patch(key, JsonNodeFactory.instance.objectNode().putNull("suspend"));
        }
        return key + (suspended ? " is resumed" : " was not suspended");
    }

    /** Has a workload's pods made anew. Returns what that means, in a sentence. */
    public String restart(WorkloadKey key) {
        Workload written = wanted(key);
        if (key.kind() == WorkloadKind.CRON_JOB) {
            throw new OrderRefusedException(
                    key + " has no pods that stay, so there is nothing to restart; a run of it begins with `highlander run "
                            + key.name() + "`");
        }
        if (isSuspended(written)
                || (desiredStates.of(key) instanceof DesiredState.Run(Workload told) && isSuspended(told))) {
            throw new OrderRefusedException(
                    key + " is suspended; start it with `highlander resume " + key.name() + "`");
        }
        String now = clock.instant().toString();
        if (desiredStates.entry(key).isPresent()) {
            interventions.change(key, told -> new Intervention(told.suspended(), now));
        } else {
            ObjectNode spec = JsonNodeFactory.instance.objectNode();
            spec.putObject("annotations").put(Interventions.RESTARTED_AT, now);
            patch(key, spec);
        }
        return key + " is restarting: " + switch (key.kind()) {
            case PROCESS -> "the next pod is created when this one is gone";
            default -> "its pods are replaced as after a change";
        };
    }

    /** Begins a run of a cron job now. Returns which, in a sentence. */
    public String run(WorkloadKey key) {
        Workload written = wanted(key);
        if (!(written.spec().orElseThrow() instanceof CronJobSpec spec)) {
            throw new OrderRefusedException(key
                    + " is no cron job, so it has no runs; restart it with `highlander restart " + key.name()
                    + "`");
        }
        CronJob cron = client.batch().v1().cronjobs().inNamespace(key.namespace()).withName(key.name()).get();
        if (cron == null) {
            throw new OrderRefusedException(key + " has no CronJob yet; is there a controller that leads?");
        }
        if (spec.concurrencyPolicy() != ConcurrencyPolicy.Allow) {
            goingOn(key).ifPresent(job -> {
                throw new OrderRefusedException(key + " still runs: job " + job.getMetadata().getName()
                        + " has not ended, and concurrencyPolicy is " + spec.concurrencyPolicy());
            });
        }
        Job made = client.resource(Run.manual(cron)).create();
        return key + " runs now, as job " + made.getMetadata().getName();
    }

    /**
    * Has the holder of a guarded workload's lease hand over to a standby. Returns what that means, in a sentence.
    *
    * @param successor the standby's pod; any if empty
    */
    public String switchover(WorkloadKey key, Optional<String> successor) {
        try {
            return key + ": " + Switchover.request(client, view.podsOf(key), successor);
        } catch (Switchover.ImpossibleException | IOException e) {
            throw new OrderRefusedException(key + " cannot switch over: " + e.getMessage());
        }
    }

    private Optional<Job> goingOn(WorkloadKey key) {
        return client.batch().v1().jobs().inNamespace(key.namespace()).withLabel(Marks.APP, key.name())
                .withLabel(Marks.KIND, key.kind().type()).list().getItems().stream()
                .filter(job -> !new Run(job).finished()).findFirst();
    }

    private Workload wanted(WorkloadKey key) {
        return switch (desiredStates.written(key)) {
            case DesiredState.Run(Workload workload) -> workload;
            case DesiredState.Flawed flawed ->
                throw new OrderRefusedException(key + " can't be run as it is written: " + flawed.message());
            case DesiredState.Nothing _ -> throw new OrderRefusedException("nobody wants " + key);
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
