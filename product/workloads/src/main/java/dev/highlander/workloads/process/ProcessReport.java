package dev.highlander.workloads.process;

import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.report.Figures;
import dev.highlander.workloads.report.Finding;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Optional;

/** Says of a process how it stands. */
public final class ProcessReport {
    private ProcessReport() {}

    /**
     * The status of a process.
     *
     * @param verdict how it stands
     * @param observed its pod, if there is one
     * @param generation the generation of the custom resource; 0 if there is none
     * @param previous what was said before, for the times of transition and the last error
     * @param now the time of day
     */
    public static WorkloadStatus status(Verdict verdict, Optional<Pod> observed, long generation,
            WorkloadStatus previous, Instant now) {
        Optional<PodFacts> facts = observed.filter(_ -> !verdict.reason().equals("NameClash")).map(PodFacts::new);
        boolean active = facts.map(PodFacts::running).orElse(false) && verdict.phase() != Phase.Stopping;
        boolean ready = facts.map(PodFacts::ready).orElse(false);
        boolean healthy = (active && ready && verdict.phase() == Phase.Running) || verdict.phase() == Phase.Completed
                || verdict.phase() == Phase.Suspended;
        Finding finding = new Finding(verdict.phase(), verdict.reason(), verdict.message(), active, ready, healthy,
                error(verdict, facts, previous), facts.flatMap(PodFacts::readySince));
        Counters counters = facts.map(f -> Counters.of(f.pod()))
                .orElse(new Counters(previous.restarts(), previous.failuresInRow()));
        int restarts = counters.restarts() + facts.map(PodFacts::restartsInPlace).orElse(0);
        int failures = verdict.phase() == Phase.BackingOff || verdict.phase() == Phase.Failed
                ? facts.filter(PodFacts::finished).map(f -> ProcessRules.afterFailure(f).failures())
                        .orElse(counters.failures())
                : counters.failures();
        return finding.status(
                Figures.ofProcess(facts.map(f -> f.pod().getMetadata().getName()).orElse(""), restarts, failures),
                generation, previous, now);
    }

    /** The last error stands until the process has shown for a while that it is over it: until another one, or a fresh spec. */
    private static String error(Verdict verdict, Optional<PodFacts> facts, WorkloadStatus previous) {
        return switch (verdict.phase()) {
            case Refused -> verdict.message();
            case Completed, Suspended -> "";
            case Failed -> facts.map(PodFacts::lastError).filter(text -> !text.isEmpty())
                    .map(text -> text + "; " + verdict.message())
                    .orElse(verdict.message());
            case Pending, Scheduled, Running, Replacing, BackingOff, Stalled, Stopping,
                    Unknown ->
                facts.map(PodFacts::lastError)
                        .filter(text -> !text.isEmpty())
                        .orElseGet(() -> verdict.phase() == Phase.Pending && !verdict.message().isEmpty()
                                ? verdict.message()
                                : kept(verdict, facts, previous));
        };
    }

    private static String kept(Verdict verdict, Optional<PodFacts> facts, WorkloadStatus previous) {
        boolean startedAgain = facts.map(f -> Counters.of(f.pod()).failures() > 0)
                .orElse(verdict.phase() != Phase.Running);
        return startedAgain && previous.phase() != Phase.Refused ? previous.lastError() : "";
    }
}
