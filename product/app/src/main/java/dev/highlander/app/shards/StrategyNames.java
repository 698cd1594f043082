package dev.highlander.app.shards;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.app.cli.UserError;
import dev.highlander.app.controller.shards.Division;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.Collectors;

/** The names of the strategies, as a ShardConfig spells them. */
final class StrategyNames implements Iterable<String> {
    static final String FIELD = "loadBalanceStrategy";

    @Override
    public Iterator<String> iterator() {
        return Arrays.stream(LoadBalanceStrategy.values()).map(LoadBalanceStrategy::toString).iterator();
    }

    static LoadBalanceStrategy parse(String name) {
        return Arrays.stream(LoadBalanceStrategy.values()).filter(one -> one.toString().equals(name)).findFirst()
                .orElseThrow(() -> new UserError("--strategy " + name + ": expected one of "
                        + Arrays.stream(LoadBalanceStrategy.values()).map(LoadBalanceStrategy::toString)
                                .collect(Collectors.joining(", "))));
    }

    /** A config's parsed spec. */
    static ShardConfigSpec spec(Division division) {
        return division.spec().orElseThrow(() -> new UserError(division.trouble()));
    }

    /** A config's spec with another strategy. */
    static ShardConfigSpec spec(Division division, LoadBalanceStrategy strategy) {
        ShardConfig other = new ShardConfig();
        other.setMetadata(division.config().getMetadata());
        ObjectNode spec = division.config().getSpec().deepCopy();
        other.setSpec(spec.put(FIELD, strategy.toString()));
        return other.read(new Problems()).orElseThrow(() -> new UserError(division.trouble()));
    }
}
