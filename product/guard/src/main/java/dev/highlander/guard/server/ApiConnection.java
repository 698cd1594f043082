package dev.highlander.guard.server;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.guard.lease.KubernetesApi;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Sends requests to the API server without waiting for them. */
@FunctionalInterface
public interface ApiConnection {
    /** The parameters are those of {@link KubernetesApi#send}. */
    CompletableFuture<KubernetesApi.Response> send(String method, String path, String body);

    /** Work for a thread that waits for a response. */
    @FunctionalInterface
    interface Meanwhile {
        void run() throws IOException;
    }

    /** The same requests with a timeout. One that has timed out may still take effect. */
    default KubernetesApi within(Duration timeout) {
        return within(() -> timeout, () -> {});
    }

    /** The same, for a thread that has work to do every tenth of a second. */
    default KubernetesApi within(Supplier<Duration> timeout, Meanwhile meanwhile) {
        return (method, path, body) -> {
            long end = System.nanoTime() + timeout.get().toNanos();
            CompletableFuture<KubernetesApi.Response> response = send(method, path, body);
            try {
                while (true) {
                    try {
                        return response.get(100, TimeUnit.MILLISECONDS);
                    } catch (TimeoutException e) {
                        if (System.nanoTime() - end >= 0) {
                            throw new IOException("the database has not responded in time", e);
                        }
                        meanwhile.run();
                    }
                }
            } catch (ExecutionException e) {
                throw new IOException(requireNonNullElse(e.getCause(), e).getMessage(), e);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        };
    }
}
