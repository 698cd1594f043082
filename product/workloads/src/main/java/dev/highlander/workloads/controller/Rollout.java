package dev.highlander.workloads.controller;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.highlander.resources.custom.RunHistory;
import java.util.List;

/**
 * How far a workload has followed its spec and its last order, as {@code GET /api/rollout/NAME} shows it.
 *
 * @param suspended whether it is to be suspended, as far as this controller has seen
 * @param restartedAt the time of the last restart that this controller has seen; empty if there was none
 * @param message what is awaited, or has been reached
 * @param attempts identifies the programs that are ready; it changes with each new start
 * @param recycled the id of the last attempt if that has exited early with 0 and starts again; otherwise empty
 * @param failures the last failed attempt of each current pod
 * @param lastExit the last failure whose output is saved
 * @param killedPod the uid of the last pod that was stopped, if its program had to be killed; otherwise empty
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record Rollout(boolean suspended, String restartedAt, State state, String message, String attempts,
        String recycled, List<Failure> failures, RunHistory.Exit lastExit, String killedPod) {
    /** A controller of 0.10.0 reports neither {@code recycled} nor {@code killedPod}. */
    public Rollout {
        recycled = requireNonNullElse(recycled, "");
        killedPod = requireNonNullElse(killedPod, "");
    }

    /** {@code Ready} can still turn into a failure, and {@code Done} cannot. */
    public enum State {
        Pending, Ready, Done, Failed
    }

    /** A failed attempt, by its id. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Failure(String id, String message) {}
}
