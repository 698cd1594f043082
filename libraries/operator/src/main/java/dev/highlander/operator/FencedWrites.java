package dev.highlander.operator;

import dev.highlander.sharding.worker.Tenure;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * An HTTP interceptor that stops a replica from writing after its lease has expired, for example after a long pause.
 *
 * <p>It also adds the replica's shard and holder token to each write. Highlander's API server uses these headers to
 * reject stale writes that were already in flight. Other API servers ignore them.
 */
final class FencedWrites implements Interceptor {
    /** Understood by {@code ShardFence} of the API server. */
    static final String SHARD = "Highlander-Shard";
    static final String HOLDER = "Highlander-Holder";

    private final String shard;
    private final Supplier<Optional<Tenure>> tenure;

    /**
     * Creates the interceptor for one replica.
     *
     * @param shard its ShardInstance as {@code namespace/name}
     * @param tenure supplies the replica's lease; empty until the replica has joined
     */
    FencedWrites(String shard, Supplier<Optional<Tenure>> tenure) {
        this.shard = shard;
        this.tenure = tenure;
    }

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        Optional<Tenure> now = request.method().equals("GET") ? Optional.empty() : tenure.get();
        if (now.isEmpty()) {
            return;
        }
        Duration left = now.get().remaining();
        if (left.isNegative()) {
            throw new KubernetesClientException("not sent: " + request.method() + " " + request.uri().getPath()
                    + "; the lease of shard " + shard + " ended " + left.abs().toMillis()
                    + " ms ago, so another replica may own this by now");
        }
        // Not positive either: it has not begun, so nothing can be under way that was another's before.
        if (left.isPositive()) {
            builder.setHeader(SHARD, shard).setHeader(HOLDER, now.get().token());
        }
    }
}
