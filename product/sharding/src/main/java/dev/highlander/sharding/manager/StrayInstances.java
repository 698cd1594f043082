package dev.highlander.sharding.manager;

import dev.highlander.resources.custom.Condition;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardPhase;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The status of ShardInstances that no config looks after. They are not adopted: a range that the manager did not assign may have another owner. Pure. */
final class StrayInstances {
    private static final String REASON = "NoConfig";

    private StrayInstances() {}

    /**
     * An instance whose config does not exist, with a status that says so.
     *
     * @return empty if it says so already, or is a worker's: then its config is about to be seen, restored or collected
     */
    static Optional<ShardInstance> explained(ShardInstance shard, String now) {
        if (!shard.getMetadata().getOwnerReferences().isEmpty() || !shard.getSpec().holder().isEmpty()) {
            return Optional.empty();
        }
        String config = shard.getSpec().config();
        String message = (config.isEmpty() ? "spec.config names no ShardConfig" : "there is no ShardConfig " + config)
                + ", so it owns no keys. Workers create their own ShardInstances, and the manager assigns the ranges; apply a ShardConfig, and delete this";
        ShardInstanceStatus old = shard.statusOrSilent();
        long generation = Objects.requireNonNullElse(shard.getMetadata().getGeneration(), 0L);
        List<Condition> conditions = List.of(
                Condition.of("Ready", false, REASON, message, generation, old.conditions(), now),
                Condition.of("Stalled", true, REASON, message, generation, old.conditions(), now));
        return conditions.equals(old.conditions())
                ? Optional.empty()
                : Optional.of(shard.with(
                        new ShardInstanceStatus(ShardPhase.Pending, 0, null, old.candidate(), 0, 0, null, 0, 0, 0, 0,
                                List.of(), 0, 0, List.of(), conditions)));
    }
}
