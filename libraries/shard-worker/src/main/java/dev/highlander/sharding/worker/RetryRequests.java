package dev.highlander.sharding.worker;

import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceStatus.RetryResult;
import dev.highlander.resources.shard.ShardNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Executes the requests to retry dead letters, which users add to a ShardInstance as annotations. Each request is
 * executed once, even if the worker restarts. Not thread-safe.
 */
final class RetryRequests {
    private final Map<String, RetryResult> results = new TreeMap<>();

    /**
     * Handles the requests that have no result yet, and forgets those that were removed.
     *
     * @param retry see {@link Membership.Following#retry}
     * @return whether there is a new result to report
     */
    boolean handle(ShardInstance shard, ToIntFunction<String> retry) {
        Map<String, String> annotations = Objects.requireNonNullElse(shard.getMetadata().getAnnotations(), Map.of());
        shard.statusOrSilent().retries().forEach(result -> results.putIfAbsent(result.request(), result));
        results.keySet().retainAll(annotations.keySet());
        int before = results.size();
        annotations.forEach((name, key) -> {
            if (name.startsWith(ShardNames.RETRY) && !results.containsKey(name)) {
                results.put(name, new RetryResult(name, retry.applyAsInt(key)));
            }
        });
        return results.size() > before;
    }

    List<RetryResult> results() {
        return List.copyOf(results.values());
    }
}
