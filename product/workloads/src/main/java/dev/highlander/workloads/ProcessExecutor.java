package dev.highlander.workloads;

import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.process.Counters;
import dev.highlander.workloads.process.ProcessRules;
import dev.highlander.workloads.process.Situation;
import dev.highlander.workloads.process.Step;
import dev.highlander.workloads.process.Verdict;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what {@link ProcessRules} decide: at most one change to a pod a turn, after which the world is looked at again. */
final class ProcessExecutor {
    private static final Logger log = LoggerFactory.getLogger(ProcessExecutor.class);

    private final Applier applier;
    private final ProcessPlanner planner;
    private final Ledger ledger;
    private final PendingWrites pending;
    private final Reporter reporter;
    private final Stopwatch stopwatch;
    private final Records records;

    ProcessExecutor(Applier applier, ProcessPlanner planner, Ledger ledger, PendingWrites pending, Reporter reporter,
            Stopwatch stopwatch,
            Records records) {
        this.records = records;
        this.applier = applier;
        this.planner = planner;
        this.ledger = ledger;
        this.pending = pending;
        this.reporter = reporter;
        this.stopwatch = stopwatch;
    }

    Outcome carryOut(Snapshot snapshot, Plan.OfProcess plan) {
        if (!(plan.verdict().step() instanceof Step.Create)) {
            reporter.report(snapshot);
        }
        Outcome outcome = step(snapshot, plan);
        for (Plan.OfProcess standby : plan.standbys()) {
            outcome = WorkloadReconciler.sooner(outcome, step(snapshot, standby));
        }
        return outcome;
    }

    private Outcome step(Snapshot snapshot, Plan.OfProcess plan) {
        Verdict verdict = plan.verdict();
        return switch (verdict.step()) {
            case Step.Rest _ -> verdict.phase() == Phase.Replacing || verdict.phase() == Phase.Refused
                    ? Outcome.again(WorkloadReconciler.RESYNC)
                    : Outcome.done();
            case Step.Wait(Duration span) -> Outcome.again(span);
            case Step.Create create -> create(snapshot, plan, create);
            case Step.Adopt(Pod pod) -> {
                adopt(snapshot, plan, pod);
                yield Outcome.done();
            }
            case Step.Touch(Pod pod) -> {
                pending.is(snapshot.key(), applier.touch(pod));
                yield Outcome.done();
            }
            case Step.Retire retire -> {
                retire(snapshot, retire);
                yield Outcome.done();
            }
            case Step.LetGo(Pod pod) -> {
                applier.letGo(pod);
                yield Outcome.done();
            }
            case Step.Abandon(Pod pod) -> abandon(snapshot, pod);
            case Step.Gone _ -> Outcome.done();
        };
    }

    void forget(Snapshot snapshot) {
        ledger.forget(snapshot.key());
        pending.forget(snapshot.key());
    }

    private void adopt(Snapshot snapshot, Plan.OfProcess plan, Pod pod) {
        pending.is(snapshot.key(), applier.adopt(pod, wanted(plan).fingerprint(), owner(snapshot)));
        stopwatch.adopted(snapshot.key());
        log.info("workload=\"{}\" pod={} adopted epoch={}", snapshot.key(), name(pod), applier.epoch());
    }

    private Outcome create(Snapshot snapshot, Plan.OfProcess plan, Step.Create create) {
        Rendered desired = planner.render(plan);
        Counters counters = create.counters();
        try {
            Pod made = (Pod) applier.create(desired, Map.of(Marks.RESTARTS, Integer.toString(counters.restarts()),
                    Marks.FAILURES, Integer.toString(counters.failures())), owner(snapshot));
            pending.is(snapshot.key(), made);
            ledger.observe(snapshot.key().namespace(), made.getMetadata().getName(), Optional.of(made));
            stopwatch.created(snapshot.key());
            log.info("workload=\"{}\" pod={} created restarts={} epoch={}", snapshot.key(), name(made),
                    counters.restarts(), applier.epoch());
            reporter.tell(snapshot, made, "Created", "created pod " + name(made));
            return Outcome.done();
        } catch (KubernetesClientException e) {
            if (e.getCode() == 409) {
                return occupied(snapshot, plan, desired);
            }
            reporter.report(snapshot, plan, new Verdict(create, WorkloadReconciler.phaseAfter(e), "CreateFailed",
                    "the pod cannot be made: " + WorkloadReconciler.words(e)));
            throw e;
        }
    }

