package dev.highlander.resources.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.DefinitionWriter.Shown;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.JsonSchema;
import dev.highlander.resources.shard.ShardConfigRules;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigStatus;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardNames;

/** Generates the CRDs of ShardConfig and ShardInstance from their Java records. */
final class ShardDefinitions {
    /** The longest name of a ShardConfig. It leaves room for the number and the hash in its workers' pod names. */
    private static final int LONGEST_CONFIG = 47;
    private static final int LONGEST_INSTANCE = 253;
    private static final String[] CATEGORIES = {"all", "shards"};

    private ShardDefinitions() {}

    /** The definition of ShardConfig. */
    static DefinitionWriter config() {
        ObjectNode spec = JsonSchema.of(ShardConfigSpec.class);
        rules(spec);
        for (String amounts : new String[]{"requests", "limits"}) {
            // As in a container: cpu: 2 is a quantity, too.
            spec.withObject("/properties/resources/properties/" + amounts + "/additionalProperties").removeAll()
                    .put("x-kubernetes-int-or-string", true)
                    .put("pattern", Format.QUANTITY.pattern().orElseThrow());
        }
        ObjectNode schema = DefinitionWriter.schema("Keys that are divided among workers, each with exactly one owner.",
                DefinitionWriter.metadata(LONGEST_CONFIG, Format.NAME.pattern().orElseThrow()), spec,
                JsonSchema.of(ShardConfigStatus.class));
        // kstatus takes a resource without an observed generation for ready.
        schema.withObject("/properties/status/default").put("observedGeneration", 0);
        return new DefinitionWriter(ShardNames.GROUP, "ShardConfig", "shardconfigs", "shcfg", CATEGORIES, schema)
                .column("Min", "integer", ".spec.minShards", Shown.EVERYWHERE, "The minimum number of workers.")
                .column("Max", "integer", ".spec.maxShards", Shown.EVERYWHERE, "The maximum number of workers.")
                .column("Shards", "integer", ".status.shards", Shown.EVERYWHERE, "The current number of workers.")
                .column("Wanted", "integer", ".status.desiredShards", Shown.EVERYWHERE,
                        "The desired number of workers.")
                .column("Load", "number", ".status.load", Shown.EVERYWHERE,
                        "The mean load of the ready workers, 0 to 1.")
                .column("Age", "date", ".metadata.creationTimestamp", Shown.EVERYWHERE,
                        "When it was created.")
                .column("Strategy", "string", ".spec.loadBalanceStrategy", Shown.WIDE,
                        "How keys are assigned to shards.")
                .column("Moving", "integer", ".status.moving", Shown.WIDE, "Moves in flight.")
                .column("Dead Letters", "integer", ".status.deadLetterCount", Shown.WIDE,
                        "Objects that have used up their attempts.");
    }

    /** The definition of ShardInstance. */
    static DefinitionWriter instance() {
        ObjectNode schema = DefinitionWriter.schema("One shard: the ranges that it owns, and its worker's status.",
                DefinitionWriter.metadata(LONGEST_INSTANCE, Format.SUBDOMAIN.pattern().orElseThrow()),
                JsonSchema.of(ShardInstanceSpec.class), JsonSchema.of(ShardInstanceStatus.class));
        return new DefinitionWriter(ShardNames.GROUP, "ShardInstance", "shardinstances", "shinst", CATEGORIES, schema)
                .column("Config", "string", ".spec.config", Shown.EVERYWHERE, "The ShardConfig that it belongs to.")
                .column("Phase", "string", ".status.phase", Shown.EVERYWHERE, "The shard's phase.")
                .column("Keys", "integer", ".status.keys", Shown.EVERYWHERE, "How many keys it has.")
                .column("Load", "number", ".status.load", Shown.EVERYWHERE, "Its load, 0 to 1.")
                .column("Queue", "integer", ".status.queueDepth", Shown.EVERYWHERE, "Keys in its work queue.")
                .column("Epoch", "integer", ".spec.epoch", Shown.EVERYWHERE,
                        "The fencing token, which grows with each change of its ranges.")
                .column("Heartbeat", "date", ".status.lastHeartbeat", Shown.EVERYWHERE,
                        "When its worker last reported.")
                .column("Age", "date", ".metadata.creationTimestamp", Shown.EVERYWHERE, "When it joined.")
                .column("Pod", "string", ".status.holder.pod", Shown.WIDE, "Its worker.")
                .column("Zone", "string", ".status.holder.zone", Shown.WIDE, "The zone of its worker.")
                .column("Processed", "integer", ".status.processed", Shown.WIDE,
                        "Keys processed since the worker started.")
                .column("Failed", "integer", ".status.failed", Shown.WIDE, "Failed attempts since the worker started.");
    }

    private static void rules(ObjectNode spec) {
        for (ShardConfigRules.Rule rule : ShardConfigRules.RULES) {
            spec.withArray("x-kubernetes-validations").addObject().put("rule", rule.rule())
                    .put("message", rule.message());
        }
        ObjectNode keyBy = spec.withObject("/properties/keyBy");
        keyBy.withArray("x-kubernetes-validations").addObject().put("rule", ShardConfigRules.KEY_BY_STAYS.rule())
                .put("message", ShardConfigRules.KEY_BY_STAYS.message());
    }
}
