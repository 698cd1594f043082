package dev.highlander.workloads;

import dev.highlander.resources.Guard;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.process.ProcessRules;
import dev.highlander.workloads.process.Situation;
import dev.highlander.workloads.process.Step;
import dev.highlander.workloads.process.Verdict;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.RenderIdentity;
import dev.highlander.workloads.render.Rendered;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans what to do for processes, from the view and from what is remembered. A process has one pod name, and one more for each standby; {@link ProcessRules}
 * decide for each name alone, and {@link Standbys} put their verdicts together.
 */
final class ProcessPlanner {
    private final WorkloadView view;
    private final Ledger ledger;
    private final PendingWrites pending;
    private final Predecessors predecessors;
    private final Renderings renderings;
    private final RenderIdentity identity;
    private final Records records;
    private final GuardStates guards;

    ProcessPlanner(WorkloadView view, Ledger ledger, PendingWrites pending, Predecessors predecessors,
            Renderings renderings, RenderIdentity identity, Records records,
            GuardStates guards) {
        this.view = view;
        this.ledger = ledger;
        this.pending = pending;
        this.predecessors = predecessors;
        this.renderings = renderings;
        this.identity = identity;
        this.records = records;
        this.guards = guards;
    }

    /**
     * The plan for a process.
     *
     * @param ownerUid the uid of the custom resource that wants it; empty if none does
     * @param previous what was last said of it
     */
    Plan plan(WorkloadKey key, DesiredState desired, String ownerUid, WorkloadStatus previous, long epoch,
            Instant now) {
        List<String> names = Standbys.podNames(key);
        List<Pod> pods = pending.newest(key, Pod.class, () -> Stream.concat(view.pod(key).stream(),
                view.podsOf(key).stream().filter(pod -> names.indexOf(pod.getMetadata().getName()) > 0)).toList());
        Optional<Workload> workload = desired instanceof DesiredState.Run(Workload run)
                ? Optional.of(run)
                : Optional.empty();
        Optional<Guard> guard = workload.flatMap(run -> run.spec().orElseThrow().template().guard());
        RunHistory.Completion completion = records.completion(key, workload.map(renderings::fingerprint),
                pods.stream().filter(pod -> new PodFacts(pod).completed()).findFirst()
                        .or(() -> pods.stream().findFirst()),
                guards.completed(key), now);
        int wantedPods = completion.fingerprint().isEmpty() ? 1 + guard.map(Guard::standbys).orElse(0) : 1;
        Optional<String> completedBy = guards.completedBy(key, completion.fingerprint());
        List<Plan.OfProcess> plans = new ArrayList<>();
        for (String name : names) {
            Optional<Pod> pod = pods.stream().filter(one -> one.getMetadata().getName().equals(name)).findFirst();
            // Any of the pods may have been the holder: one that still waits for work which another has completed goes.
            boolean superfluous = completedBy.filter(other -> !other.equals(name)).isPresent()
                    && pod.filter(one -> !new PodFacts(one).finished()).isPresent();
            boolean wanted = (names.indexOf(name) < wantedPods && !superfluous) || pod
                    .filter(one -> new PodFacts(one).completed() && !completion.fingerprint().isEmpty()).isPresent();
            if (!wanted && pod.isEmpty()) {
                continue;
            }
            ledger.observe(key.namespace(), name, pod);
            if (desired instanceof DesiredState.Flawed flawed) {
                plans.add(new Plan.OfProcess(
                        new Verdict(flawedStep(key, pod, epoch), Phase.Refused, flawed.reason(), flawed.message()),
                        Optional.empty(), workload, name, pod, completion, List.of()));
                continue;
            }
            Situation situation = new Situation(
                    workload.filter(_ -> wanted).map(run -> wanted(run, pod, ownerUid)), pod,
                    workload.filter(_ -> pod.isEmpty()).map(run -> waitsFor(run, guard.isPresent(), pods)).orElse(""),
                    identity.tenant(), identity.controllerId(), epoch,
                    ledger.next(key.namespace(), name, previous), ledger.sinceFailure(key.namespace(), name),
                    ledger.sinceEnding(key.namespace(), name));
            Verdict verdict = completion.fingerprint().isEmpty()
                    ? ProcessRules.decide(key.name(), situation)
                    : ProcessRules.afterCompletion(key.name(), situation);
            plans.add(new Plan.OfProcess(withCause(verdict, pod), Optional.of(situation), workload, name, pod,
                    completion, List.of()));
        }
        return Standbys.combine(plans, guards.holder(key), now);
    }

    /** The pod to create for a plan whose step is {@link Step.Create}. */
    Rendered render(Plan.OfProcess plan) {
        Workload workload = plan.workload().orElseThrow();
        Rendered rendered = renderings.of(workload).getFirst();
        Pod pod = (Pod) rendered.object();
        pod.getMetadata().setName(plan.podName());
        guards.avoidLostNodes(workload.key(), pod.getSpec());
        return rendered;
    }

    /** Rendering is most of the cost of a plan, and only a pod without a fingerprint is compared by its spec. */
    private Situation.Wanted wanted(Workload workload, Optional<Pod> pod, String ownerUid) {
        Rendered rendered = pod.filter(there -> new PodFacts(there).annotation(Marks.FINGERPRINT).isEmpty()).isPresent()
                ? renderings.plain(workload).getFirst()
                : new Rendered(new Pod(), renderings.fingerprint(workload));
        return new Situation.Wanted((ProcessSpec) workload.spec().orElseThrow(), rendered,
                ownerUid.isEmpty() ? Marks.FILE_OWNER : ownerUid);
    }

    /** Two pods may exist at once only if both are guarded. */
    private String waitsFor(Workload workload, boolean guarded, List<Pod> pods) {
        return pods.stream()
                .filter(pod -> !new PodFacts(pod).ended() && !(guarded && GuardedPod.isGuarded(pod.getSpec())))
                .findFirst()
                .map(pod -> "pod " + pod.getMetadata().getName()).orElseGet(() -> predecessors.of(workload, false));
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
