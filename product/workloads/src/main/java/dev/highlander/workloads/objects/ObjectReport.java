package dev.highlander.workloads.objects;

import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.internal.kinds.cron.CronStrategy;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.reason.Cause;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.status.ObjectStatus;
import dev.highlander.workloads.internal.pipeline.status.ReplicaStatus;
import dev.highlander.workloads.report.Fault;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Derives the status of a cron job, service or persistent set, as the controller does.
 *
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public final class ObjectReport {
    private ObjectReport() {}

    /** The status; {@code generation} is that of the custom resource, or 0. */
    public static WorkloadStatus status(Decision decision, Observation seen, long generation, WorkloadStatus previous,
            Instant now) {
        return status(decision, seen, Optional.empty(), generation, previous, now);
    }

    /** The same with a fault that the workload's objects do not show. */
    public static WorkloadStatus status(Decision decision, Observation seen, Optional<Fault> fault, long generation,
            WorkloadStatus previous, Instant now) {
        Plan plan = switch (decision) {
            case Decision.Settled _,Decision.Act _ -> Plan.IN_SYNC;
            case Decision.Refuse refuse -> Plan.of(Phase.Refused, Cause.named(refuse.reason()), refuse.message());
            case Decision.Blocked blocked -> Plan.of(Phase.Pending, Cause.named(blocked.reason()), blocked.message());
            case Decision.Leave leave -> Plan.of(Phase.Pending, Reason.Superseded, leave.message());
            case Decision.Await await ->
                Plan.of(await.stopping() ? Phase.Stopping : Phase.Replacing, Cause.named(await.reason()),
                        await.message());
            case Decision.Gone _ -> Plan.GONE;
        };
        return seen.main().map(main -> main instanceof CronJob cron
                ? CronStrategy.status(cron, seen.pods())
                : ReplicaStatus.of(main, seen.pods(), pod -> new PodFacts(pod).lastError(), seen.suspended(),
                        Optional.of(seen.patience()).filter(_ -> seen.stalled())))
                .orElse(ObjectStatus.MISSING).status(plan, fault, generation, previous, now);
    }

    /** The kind's own fields in the console's API. */
    public static Map<String, Object> details(Optional<HasMetadata> main) {
        return main.orElse(null) instanceof CronJob cron ? CronStrategy.details(cron) : ReplicaStatus.details(main);
    }
}
