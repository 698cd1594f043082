package dev.highlander.console.model;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Executes the console's commands for the leadership. Must not block. */
@FunctionalInterface
public interface LeaderControl {
    /**
     * Releases the leadership, if this controller has it, and remains a candidate.
     *
     * @param successor the id of the preferred next leader; empty for any
     * @return whether this controller was the leader, once its lease is released. It fails with
     *     {@link RefusedException}, and changes nothing, if the successor cannot lead
     */
    CompletionStage<Boolean> stepDown(Optional<String> successor);
}
