package dev.highlander.resources.internal;

import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadSpec;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problem;
import java.util.Map;
import java.util.Optional;

/**
 * An error that concerns one workload, and leaves its spec readable. Stored files and custom resources can have it, so it must not stop a server:
 *
 * <ol>
 * <li>The reader returns the workload, with the error in an annotation of its spec. That annotation reaches no object and no fingerprint.
 * <li>{@code validate}, a reload and the admission webhook reject the whole edit.
 * <li>The controller starts nothing of such a workload, and leaves what runs. A process that has ended stays as it is.
 * </ol>
 *
 * @param field the path below the spec
 * @param found a value that holds no secret, because the workload's status shows it
 */
public record Refusal(String field, String found, String remedy) {
    private static final String ANNOTATION = "highlander.plexobject.io/refused";

    /** Why a workload is refused; empty if it is not. */
    public static String of(Workload workload) {
        WorkloadSpec spec = workload.spec().orElse(null);
        return spec == null ? "" : spec.template().annotations().getOrDefault(ANNOTATION, "");
    }

    /** The workload with this refusal after its earlier ones. */
    public Workload applyTo(Workload workload) {
        WorkloadSpec spec = workload.spec().orElse(null);
        if (spec == null) {
            return workload;
        }
        String earlier = of(workload);
        Map<String, String> annotation = Map.of(ANNOTATION, earlier.isEmpty() ? toString() : earlier + ". " + this);
        WorkloadSpec refused = spec.with(spec.template().with(spec.template().suspend(), annotation));
        return new Workload(workload.key(), workload.origin(), Optional.of(refused), workload.reference());
    }

    /** The problem of the entry or spec at {@code path}. */
    public Problem toProblem(WorkloadKind kind, Location at, String path) {
        Optional<String> hint = kind == WorkloadKind.PROCESS
                ? Optional.of("if this process has ended, a correction can run it again, so remove it instead")
                : Optional.empty();
        return new Problem(Problem.Severity.WORKLOAD_ERROR, at, path + "." + field, Optional.of(found), remedy, hint);
    }

    @Override
    public String toString() {
        return field + ": found `" + found + "`, " + remedy;
    }
}
