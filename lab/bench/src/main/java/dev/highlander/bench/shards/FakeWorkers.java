package dev.highlander.bench.shards;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess.State;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.resources.shard.ShardPhase;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Builds ShardInstances that look to a manager like live workers, without running any. */
final class FakeWorkers {
    private static final Duration LEASE = Duration.ofMinutes(10);

    private FakeWorkers() {}

    static String name(int worker) {
        return Configs.NAME + "-" + worker;
    }

    private static String token(int worker) {
        return "process-" + worker;
    }

    /** The spec of a shard that a worker holds. */
    static ShardInstanceSpec spec(int worker, long epoch, List<HashRange> ranges) {
        return new ShardInstanceSpec(name(worker), Configs.NAME, epoch, token(worker),
                ranges.isEmpty() ? null : ranges.getFirst(), ranges, List.of(), List.of());
    }

    /** The status of a running worker. */
    static ShardInstanceStatus status(int worker, long epoch, int keys) {
        return new ShardInstanceStatus(ShardPhase.Running, epoch,
                new WorkerProcess(token(worker), "", "", "", State.Acting), null, 1, LEASE.toMillis(), null, 0.5, 16, 0,
                keys, List.of(), 0, 0, List.of(), List.of());
    }

    /** A ShardInstance that owns no ranges yet. */
    static ShardInstance joining(int worker, int keys) {
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name(worker))
                .withLabels(Map.of(ShardNames.CONFIG, Configs.NAME)).build());
        shard.setSpec(spec(worker, 0, List.of()));
        shard.setStatus(status(worker, 0, keys));
        return shard;
    }
}
