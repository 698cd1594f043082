package dev.highlander.bench.shards;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Duration;

/** Builds the benchmark's ShardConfigs, whose workers are unmanaged. */
final class Configs {
    static final String NAME = "bench";
    /** Long enough that no worker times out during a measurement. */
    private static final Duration LONG = Duration.ofMinutes(10);

    private Configs() {}

    /** A config with a placement strategy and no sharded resources. */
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
     * A config that shards the ConfigMaps labelled {@code app=bench}.
     *
     * @param lease how long a worker keeps its keys without a heartbeat
     */
    static ShardConfig configMaps(Duration lease) {
        ShardConfig config = plain("round-robin", 2);
        config.getSpec().put("healthCheckInterval", lease.toSeconds() + "s").putArray("sharded").addObject()
                .put("apiVersion", "v1").put("kind", "ConfigMap").putObject("labelSelector").putObject("matchLabels")
                .put("app", NAME);
        return config;
    }

    /** Parses a config's spec. */
    static ShardConfigSpec spec(ShardConfig config) {
        return config.read(new Problems())
                .orElseThrow(() -> new IllegalStateException("the benchmark's ShardConfig is invalid"));
    }
}