    /** A pod of the name is there although the view shows none: the view is behind, or the pod is somebody else's. */
    private Outcome occupied(Snapshot snapshot, Plan.OfProcess plan, Rendered desired) {
        Optional<HasMetadata> there = applier.look(desired.object());
        if (there.isPresent()) {
            Situation situation = plan.situation().orElseThrow();
            Verdict verdict = ProcessRules.decide(snapshot.key().name(),
                    new Situation(situation.wanted().map(it -> new Situation.Wanted(it.spec(), desired, it.ownerUid())),
                            there.map(Pod.class::cast), situation.elsewhere(),
                            situation.tenant(), situation.controllerId(), situation.epoch(), situation.next(),
                            situation.sinceFailure(), situation.sinceEnding()));
            if (verdict.phase() == Phase.Refused) {
                reporter.report(snapshot, plan, verdict);
                return Outcome.again(WorkloadReconciler.RESYNC);
            }
        }
        return Outcome.again(WorkloadReconciler.BEHIND);
    }

    private void retire(Snapshot snapshot, Step.Retire retire) {
        ledger.retire(retire);
        Pod pod = retire.pod();
        applier.delete(applier.mark(pod)).ifPresent(ending -> pending.is(snapshot.key(), ending));
        stopwatch.stopping(snapshot.key());
        if (retire.cause() == Step.Cause.FAILED) {
            stopwatch.broke(snapshot.key(), "process-failed");
        }
        String why = switch (retire.cause()) {
            case CHANGED -> "its spec has changed";
            case FAILED -> "it failed and is tried again";
            case INTERRUPTED -> "it was evicted, preempted or shut down, or has lost its lease";
            case COMPLETED -> "its main container has completed and a sidecar runs on";
            case SUSPENDED -> "it is suspended";
            case UNWANTED -> "nobody wants it any more";
        };
        log.info("workload=\"{}\" pod={} stopping cause={} epoch={}", snapshot.key(), name(pod), retire.cause(),
                applier.epoch());
        reporter.tell(snapshot, pod, "Stopping", "stopping pod " + name(pod) + ": " + why);
    }

    /** Only a node that the cluster itself has given up is taken for lost; any other is waited for. */
    private Outcome abandon(Snapshot snapshot, Pod pod) {
        String node = pod.getSpec().getNodeName();
        if (node != null && !applier.isLost(node)) {
            return Outcome.again(WorkloadReconciler.RESYNC);
        }
        applier.abandon(pod);
        log.warn("workload=\"{}\" pod={} node={} given up with its node, as nodeLossPolicy is replace epoch={}",
                snapshot.key(), name(pod), node, applier.epoch());
        reporter.warn(snapshot, "NodeLost", "pod " + name(pod) + " is given up with node " + node
                + ", which does not answer; if its process still runs there, there will be two");
        return Outcome.done();
    }

    private Optional<HasMetadata> owner(Snapshot snapshot) {
        return Optional.of(snapshot.owner().map(HasMetadata.class::cast)
                .orElseGet(() -> records.fileOwner(applier, snapshot.key().namespace())));
    }

    private static Rendered wanted(Plan.OfProcess plan) {
        return plan.situation().flatMap(Situation::wanted).orElseThrow().pod();
    }

    private static String name(Pod pod) {
        return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
    }
}
