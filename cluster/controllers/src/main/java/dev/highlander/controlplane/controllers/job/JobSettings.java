package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import org.jspecify.annotations.Nullable;

/**
 * A Job's spec, with the API server's defaults applied.
 *
 * @param indexed whether the completion mode is Indexed
 * @param completions the required successes; null for a work queue, where one success is enough
 * @param backoffLimitPerIndex the tolerated failures per index; null if only the total is limited
 * @param maxFailedIndexes the tolerated failed indexes; null for no limit
 * @param restartsInPlace whether the restart policy is OnFailure
 * @param replacesEndedOnly whether a terminating pod is replaced only once it has finished; otherwise it counts as
 *     failed at once
 */
record JobSettings(boolean indexed, @Nullable Integer completions, int parallelism, int backoffLimit,
        @Nullable Integer backoffLimitPerIndex, @Nullable Integer maxFailedIndexes, boolean suspended,
        boolean restartsInPlace, boolean replacesEndedOnly) {

    static JobSettings of(Job job) {
        JobSpec spec = job.getSpec();
        return new JobSettings("Indexed".equals(spec.getCompletionMode()), spec.getCompletions(),
                requireNonNullElse(spec.getParallelism(), 1), requireNonNullElse(spec.getBackoffLimit(), 6),
                spec.getBackoffLimitPerIndex(), spec.getMaxFailedIndexes(), Boolean.TRUE.equals(spec.getSuspend()),
                "OnFailure".equals(spec.getTemplate().getSpec().getRestartPolicy()),
                "Failed".equals(spec.getPodReplacementPolicy()) || spec.getPodFailurePolicy() != null);
    }

    /** How many indexes an indexed job has. */
    int indexes() {
        return completions == null ? 0 : completions;
    }
}
