package dev.highlander.workloads;

import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.process.ProcessRules;
import dev.highlander.workloads.process.Situation;
import dev.highlander.workloads.process.Step;
import dev.highlander.workloads.process.Verdict;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.RenderIdentity;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Optional;

/** Plans what to do for processes, from the view and from what is remembered. */
final class ProcessPlanner {
    private final WorkloadView view;
    private final Ledger ledger;
    private final PendingWrites pending;
    private final Predecessors predecessors;
    private final Renderings renderings;
    private final RenderIdentity identity;
    private final Records records;

    ProcessPlanner(WorkloadView view, Ledger ledger, PendingWrites pending, Predecessors predecessors,
            Renderings renderings,
            RenderIdentity identity, Records records) {
        this.records = records;
        this.view = view;
        this.ledger = ledger;
        this.pending = pending;
        this.predecessors = predecessors;
        this.renderings = renderings;
        this.identity = identity;
    }

    /**
     * The plan for a process.
     *
     * @param ownerUid the uid of the custom resource that wants it; empty if none does
     * @param previous what was last said of it
     */
    Plan plan(WorkloadKey key, DesiredState desired, String ownerUid, WorkloadStatus previous, long epoch,
            Instant now) {
        Optional<Pod> pod = pending.newest(key, Pod.class, () -> view.pod(key).stream().toList()).stream().findFirst();
        ledger.observe(key, pod);
        Optional<Workload> workload = desired instanceof DesiredState.Run(Workload run)
                ? Optional.of(run)
                : Optional.empty();
        // A pod that is there is only compared, and safeguards do not count for that.
        Optional<Situation.Wanted> wanted = workload
                .map(run -> new Situation.Wanted((ProcessSpec) run.spec().orElseThrow(),
                        (pod.isPresent() ? renderings.plain(run) : renderings.of(run)).getFirst(),
                        ownerUid.isEmpty() ? Marks.FILE_OWNER : ownerUid));
        RunHistory.Completion completion = records.completion(key, wanted.map(it -> it.pod().fingerprint()), pod, now);
        if (desired instanceof DesiredState.Flawed flawed) {
            return new Plan.OfProcess(
                    new Verdict(flawedStep(key, pod, epoch), Phase.Refused, flawed.reason(), flawed.message()),
                    Optional.empty(), pod, completion);
        }
        String waitsFor = workload.filter(_ -> pod.isEmpty()).map(run -> predecessors.of(run, false)).orElse("");
        Situation situation = new Situation(wanted, pod, waitsFor, identity.tenant(), identity.controllerId(), epoch,
                ledger.next(key, previous),
                ledger.sinceFailure(key), ledger.sinceEnding(key));
        Verdict verdict = completion.fingerprint().isEmpty()
                ? ProcessRules.decide(key.name(), situation)
                : ProcessRules.afterCompletion(key.name(), situation);
        return new Plan.OfProcess(withCause(verdict, pod), Optional.of(situation), pod, completion);
    }

    /** Only an event says why a pod stays in ContainerCreating. */
    private Verdict withCause(Verdict verdict, Optional<Pod> pod) {
        return pod
                .filter(there -> verdict.phase() == Phase.Pending && verdict.message().isEmpty()
                        && new PodFacts(there).lastError().isEmpty())
                .flatMap(view::startFailure)
                .map(fault -> new Verdict(verdict.step(), verdict.phase(), fault.reason(), fault.message()))
                .orElse(verdict);
    }

    /** What runs, runs on, but shows a new owner's epoch, so that nothing of the old one's reaches it. */
    private Step flawedStep(WorkloadKey key, Optional<Pod> pod, long epoch) {
        boolean onlooker = epoch == Long.MAX_VALUE;
        return pod.map(PodFacts::new)
                .filter(facts -> !onlooker && facts.belongsTo(identity.tenant(), key.name())
                        && !facts.label(Marks.TENANT).isEmpty() && !facts.ending() && facts.epoch() < epoch)
                .<Step>map(facts -> new Step.Touch(facts.pod())).orElseGet(Step.Rest::new);
    }
}
