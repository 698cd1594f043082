package dev.highlander.workloads.pipeline.apply;

import dev.highlander.workloads.base.reasons.Fault;
import java.time.Duration;
import java.util.Optional;

/** The result of a {@link KindSupervisor}. */
public record Supervision(Optional<Fault> fault, Optional<Duration> requeueAfter) {
    public static final Supervision NONE = new Supervision(Optional.empty(), Optional.empty());
}
