package dev.highlander.workloads.process;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.host.RestartDelay;
import dev.highlander.reconcile.Backoff;
import dev.highlander.resources.NodeLossPolicy;
import dev.highlander.resources.ProcessSpec;
import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.objects.Counters;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.PodTemplates;
import dev.highlander.workloads.base.objects.Rendered;
import dev.highlander.workloads.base.objects.Scope;
import dev.highlander.workloads.base.reasons.Cause;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.Attempts;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.pipeline.plan.Action;
import dev.highlander.workloads.pipeline.plan.ObjectPlanner;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Planner;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.plan.Turn;
import dev.highlander.workloads.pipeline.render.PodLikeness;
import dev.highlander.workloads.pipeline.render.Safeguards;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Plans one pod name of a process, with at most one action.
 *
 * <ol>
 * <li>A pod is created only when none of its name exists. The kubelet removes a terminating pod after its last process has ended.
 * <li>A failed pod stays until its back-off has passed, and is replaced at most {@code maxRestarts} times in a row.
 * <li>A program that went to the background is not started again, because each start would kill its daemon.
 * <li>Only the main container decides between completion and failure, and an exit that was caused from outside is neither.
 * </ol>
 *
 * @param fingerprint of the desired pod
 * @param configDigest see {@link Snapshot#configDigest}
 * @param plain renders the desired pod without safeguards, to compare it with a pod that has no fingerprint
 * @param create renders the pod to create
 * @param failures how many pods of the process have failed in a row, under any of its pod names
 * @param turn a copy that waits for its turn keeps an outdated pod
 */
public record PodPlanner(Scope scope, ProcessSpec spec, String ownerUid, String fingerprint,
        Optional<String> configDigest, Supplier<Rendered> plain, Supplier<Rendered> create, int failures, Turn turn) {
    /** The kubelet's delays, from the second failure on. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(10), 2, Duration.ofMinutes(5), 0);
    private static final Duration REJECTED_DELAY = Duration.ofSeconds(5);

    /**
     * The plan.
     *
     * @param predecessor what must be gone before a pod is created, or an empty text
     * @param completed whether the spec is known to have completed, so that it gets no new pod
     */
    public Plan plan(Optional<Pod> pod, Snapshot.PodTimers timers, Supplier<String> predecessor, boolean completed) {
        boolean suspended = spec.template().suspend();
        Plan done = Plan.of(Phase.Completed, Reason.Completed, "");
        if (pod.isEmpty()) {
            return suspended
                    ? Plan.of(Phase.Suspended, Reason.Suspended, "")
                    : completed ? done : missing(timers.next(), predecessor.get());
        }
        PodFacts facts = new PodFacts(pod.get());
        Plan plan = Planner.obstacle(scope, pod.get()).orElseGet(() -> existing(facts, timers));
        // A guard, and any version up to 0.10.0, records an exit that has left a daemon as a completion.
        return (completed && !suspended && facts.finished() && !plan.is(Phase.Refused)
                && !plan.is(Reason.WentToBackground)
                        ? done.with(plan.actions()).requeue(plan.requeueAfter())
                        : plan)
                .about(pod.filter(scope::owns));
    }

    private Plan missing(Counters counters, String predecessor) {
        if (!predecessor.isEmpty()) {
            return Planner.awaitPredecessor(predecessor);
        }
        Rendered pod = create.get();
        PodTemplates.annotate(pod.object().getMetadata(), Marks.RESTARTS, Integer.toString(counters.restarts()));
        PodTemplates.annotate(pod.object().getMetadata(), Marks.FAILURES, Integer.toString(counters.failures()));
        configDigest
                .ifPresent(digest -> PodTemplates.annotate(pod.object().getMetadata(), Marks.CONFIG_DIGEST, digest));
        if (!turn.mark().isEmpty()) {
            PodTemplates.annotate(pod.object().getMetadata(), Marks.COPIES, turn.mark());
        }
        return Plan.of(Phase.Pending, Reason.Pending, "").with(new Action.Create(pod)).about(Optional.of(pod.object()));
    }

    private Plan existing(PodFacts pod, Snapshot.PodTimers timers) {
        Counters reset = new Counters(Counters.of(pod.pod()).restarts(), 0);
        if (pod.ending()) {
            return terminating(pod.pod(), timers.terminatingFor());
        }
        if (spec.template().suspend()) {
            return Plan.of(Phase.Stopping, Reason.Suspending, "")
                    .with(new Action.Stop(pod.pod(), Action.StopReason.SUSPENDED, reset));
        }
        boolean outdated = !matchesSpec(pod);
        if (outdated && !turn.waits()) {
            return Plan.of(Phase.Replacing, Reason.SpecChanged, "the old " + noun() + " ends before the new one starts")
                    .with(new Action.Stop(pod.pod(), Action.StopReason.CHANGED, reset));
        }
        Phase phase = phaseOf(pod);
        Action adopt = new Action.Adopt(pod.pod(), outdated ? pod.annotation(Marks.FINGERPRINT) : fingerprint);
        if (Attempts.wentToBackground(pod.pod()) && !pod.interrupted()) {
            Plan failed = Plan.of(Phase.Failed, Reason.WentToBackground,
                    "correct the command, or run `highlander restart " + scope.key().name() + "` to try again");
            return scope.needsAdoption(pod.pod(), ownerUid)
                    ? failed.with(adopt)
                    : failed;
        }
        if (scope.needsAdoption(pod.pod(), ownerUid)) {
            // Whether a failure is final is decided after the adoption.
            return Plan
                    .of(phase == Phase.Failed ? Phase.BackingOff : phase, Reason.Adopting, "a new leader takes it over")
                    .with(adopt);
        }
        Optional<Action.RecordConfig> config = ObjectPlanner.recordConfig(pod.pod(), configDigest)
                .filter(_ -> !pod.completed() && !outdated);
        if (config.filter(Action.RecordConfig::restart).isPresent()) {
            return Plan
                    .of(Phase.Replacing, Reason.ConfigChanged, "the old " + noun() + " ends before the new one starts")
                    .with(new Action.Stop(pod.pod(), Action.StopReason.CONFIG_CHANGED, reset));
        }
        Plan plan = adopted(pod, phase, timers);
        if (!plan.actions().isEmpty()) {
            return plan;
        }
        if (config.isPresent()) {
            return plan.with(config.get());
        }
        boolean isMarked = turn.mark().isEmpty() || turn.mark().equals(pod.annotation(Marks.COPIES));
        return isMarked ? plan : plan.with(new Action.RecordCopies(pod.pod(), turn.mark()));
    }

    private Plan adopted(PodFacts pod, Phase phase, Snapshot.PodTimers timers) {
        if (pod.awaitsStartAfterShutdown()) {
            return Plan.of(Phase.Pending, Reason.Restarting, Action.StopReason.SHUT_DOWN.message());
        }
        if (pod.finished() && pod.interrupted()) {
            Action.StopReason reason = pod.wasShutDownWithServer()
                    ? Action.StopReason.SHUT_DOWN
                    : Action.StopReason.INTERRUPTED;
            // A node that has rejected the pod is not asked again at once.
            return stopAfter((pod.lastRun().isPresent() ? Duration.ZERO : REJECTED_DELAY).minus(timers.finishedFor()),
                    Plan.of(Phase.Replacing, Reason.Interrupted,
                            "its " + noun() + " was evicted, preempted or shut down, or has lost its lease"),
                    new Action.Stop(pod.pod(), reason, Snapshot.PodTimers.afterInterruption(pod.pod())));
        }
        if (pod.finished() && (!pod.completed() || spec.restartPolicy() == RestartPolicy.Always)) {
            return failed(pod, timers.finishedFor());
        }
        if (pod.keptAliveBySidecar()) {
            return Plan.of(Phase.Completed, Reason.Completed, "")
                    .with(new Action.Stop(pod.pod(), Action.StopReason.COMPLETED, Counters.of(pod.pod())));
        }
        boolean waiting = (phase == Phase.BackingOff || phase == Phase.Pending) && !pod.waitingFor().isEmpty();
        return Plan.of(phase, new Cause.Quoted(waiting ? pod.waitingFor() : phase.name()), "");
    }

    private boolean matchesSpec(PodFacts pod) {
        if (!pod.completed() && Safeguards.hasUnwantedChecks(pod.pod(), spec)) {
            return false;
        }
        String actual = pod.annotation(Marks.FINGERPRINT);
        return actual.isEmpty()
                ? PodLikeness.of(pod.pod().getSpec()).equals(PodLikeness.of(((Pod) plain.get().object()).getSpec()))
                : actual.equals(fingerprint);
    }

    private Plan terminating(Pod pod, Duration terminatingFor) {
        boolean writes = UnguardedWriters.areIn(pod);
        boolean replace = spec.nodeLossPolicy() == NodeLossPolicy.REPLACE && !writes;
        Plan plan = Plan.of(spec.template().suspend() ? Phase.Stopping : Phase.Replacing, Reason.Ending,
                "waits until the old " + noun() + " is gone"
                        + (replace ? ", or its " + DisplayNames.machine(pod) + " is known to be lost" : "")
                        + (writes ? "; " + UnguardedWriters.notRemoved(pod) : ""))
                .with(Planner.releaseLegacyFinalizer(pod));
        if (!replace || !plan.actions().isEmpty()) {
            return plan;
        }
        Duration left = Duration.ofSeconds(requireNonNullElse(pod.getMetadata().getDeletionGracePeriodSeconds(), 30L))
                .plus(UnguardedWriters.SLOW_NODE)
                .minus(terminatingFor);
        return left.isPositive() ? plan.requeue(left) : plan.with(new Action.ForceDelete(pod)).requeue(Plan.RESYNC);
    }

    private Plan failed(PodFacts pod, Duration finishedFor) {
        Counters counters = new Counters(Counters.of(pod.pod()).restarts() + 1, failures);
        if (spec.maxRestarts() >= 0 && counters.failures() > spec.maxRestarts()) {
            return Plan.of(Phase.Failed, Reason.RestartLimitReached,
                    (failures == 1 ? "failed once" : "failed " + failures + " times in a row") + ", and maxRestarts is "
                            + spec.maxRestarts()
                            + "; run `highlander restart " + scope.key().name()
                            + "` to try again, or set `maxRestarts: -1` to never give up");
        }
        Duration delay = restartDelay(spec, failures).minus(finishedFor);
        return stopAfter(delay, delay.isPositive()
                ? Plan.of(Phase.BackingOff, Reason.BackOff,
                        "next try after failure " + counters.failures() + " in a row")
                : Plan.of(Phase.BackingOff, Reason.Restarting, ""),
                new Action.Stop(pod.pod(), Action.StopReason.FAILED, counters));
    }

    /** The pause before a pod is replaced after this many failures in a row. */
    static Duration restartDelay(ProcessSpec spec, int failures) {
        if (spec.restartDelay().isPresent()) {
            return spec.restartDelay().get();
        }
        Duration growing = failures <= 1 ? Duration.ZERO : BACKOFF.delay(failures - 1, 0);
        return spec.template().isHostProgram() ? Collections.min(List.of(growing, RestartDelay.LONGEST)) : growing;
    }

    private String noun() {
        return spec.template().isHostProgram() ? "process" : "pod";
    }

    private static Plan stopAfter(Duration delay, Plan plan, Action stop) {
        return delay.isPositive() ? plan.requeue(delay) : plan.with(stop);
    }

    private static Phase phaseOf(PodFacts pod) {
        if (pod.finished()) {
            return pod.completed() ? Phase.Completed : Phase.Failed;
        }
        if (!pod.phase().equals("Running")) {
            return Phase.Pending;
        }
        return pod.running() || (pod.waitingFor().isEmpty() && pod.exit().isEmpty()) ? Phase.Running : Phase.BackingOff;
    }
}
