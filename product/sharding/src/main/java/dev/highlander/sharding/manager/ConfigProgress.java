package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Processing;
import dev.highlander.resources.shard.ShardConfigSpec.Workers;
import dev.highlander.resources.shard.ShardInstanceStatus.WaitingObject;
import dev.highlander.sharding.manager.Conditions.State;
import java.util.List;
import java.util.Optional;

/** Derives a config's state from its shards. Pure. */
final class ConfigProgress {
    static final String DEAD_LETTERS = "DeadLetters";

    private ConfigProgress() {}

    /**
     * Returns the most urgent state. Dead letters leave a config Ready; otherwise one bad object would fail the rollout
     * of its own fix.
     */
    static State of(ShardConfigSpec spec, List<Shard> shards, int desired, boolean metricFails) {
        Optional<Shard> unable = shards.stream().filter(Shard::cannotRead).findFirst();
        if (unable.isPresent()) {
            return State.stalled("WorkerCannotRead",
                    "worker " + unable.get().name() + " " + unable.get().status().readError());
        }
        long ready = shards.stream().filter(Shard::isReady).count();
        boolean managed = spec.workers().map(Workers::managed).orElse(true);
        // For unmanaged workers the desired number is only advice, which nobody may ever follow.
        int expected = managed ? desired : spec.minShards();
        if (ready < expected) {
            long drained = shards.stream().filter(shard -> shard.unwanted() && !shard.isVacant()).count();
            return State.reconciling("Changing", ready + " of " + expected + " workers have joined"
                    + (drained == 0 ? "" : ", not counting " + drained + " drained"));
        }
        if (shards.stream().allMatch(Shard::isEmpty)) {
            return State.reconciling("Changing", "the keys are not assigned yet");
        }
        if (shards.stream().anyMatch(Shard::isMoving)) {
            return State.reconciling("Changing",
                    Shard.areRebalancing(shards)
                            ? "keys are moving between workers"
                            : "the last slots of a move wait for their tasks to end");
        }
        if (deadLetterCount(shards) > 0) {
            return new State(Conditions.Type.Ready, DEAD_LETTERS, deadLetterMessage(deadLetterCount(shards)));
        }
        if (metricFails && spec.metric().isPresent()) {
            return new State(Conditions.Type.Ready, "MetricUnavailable",
                    "the query of spec.metric fails, and no worker is removed while its value is unknown; the manager's log has the error");
        }
        // Unmanaged workers and the processor "workloads" find their objects themselves.
        boolean idle = managed && spec.sharded().isEmpty()
                && spec.processor().flatMap(Processing::workloads).isEmpty();
        return idle ? State.READY_WITHOUT_KEYS : State.READY;
    }

    static int deadLetterCount(List<Shard> shards) {
        return shards.stream().mapToInt(Shard::deadLetterCount).sum();
    }

    static String deadLetterMessage(int count) {
        return (count == 1 ? "1 object is" : count + " objects are")
                + " unprocessed after all attempts; see highlander shards get, and highlander shards retry";
    }

    static Optional<WaitingObject> oldestWaiting(List<Shard> shards) {
        return shards.stream().flatMap(shard -> shard.oldestWaiting().stream()).min(WaitingObject.OLDEST_FIRST);
    }
}
