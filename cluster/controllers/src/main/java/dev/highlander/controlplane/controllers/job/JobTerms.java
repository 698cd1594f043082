package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import org.jspecify.annotations.Nullable;

/**
 * The numbers and choices of a job's spec, with the API server's defaults for what it leaves open.
 *
 * @param indexed whether each completion has an index of its own
 * @param completions how many successes make it complete; null: any success does, and the pods agree among themselves when that is
 * @param parallelism how many pods may be active at once
 * @param backoffLimit how many failures are borne
 * @param backoffLimitPerIndex how many failures of one index are borne; null: only their sum matters
 * @param maxFailedIndexes how many failed indexes are borne; null: all
 * @param suspended whether it shall have no pods for now
 * @param restartsInPlace whether nodes restart failed containers themselves
 * @param replacesEndedOnly whether a pod that is being deleted keeps its place until it has ended; else it counts as failed at once
 */
record JobTerms(boolean indexed, @Nullable Integer completions, int parallelism, int backoffLimit,
        @Nullable Integer backoffLimitPerIndex, @Nullable Integer maxFailedIndexes, boolean suspended,
        boolean restartsInPlace, boolean replacesEndedOnly) {

    static JobTerms of(Job job) {
        JobSpec spec = job.getSpec();
        return new JobTerms("Indexed".equals(spec.getCompletionMode()), spec.getCompletions(),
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
