package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.VolumePlan;

/** The result of a scheduling attempt. */
sealed interface ScheduleResult {
    /**
     * A node was selected.
     *
     * @param node the node's name
     * @param volumes the volumes to bind or provision before the pod can be bound
     */
    record Node(String node, VolumePlan volumes) implements ScheduleResult {}

    /**
     * The pod is unschedulable.
     *
     * @param why the filter failures
     * @param room the result of preemption
     */
    record Unschedulable(FitError why, PreemptionResult room) implements ScheduleResult {
        /** Returns the message in kube-scheduler's format. */
        String message() {
            return why.message() + switch (room) {
                case PreemptionResult.Nominated _ -> "";
                case PreemptionResult.Awaited(String reason) -> " preemption: " + reason;
                case PreemptionResult.None(String reason) -> why.nodes() == 0 ? "" : " preemption: " + reason;
            };
        }
    }

    /**
     * A node was selected, but volume binding failed. The pod is retried.
     *
     * @param message the cause
     */
    record VolumeBindingFailed(String message) implements ScheduleResult {}
}
