package dev.highlander.workloads.process;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.internal.kinds.process.PodPlanner;
import dev.highlander.workloads.internal.pipeline.attempt.FailureCount;
import dev.highlander.workloads.internal.pipeline.plan.Action;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.plan.Planner;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Scope;
import dev.highlander.workloads.internal.pipeline.snapshot.Snapshot;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Decides the next step for a process, by the controller's own planner.
 *
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public final class ProcessRules {
    private ProcessRules() {}

    /** The next step for a process whose present spec is known to have completed: it gets no new pod. */
    public static Verdict afterCompletion(String workload, Situation situation) {
        return verdict(plan(workload, situation, true), situation);
    }

    /** The next step, and the phase. */
    public static Verdict decide(String workload, Situation situation) {
        return verdict(plan(workload, situation, false), situation);
    }

    /** The counters of the pod after one that vanishes. */
    public static Counters ifVanished(Pod pod) {
        return Snapshot.PodTimers.afterInterruption(pod);
    }

    private static Plan plan(String workload, Situation situation, boolean completed) {
        String namespace = situation.pod().map(pod -> pod.getMetadata().getNamespace()).orElse("");
        Scope scope = new Scope(new WorkloadKey(WorkloadKind.PROCESS, namespace, workload), situation.tenant(),
                situation.controllerId(),
                situation.epoch() == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(situation.epoch()));
        Supplier<Rendered> blank = () -> new Rendered(new PodBuilder().withNewMetadata().endMetadata().build(), "");
        return situation.wanted()
                .map(wanted -> new PodPlanner(scope, wanted.spec(), wanted.ownerUid(), wanted.pod().fingerprint(),
                        Optional.empty(), wanted::pod, blank, situation.pod().map(FailureCount::of).orElse(0))
                        .plan(situation.pod(),
                                new Snapshot.PodTimers(situation.next(), situation.sinceFailure(),
                                        situation.sinceEnding()),
                                situation::elsewhere, completed))
                .orElseGet(() -> Planner.remove(scope, List.copyOf(situation.pod().stream().toList()), List.of()));
    }

    private static Verdict verdict(Plan plan, Situation situation) {
        boolean resyncOnly = plan.is(Phase.Refused) || plan.is(Reason.Superseded)
                || situation.wanted().isEmpty();
        Step step = switch (plan.actions().stream().findFirst().orElse(null)) {
            case Action.Create _ -> new Step.Create(situation.next());
            case Action.Adopt adopt -> new Step.Adopt((Pod) adopt.object());
            case Action.Stop stop ->
                new Step.Retire((Pod) stop.object(), Step.Cause.valueOf(stop.reason().name()), stop.next());
            case Action.RemoveLegacyFinalizer(Pod pod) -> new Step.LetGo(pod);
            case Action.ForceDelete(Pod pod) -> new Step.Abandon(pod);
            case null, default -> plan.gone()
                    ? new Step.Gone()
                    : plan.requeueAfter().filter(_ -> !resyncOnly).<Step>map(Step.Wait::new).orElseGet(Step.Rest::new);
        };
        return new Verdict(step, plan.phase().orElseThrow(),
                step instanceof Step.Create ? "Creating" : plan.reason().name(),
                plan.message());
    }
}
