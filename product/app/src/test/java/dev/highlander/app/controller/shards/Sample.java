package dev.highlander.app.controller.shards;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Arriving;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.resources.shard.ShardPhase;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Objects of shards as a cluster would have them. */
final class Sample {
    private Sample() {}

    static ShardConfig config(String spec) {
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName("demo").withUid("u-1").build());
        try {
            config.setSpec((ObjectNode) new JsonMapper().readTree(spec));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(e);
        }
        return config;
    }

    static SlotSet slots(int first, int last) {
        return SlotSet.of(IntStream.rangeClosed(first, last));
    }

    /** A shard with a running worker that is not leaving. */
    static ShardInstance shard(String name, long epoch, SlotSet held) {
        return shard(name, epoch, "token-" + name, held, List.of(), List.of());
    }

    static ShardInstance shard(String name, long epoch, String holder, SlotSet held, List<Leaving> leaving,
            List<Arriving> arriving) {
        ShardInstance shard = new ShardInstance();
        shard.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName(name).build());
        shard.setSpec(new ShardInstanceSpec(name, "demo", epoch, holder, null, held.ranges(), leaving, arriving));
        shard.setStatus(new ShardInstanceStatus(ShardPhase.Running, epoch,
                new WorkerProcess("token-" + name, name, "pod-" + name, "", WorkerProcess.State.Acting), null, 7, 6000,
                "2026-03-14T12:00:00Z", 0.5, 16, 3, 100, List.of(), 10, 0, List.of(), List.of()));
        return shard;
    }

    static ShardInstance drained(ShardInstance shard) {
        shard.getMetadata().setLabels(Map.of(ShardNames.DRAIN, "true"));
        return shard;
    }
}
