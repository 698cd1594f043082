package dev.highlander.workloads.pipeline.desired;

import dev.highlander.resources.Workload;
import dev.highlander.workloads.base.reasons.Reason;
import java.util.Optional;

/** What should exist for a workload key. */
public sealed interface DesiredState {
    /** No workload; {@code evacuated} if that is only because the tenant runs in another cluster. */
    record Absent(boolean evacuated) implements DesiredState {}

    /** A workload whose spec is resolved. */
    record Present(Workload workload) implements DesiredState {}

    /** A workload that cannot be run as written. Its objects stay as they are, so that a typo stops nothing. */
    record Invalid(String origin, Reason reason, String message) implements DesiredState {}

    /** The workload, if it is {@link Present}. */
    default Optional<Workload> valid() {
        return this instanceof Present(Workload workload) ? Optional.of(workload) : Optional.empty();
    }

    /** Where it is declared, for people; empty if it is {@link Absent}. */
    default String origin() {
        return valid().map(workload -> workload.origin().describe()).orElse("");
    }
}
