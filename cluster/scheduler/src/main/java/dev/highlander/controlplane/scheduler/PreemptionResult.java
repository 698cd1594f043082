package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.List;

/** The result of a preemption attempt. */
sealed interface PreemptionResult {
    /**
     * Preemption makes the pod fit.
     *
     * @param node the nominated node
     * @param victims the pods to preempt, most important first; empty if all are terminating already
     * @param displaced lower-priority pods that lose their nomination for that node
     */
    record Nominated(String node, List<PodFacts> victims, List<PodFacts> displaced) implements PreemptionResult {}

    /**
     * The victims of an earlier preemption are still terminating.
     *
     * @param reason kube-scheduler's message
     */
    record Awaited(String reason) implements PreemptionResult {}

    /**
     * Preemption does not help.
     *
     * @param reason kube-scheduler's message
     */
    record None(String reason) implements PreemptionResult {}
}
