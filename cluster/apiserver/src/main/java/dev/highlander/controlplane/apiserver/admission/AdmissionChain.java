package dev.highlander.controlplane.apiserver.admission;

import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import java.util.List;

/**
 * Runs admission plugins in order. The mutating phase comes before the object's validation, and the validating phase
 * after it.
 */
public final class AdmissionChain {
    private final List<AdmissionStep> steps;
    private final ClusterReader cluster;

    public AdmissionChain(List<AdmissionStep> steps, ClusterReader cluster) {
        this.steps = List.copyOf(steps);
        this.cluster = cluster;
    }

    /** Runs the checks on an update as it was sent. */
    public void validateAsSent(AdmissionRequest request) {
        for (AdmissionStep step : steps) {
            step.validateAsSent(request, cluster);
        }
    }

    /** Runs the mutating phase. */
    public void mutate(AdmissionRequest request) {
        for (AdmissionStep step : steps) {
            step.mutate(request, cluster);
        }
    }

    /** Runs the validating phase. */
    public void validate(AdmissionRequest request) {
        for (AdmissionStep step : steps) {
            step.validate(request, cluster);
        }
    }
}
