package dev.highlander.controlplane.scheduler;

import dev.highlander.controlplane.scheduler.model.VolumePlan;

/** What becomes of a pod. */
sealed interface Choice {
    /**
     * It goes to a node.
     *
     * @param node its name
     * @param volumes what must be done for its volumes before it can be bound
     */
    record Node(String node, VolumePlan volumes) implements Choice {}

    /**
     * No node takes it.
     *
     * @param why the reasons
     * @param room whether taking others off a node helps
     */
    record Nowhere(Refusals why, Room room) implements Choice {
        /** The explanation in Kubernetes' words. */
        String message() {
            return why.message() + switch (room) {
                case Room.Made _ -> "";
                case Room.Awaited(String reason) -> " preemption: " + reason;
                case Room.None(String reason) -> why.nodes() == 0 ? "" : " preemption: " + reason;
            };
        }
    }

    /**
     * It had a node, but its volumes did not come; it is tried again.
     *
     * @param message why
     */
    record GivenUp(String message) implements Choice {}
}
