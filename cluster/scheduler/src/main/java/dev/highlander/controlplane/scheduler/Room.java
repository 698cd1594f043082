package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.PodFacts;
import java.util.List;

/** Whether room can be made for a pod by taking less important ones off a node. */
sealed interface Room {
    /**
     * It can.
     *
     * @param node where
     * @param victims who has to go, the most important first; none when all that have to are going already
     * @param displaced who waited for that node, and must look elsewhere
     */
    record Made(String node, List<PodFacts> victims, List<PodFacts> displaced) implements Room {}

    /**
     * It is being made already.
     *
     * @param reason what is waited for, in Kubernetes' words
     */
    record Awaited(String reason) implements Room {}

    /**
     * It cannot.
     *
     * @param reason why, in Kubernetes' words
     */
    record None(String reason) implements Room {}
}
