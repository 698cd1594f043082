package dev.highlander.bench.shards.faults;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstance;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tests whether the expected number of workers own the whole ring, with no move in progress. A killed process does not
 * count as an owner, although its ShardInstance names it until its lease expires.
 *
 * @param owners the expected number of owners
 * @param killed the tokens of killed processes
 */
record Settled(int owners, Set<String> killed) implements Predicate<List<ShardInstance>> {
    private static final long RING = HashRange.LAST + 1;

    @Override
    public boolean test(List<ShardInstance> shards) {
        List<ShardInstance> owning = shards.stream().filter(shard -> !shard.getSpec().hashRanges().isEmpty())
                .filter(shard -> !shard.getSpec().holder().isEmpty() && !killed.contains(shard.getSpec().holder()))
                .toList();
        long size = owning.stream().flatMap(shard -> shard.getSpec().hashRanges().stream())
                .mapToLong(HashRange::size).sum();
        return owning.size() == owners && size == RING && shards.stream()
                .allMatch(shard -> shard.getSpec().leaving().isEmpty() && shard.getSpec().arriving().isEmpty());
    }
}
