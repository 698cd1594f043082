package dev.highlander.app.guard;

import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.internal.FirstConnection;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps a lock's wait for its store's first response within {@code --timeout}. Requests come from one thread. */
final class ConnectDeadline {
    /** No new JVM would reach even a healthy store within a {@code --timeout} of milliseconds. */
    private static final Duration SHORTEST_WAIT = Duration.ofSeconds(1);

    private final @Nullable Duration timeout;
    private final TimeSource time;
    private @Nullable Long firstRequestAt;
    private volatile boolean connected;

    /** A timeout of null or zero leaves the limit to the store. */
    ConnectDeadline(@Nullable Duration timeout, TimeSource time) {
        this.timeout = timeout;
        this.time = time;
    }

    /** An HTTP client connects within its first request, which therefore gets more time. */
    KubernetesApi applyTo(KubernetesClient client, Duration requestTimeout) {
        return (method, path, body) -> {
            Duration limit = connected ? requestTimeout : requestTimeout.plus(FirstConnection.TIMEOUT);
            Duration remaining = remaining();
            if (remaining != null && remaining.compareTo(limit) < 0) {
                limit = remaining;
            }
            KubernetesApi.Response response = new ClientApi(client, limit).send(method, path, body);
            connected = true;
            return response;
        };
    }

    LeaseStore applyTo(LeaseStore store) {
        return new LeaseStore() {
            @Override
            public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
                return limit(store.submit(batch));
            }

            @Override
            public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
                return store.changes(leases, listener);
            }

            @Override
            public void close() {
                store.close();
            }
        };
    }

    <T> CompletionStage<T> limit(CompletionStage<T> request) {
        Duration remaining = remaining();
        if (remaining == null) {
            return request;
        }
        CompletableFuture<T> limited = request.toCompletableFuture().thenApply(response -> {
            connected = true;
            return response;
        });
        TimeSource.Cancellable timer = time.after(remaining,
                () -> limited.completeExceptionally(new LeaseStoreException(
                        "no response from the store within --timeout; check its address, or allow more time")));
        return limited.whenComplete((_, _) -> timer.cancel());
    }

    /** Null if there is no limit. */
    private @Nullable Duration remaining() {
        if (connected || timeout == null || timeout.isZero()) {
            return null;
        }
        if (firstRequestAt == null) {
            firstRequestAt = time.nanos();
        }
        return Collections.max(List.of(timeout.minus(time.since(firstRequestAt)), SHORTEST_WAIT));
    }
}
