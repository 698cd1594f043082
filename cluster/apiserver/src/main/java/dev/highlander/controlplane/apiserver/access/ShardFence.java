package dev.highlander.controlplane.apiserver.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.cluster.ClusterReader;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.request.RequestInfo;
import dev.highlander.controlplane.apiserver.status.ApiStatus;

/**
 * Refuses the writes of a worker whose shard was taken from it.
 *
 * <p>A process that owns a part of the keys may say so with each write: {@value #SHARD} names its ShardInstance as {@code namespace/name},
 * {@value #HOLDER} is the name under which it holds that. Once the manager has taken the shard away, because the process was silent for a whole lease,
 * nothing of it is written any more; and only after that do others get its keys. Other API servers do not know these headers and ignore them.
 *
 * <p>The shard is read when the request begins, as by {@link LeaseFence}.
 */
public final class ShardFence {
    /** The header that names the shard. */
    public static final String SHARD = "Highlander-Shard";
    /** The header that names the process. */
    public static final String HOLDER = "Highlander-Holder";

    private final ClusterReader cluster;

    /** Reads shards from {@code cluster}. */
    public ShardFence(ClusterReader cluster) {
        this.cluster = cluster;
    }

    /**
     * Lets a request pass unless the shard that it shows is another's.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 403 if it is, 400 if the headers make no sense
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
                    "shard " + shard + " was taken from this process: its keys are others'",
                    ApiStatus.Details.EMPTY).exception();
        }
    }
}
