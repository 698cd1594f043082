package dev.highlander.sharding.internal;

import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.shard.ShardPhase;
import java.util.List;

/**
 * Builds the status conditions of a ShardInstance, following the kstatus convention. Every heartbeat includes them, so
 * {@code Reconciling} and {@code Stalled} are omitted while they are false.
 */
public final class InstanceConditions {
    private static final String CANNOT_READ = "WorkerCannotRead";

    private InstanceConditions() {}

    /** Returns the conditions for a phase. A condition keeps its lastTransitionTime while its status is unchanged. */
    public static List<Condition> of(ShardPhase phase, List<Condition> old, String now) {
        Condition ready = condition("Ready", phase == ShardPhase.Running, phase, old, now);
        return phase == ShardPhase.Running
                ? List.of(ready)
                : List.of(ready,
                        condition(phase == ShardPhase.Failed ? "Stalled" : "Reconciling", true, phase, old, now));
    }

    /** The conditions of a shard whose worker cannot read its objects. */
    public static List<Condition> cannotRead(String error, List<Condition> old, String now) {
        return List.of(Condition.of("Ready", false, CANNOT_READ, error, 0, old, now),
                Condition.of("Stalled", true, CANNOT_READ, error, 0, old, now));
    }

    private static Condition condition(String type, boolean holds, ShardPhase phase, List<Condition> old, String now) {
        return Condition.of(type, holds, phase.name(),
                phase == ShardPhase.Failed ? "the worker has sent no heartbeat for a whole lease" : "", 0, old, now);
    }
}
