package dev.highlander.controlplane.node.runtime;

import java.time.Instant;

/** The state of one container attempt in the runtime. */
public sealed interface ContainerState {
    Attempt attempt();

    /** The number of consecutive restarts after short runs, which determines the crash backoff. */
    int streak();

    /**
     * Created but not yet running.
     *
     * @param streak see {@link ContainerState#streak()}
     */
    record Creating(Attempt attempt, int streak) implements ContainerState {}

    /**
     * Running or terminating: at least one of its processes exists.
     *
     * @param streak see {@link ContainerState#streak()}
     * @param id the container ID, without a scheme
     */
    record Running(Attempt attempt, int streak, String id, Instant startedAt) implements ContainerState {}

    /**
     * Exited, with no process left.
     *
     * @param streak see {@link ContainerState#streak()}
     * @param id the container ID, without a scheme; may be empty if it never ran
     * @param exitCode 0 to 255; 128 + n after signal n
     * @param reason {@code Completed}, {@code Error}, {@code OOMKilled}, {@code StartError} or
     *     {@code ContainerStatusUnknown}
     * @param message details; may be empty
     */
    record Exited(Attempt attempt, int streak, String id, Instant startedAt, Instant finishedAt, int exitCode,
            String reason,
            String message) implements ContainerState {}
}
