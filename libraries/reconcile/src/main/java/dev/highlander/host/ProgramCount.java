package dev.highlander.host;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;

/**
 * Counts host programs for the {@link ProgramLimits}. A program is either a worker or a run of a job.
 *
 * @param all the workers and the runs
 * @param failover those of {@code all} that have {@code failover}
 * @param failoverWorkers those of {@code workers} that have it
 */
public record ProgramCount(int all, int workers, int failover, int failoverWorkers) {
    public static final ProgramCount NONE = new ProgramCount(0, 0, 0, 0);

    private static final String JOB_LABEL = "batch.kubernetes.io/job-name";

    /** One program. */
    public static ProgramCount one(boolean isWorker, boolean failsOver) {
        return new ProgramCount(1, isWorker ? 1 : 0, failsOver ? 1 : 0, isWorker && failsOver ? 1 : 0);
    }

    /** A pod's program; {@link #NONE} for a pod with an image. */
    public static ProgramCount of(Pod pod) {
        return of(pod.getSpec().getNodeSelector(), pod.getMetadata().getLabels());
    }

    /** The same for a pod with this node selector and these labels. */
    public static ProgramCount of(Map<String, String> nodeSelector, Map<String, String> labels) {
        if (!nodeSelector.containsKey(HostProgram.NODE_LABEL)) {
            return NONE;
        }
        return one(!labels.containsKey(JOB_LABEL), HostProgram.selectsFailover(nodeSelector));
    }

    public ProgramCount plus(ProgramCount other) {
        return new ProgramCount(all + other.all, workers + other.workers, failover + other.failover,
                failoverWorkers + other.failoverWorkers);
    }

    public ProgramCount minus(ProgramCount other) {
        return new ProgramCount(all - other.all, workers - other.workers, failover - other.failover,
                failoverWorkers - other.failoverWorkers);
    }
}
