package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;

/**
 * Rejects writes from a worker that no longer holds its shard.
 *
 * <p>A worker opts in with two headers: {@value #SHARD} names its ShardInstance as {@code namespace/name}, and
 * {@value #HOLDER} gives its holder identity. When the worker's lease expires, the manager first revokes the shard,
 * which blocks its writes, and only then reassigns its keys. Other API servers ignore these headers.
 *
 * <p>As in {@link LeaseFence}, the check happens at the start of the request.
 */
public final class ShardFence {
    /** The header that names the shard. */
    public static final String SHARD = "Highlander-Shard";
    /** The header that names the process. */
    public static final String HOLDER = "Highlander-Holder";

    private final ClusterReader cluster;

    public ShardFence(ClusterReader cluster) {
        this.cluster = cluster;
    }

    /**
     * Rejects a write whose sender does not hold the shard that it names.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 403 in that case, 400 if the headers are
     *     malformed
     */
    public void check(Exchange exchange, RequestInfo request) {
        String shard = exchange.header(SHARD);
        if (shard == null || !LeaseFence.WRITES.contains(request.verb())) {
            return;
        }
        String holder = exchange.header(HOLDER);
        int slash = shard.indexOf('/');
        if (slash < 1 || slash == shard.length() - 1 || holder == null || holder.isBlank()) {
            throw ApiStatus.badRequest("headers " + SHARD + ": '" + shard + "', " + HOLDER + ": '" + holder
                    + "'; expected namespace/name and the name of a process");
        }
        ObjectNode found = cluster.get("shardinstances.shard.io", shard.substring(0, slash),
                shard.substring(slash + 1));
        if (found == null || !found.path("spec").path("holder").asText().equals(holder)) {
            throw new ApiStatus(403, "Forbidden",
                    "shard " + shard + " was taken from this process: its keys now belong to other workers",
                    ApiStatus.Details.EMPTY).exception();
        }
    }
}
