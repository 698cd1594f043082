package dev.highlander.controlplane.node.plan;

import dev.highlander.controlplane.node.runtime.Attempt;
import io.fabric8.kubernetes.api.model.Container;
import java.time.Duration;

/** An action to perform on a container. */
public sealed interface Action {
    /**
     * Start the container.
     *
     * @param streak the number of consecutive short runs, which determines the crash backoff
     * @param init whether it is an init container
     */
    record Start(Container container, Attempt attempt, int streak, boolean init) implements Action {}

    /**
     * Terminate the container. Repeated in each plan until it has exited.
     *
     * @param grace the grace period
     * @param message the event's message
     */
    record Stop(Container container, Attempt attempt, Duration grace, String message) implements Action {}

    /**
     * Report that the container is in crash backoff.
     *
     * @param attempt the attempt that exited
     * @param message describes the delay
     */
    record BackOff(Container container, Attempt attempt, String message) implements Action {}
}
