package dev.highlander.workloads.process;

import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.internal.kinds.process.ProcessStatus;
import dev.highlander.workloads.internal.pipeline.attempt.FailureCount;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.reason.Cause;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Optional;

/**
 * Derives the status of a process, as the controller does.
 *
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public final class ProcessReport {
    private ProcessReport() {}

    /** The status for a verdict and a pod; {@code generation} is that of the custom resource, or 0. */
    public static WorkloadStatus status(Verdict verdict, Optional<Pod> observed, long generation,
            WorkloadStatus previous, Instant now) {
        return ProcessStatus.of(Plan.of(verdict.phase(), Cause.named(verdict.reason()), verdict.message()), observed,
                observed.map(FailureCount::of).orElse(previous.failuresInRow()), pod -> new PodFacts(pod).lastError(),
                Optional.empty(), generation, previous, now);
    }
}
