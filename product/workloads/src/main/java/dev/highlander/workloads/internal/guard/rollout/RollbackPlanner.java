package dev.highlander.workloads.internal.guard.rollout;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.workloads.internal.guard.failover.placement.NodeFit;
import dev.highlander.workloads.internal.guard.pod.InjectedMarks;
import dev.highlander.workloads.report.PodFacts;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides about the {@link Barrier} of one object. Pure; all state is in the cluster.
 *
 * <ol>
 * <li>An object whose template is not safe by itself gets a barrier. It and its guarded pods get the label by which the controller follows them.
 * <li>When its template loses the guard, it is scaled to one replica. The barrier stands until no guarded pod is left or can come back.
 * <li>When it gets a safe template, the barrier stands until the pods of version 0.2.0 are gone.
 * <li>Pods that waited for the barrier are replaced, because the scheduler would take up to five minutes to try them again.
 * </ol>
 */
final class RollbackPlanner {
    static final Duration POLL = Duration.ofSeconds(1);
    /** For pods of other objects, which cause no event. */
    static final Duration RESYNC = Duration.ofMinutes(1);
    private static final JsonMapper JSON = new JsonMapper();

    private final Subject subject;
    private final Observed observed;
    private final List<Step> steps = new ArrayList<>();

    /**
     * What the API server has.
     *
     * @param pods all that the object's selector matches
     * @param wantedGuarded how many guarded pods its ReplicaSets want
     * @param wantedUnguarded how many others
     */
    record Observed(List<Pod> pods, int wantedGuarded, int wantedUnguarded, Optional<Barrier> barrier) {}

    /** Steps in their order, and when to plan again without an event. */
    record Plan(List<Step> steps, Optional<Duration> again) {}

    sealed interface Step {
        record Create(Deployment barrier) implements Step {}

        record Patch(HasMetadata object, ObjectNode patch) implements Step {}

        record Delete(HasMetadata object) implements Step {}

        /** Only for a barrier's pod, which runs no program. */
        record ForceDelete(Pod pod) implements Step {}

        record Warn(String message) implements Step {}
    }

    private RollbackPlanner(Subject subject, Observed observed) {
        this.subject = subject;
        this.observed = observed;
    }

    static Plan plan(Subject subject, Observed observed) {
        RollbackPlanner planner = new RollbackPlanner(subject, observed);
        Optional<Duration> again = switch (subject.template()) {
            case UNLABELLED, SELF_SCALING -> planner.protect();
            case UNGUARDED -> observed.barrier.map(planner::rollBack);
            case SAFE -> observed.barrier.map(planner::upgrade);
        };
        return new Plan(List.copyOf(planner.steps), again);
    }

    private Optional<Duration> protect() {
        Optional<LabelSelector> excluded = UnguardedPods.selector(subject,
                observed.pods.stream().filter(pod -> !new PodFacts(pod).ended()).toList(),
                observed.barrier.map(Barrier::excluded));
        boolean hasPods = guardedPods().findAny().isPresent();
        Optional<Duration> again;
        if (excluded.isEmpty()) {
            steps.add(new Step.Warn("its rollback is not safe, because another object's pods have the same labels;"
                    + " give one of them another label, and inject it again"));
            again = observed.barrier.map(this::lift);
        } else if (observed.barrier.isPresent()) {
            Barrier barrier = observed.barrier.get();
            again = Optional.of(hasPods || subject.replicas() > 0 ? keep(barrier, excluded.get()) : lift(barrier));
        } else if (hasPods) {
            steps.add(new Step.Create(Barrier.of(subject, excluded.get())));
            again = Optional.of(POLL);
        } else {
            again = Optional.empty();
        }
        // Labelled pods without a labelled object would pass for what a rollback has left.
        if (isLabelled(subject.object())) {
            labelGuardedPods();
        } else {
            label(subject.object(), "true");
        }
        return again;
    }

    private Duration keep(Barrier barrier, LabelSelector excluded) {
        ObjectNode patch = JSON.createObjectNode();
        if (!barrier.stands() || !barrier.excluded().equals(excluded)) {
            patch.withObject("/metadata/annotations").put(Barrier.CHANGED, "true");
            patch.putObject("spec").put("replicas", 1).set("template",
                    JSON.valueToTree(Barrier.of(subject, excluded).getSpec().getTemplate()));
            steps.add(new Step.Patch(barrier.deployment(), patch));
            return POLL;
        }
        if (!barrier.hasChanged()) {
            return RESYNC;
        }
        if (settle(barrier)) {
            patch.withObject("/metadata/annotations").putNull(Barrier.CHANGED);
            steps.add(new Step.Patch(barrier.deployment(), patch));
        }
        return POLL;
    }

    private Duration rollBack(Barrier barrier) {
        labelGuardedPods();
        if (barrier.stands() && subject.replicas() > 1) {
            scale(subject.object(), 1);
            steps.add(new Step.Warn("scaled from " + subject.replicas()
                    + " replicas to 1, because its guard was removed and every unguarded pod runs the program"));
            return POLL;
        }
        boolean runsOnce = subject.isObserved() && observed.wantedGuarded == 0 && observed.wantedUnguarded <= 1
                && guardedPods().findAny().isEmpty()
                && ownPods().filter(pod -> !pod.isMarkedForDeletion()).count() <= 1;
        return runsOnce || !barrier.stands() ? lift(barrier) : POLL;
    }

    private Duration upgrade(Barrier barrier) {
        labelGuardedPods();
        return guardedPods().anyMatch(pod -> UnguardedPods.namesRevision(barrier.excluded(), subject, pod))
                ? RESYNC
                : lift(barrier);
    }

    private Duration lift(Barrier barrier) {
        if (barrier.stands()) {
            scale(barrier.deployment(), 0);
        } else if (settle(barrier)) {
            if (subject.template() == Subject.Template.UNGUARDED && isLabelled(subject.object())) {
                label(subject.object(), null);
            }
            steps.add(new Step.Delete(barrier.deployment()));
        }
        return POLL;
    }

    /** Hurries a change of the barrier, and returns whether it is complete. */
    private boolean settle(Barrier barrier) {
        boolean settled = barrier.isSettled();
        if (settled) {
            ownPods().filter(NodeFit::isUnschedulable).map(Step.Delete::new).forEach(steps::add);
        } else {
            barrier.pods().stream().filter(Pod::isMarkedForDeletion).map(Step.ForceDelete::new).forEach(steps::add);
        }
        return settled;
    }

    private void labelGuardedPods() {
        guardedPods().filter(pod -> !isLabelled(pod) && !steps.contains(new Step.Delete(pod)))
                .forEach(pod -> label(pod, "true"));
    }

    private void label(HasMetadata object, @Nullable String value) {
        ObjectNode patch = JSON.createObjectNode();
        patch.withObject("/metadata/labels").put(InjectedMarks.INJECTED, value);
        steps.add(new Step.Patch(object, patch));
    }

    private void scale(HasMetadata object, int replicas) {
        ObjectNode patch = JSON.createObjectNode();
        patch.putObject("spec").put("replicas", replicas);
        steps.add(new Step.Patch(object, patch));
    }

    private Stream<Pod> guardedPods() {
        return ownPods().filter(subject::isGuardedPod);
    }

    private Stream<Pod> ownPods() {
        return observed.pods.stream()
                .filter(pod -> !new PodFacts(pod).ended() && (subject.owns(pod) || subject.isGuardedPod(pod)));
    }

    static boolean isLabelled(HasMetadata object) {
        return object.getMetadata().getLabels().containsKey(InjectedMarks.INJECTED);
    }
}
