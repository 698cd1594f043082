package dev.highlander.workloads.pipeline.status;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.StatusPatch;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The status of a workload while no leader keeps it up to date. */
public final class UnknownStatus {
    private static final Logger log = LoggerFactory.getLogger(UnknownStatus.class);
    private static final String REASON = "NoLeader";
    private static final String MESSAGE = "no controller leads, so this status may be outdated";
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    private UnknownStatus() {}

    public static WorkloadStatus of(WorkloadStatus last, Instant now) {
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        List<Condition> conditions = last.conditions().stream()
                .map(condition -> condition.type().equals(Condition.ACCEPTED)
                        ? condition
                        : new Condition(condition.type(), Condition.Status.Unknown, REASON, MESSAGE, time,
                                condition.observedGeneration()))
                .toList();
        return new WorkloadStatus(false, false, Phase.Unknown, last.observedGeneration(), conditions, MESSAGE,
                last.lastTransitionTime(), last.podName(),
                last.restarts(), last.failuresInRow(), last.replicas(), last.readyReplicas(), last.selector(),
                last.activeJobs(), last.lastScheduleTime());
    }

    /** The status on a custom resource, unless no controller has written one, or {@link #write} has marked it. */
    public static WorkloadStatus orStored(Optional<WorkloadResource> resource, Instant now) {
        WorkloadStatus stored = resource.flatMap(StatusCache::stored).orElse(null);
        if (stored == null) {
            return new WorkloadStatus(false, false, Phase.Unknown, 0, List.of(),
                    "no controller has reported on it; if this lasts, none serves its namespace or tenant", "", "", 0,
                    0, 0, 0, "", 0, "");
        }
        return isMarked(stored) ? of(stored, now) : stored;
    }

    private static boolean isMarked(WorkloadStatus status) {
        return status.condition(Condition.HEALTHY).filter(condition -> condition.reason().equals(REASON)).isPresent();
    }

    /**
     * Writes it on a custom resource. That needs no lease: the write is conditional on the version, and a leader overwrites it. The phase is removed, because
     * earlier versions cannot read {@link Phase#Unknown}.
     */
    public static void write(KubernetesClient client, WorkloadResource resource, Instant now) {
        WorkloadStatus last = StatusCache.stored(resource).orElse(null);
        if (last == null || isMarked(last)) {
            return;
        }
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("resourceVersion", resource.getMetadata().getResourceVersion());
        patch.set("status", StatusPatch.of(of(last, now)).retain("conditions").putNull("active").putNull("healthy")
                .putNull("phase"));
        try {
            client.resource(resource).subresource("status").patch(MERGE, patch.toString());
        } catch (KubernetesClientException e) {
            // One namespace that denies the write must not keep the others from being marked.
            if (e.getCode() == 403) {
                log.info("status not marked unknown workload=\"{}\" error=\"{}\"", resource.key(),
                        ApiErrors.message(e));
                return;
            }
            if (!ApiErrors.isConflict(e)) {
                throw e;
            }
            log.debug("status not marked unknown, as it has just changed workload=\"{}\"", resource.key());
        }
    }
}
