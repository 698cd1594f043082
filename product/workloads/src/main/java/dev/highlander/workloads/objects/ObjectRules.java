package dev.highlander.workloads.objects;

import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.internal.pipeline.cache.ObjectName;
import dev.highlander.workloads.internal.pipeline.plan.Action;
import dev.highlander.workloads.internal.pipeline.plan.ObjectPlanner;
import dev.highlander.workloads.internal.pipeline.plan.Plan;
import dev.highlander.workloads.internal.pipeline.plan.Planner;
import dev.highlander.workloads.internal.pipeline.reason.Cause;
import dev.highlander.workloads.internal.pipeline.reason.Reason;
import dev.highlander.workloads.internal.pipeline.snapshot.Scope;
import dev.highlander.workloads.render.MarkedObject;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides what to change about a workload's objects, by the controller's own planner.
 *
 * @deprecated The controller no longer uses it. Use {@link dev.highlander.workloads.WorkloadController}.
 */
@Deprecated(since = "0.3.0")
public final class ObjectRules {
    private ObjectRules() {}

    /** What to do next. */
    public static Decision decide(ObjectSituation situation) {
        Scope scope = scope(situation);
        if (situation.wanted().isEmpty()) {
            Plan plan = Planner.remove(scope, situation.present(), List.of());
            return decision(
                    scope.isLeader() || plan.gone() ? plan : Plan.of(Phase.Stopping, plan.reason(), plan.message()));
        }
        Plan plan = ObjectPlanner.diff(scope, situation.wanted(), situation.present(), situation.ownerUid(),
                situation.settled());
        ObjectName main = ObjectName.of(situation.wanted().getFirst().object());
        boolean moving = !situation.elsewhere().isEmpty() && plan.phase().isEmpty()
                && situation.present().stream().map(ObjectName::of).noneMatch(main::equals);
        return decision(moving ? Planner.awaitPredecessor(situation.elsewhere()) : plan);
    }

    /** The decision for an invalid spec: the objects keep running, and only get the new epoch. */
    public static Decision flawed(ObjectSituation situation, String reason, String message) {
        return decision(Planner.refuse(scope(situation), situation.present(), Cause.named(reason), message));
    }

    /** The message for an object that has a desired name and belongs to somebody else. */
    public static String clash(MarkedObject marked) {
        return Planner.clashMessage(marked);
    }

    private static Scope scope(ObjectSituation situation) {
        return new Scope(situation.key(), situation.tenant(), situation.controllerId(),
                situation.epoch() == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(situation.epoch()));
    }

    private static Decision decision(Plan plan) {
        List<Change> changes = plan.actions().stream().map(ObjectRules::change).toList();
        if (plan.is(Phase.Refused)) {
            return new Decision.Refuse(plan.reason().name(), plan.message(), changes);
        }
        if (!changes.isEmpty() || plan.phase().isEmpty()) {
            return changes.isEmpty() ? new Decision.Settled() : new Decision.Act(changes);
        }
        if (plan.is(Reason.Superseded)) {
            return new Decision.Leave(plan.message());
        }
        return plan.gone()
                ? new Decision.Gone()
                : new Decision.Await(plan.reason().name(), plan.message(), plan.is(Phase.Stopping));
    }

    private static Change change(Action action) {
        return switch (action) {
            case Action.Create create -> new Change.Create(create.desired());
            case Action.Update update ->
                new Change.Update(update.object(), update.configuration(), update.fingerprint(), update.drifted());
            case Action.Adopt adopt -> new Change.Adopt(adopt.object(), adopt.fingerprint());
            case Action.Fence fence -> new Change.Touch(fence.object());
            case Action.Recreate recreate -> new Change.Renew(recreate.object());
            case Action.Stop stop -> new Change.Remove(stop.object());
            default -> throw new IllegalArgumentException("no Change stands for " + action.getClass().getSimpleName());
        };
    }
}
