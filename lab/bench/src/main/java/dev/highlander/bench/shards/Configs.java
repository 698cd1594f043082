package dev.highlander.bench.shards;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;

/** ShardConfigs whose workers join by themselves. */
final class Configs {
    static final String NAME = "bench";
    /** So long that nobody is missed while something else is measured. */
    private static final Duration LONG = Duration.ofMinutes(10);

    private Configs() {}

    /** One that names only its strategy. */
    static ShardConfig plain(String strategy, double factor) {
        ShardConfig config = new ShardConfig();
        config.setMetadata(new ObjectMetaBuilder().withName(NAME).withNamespace("default").build());
        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        spec.put("loadBalanceStrategy", strategy).put("maxLoadFactor", factor)
                .put("maxShards", ShardConfigSpec.MOST_SHARDS).put("healthCheckInterval", LONG.toSeconds() + "s")
                .putObject("workers").put("managed", false);
        config.setSpec(spec);
        return config;
    }

    /**
     * One that divides the config maps with the label {@code app=bench}.
     *
     * @param lease how long a worker that is not heard of keeps its keys
     */
    static ShardConfig configMaps(Duration lease) {
        ShardConfig config = plain("round-robin", 2);
        config.getSpec().put("healthCheckInterval", lease.toSeconds() + "s").putArray("sharded").addObject()
                .put("apiVersion", "v1").put("kind", "ConfigMap").putObject("labelSelector").putObject("matchLabels")
                .put("app", NAME);
        return config;
    }

    /** What a config says. */
    static ShardConfigSpec spec(ShardConfig config) {
        return config.read(new Problems())
                .orElseThrow(() -> new IllegalStateException("our own config cannot be read"));
    }
}
