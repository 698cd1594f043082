package dev.highlander.workloads.base.api;

import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.KubernetesApi.Response;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends the guard's requests through a full client, with its credentials. */
public record ClientApi(KubernetesClient client, Duration timeout) implements KubernetesApi {
    /** A failure of a request for a Lease, as the client itself would report it. */
    public static KubernetesClientException unchecked(String lease, IOException failure) {
        String message = "Lease " + lease + ": " + failure.getMessage();
        if (!(failure instanceof RejectedException rejected)) {
            return new KubernetesClientException(message, failure, 0, null, (HttpRequest) null);
        }
        Status status = rejected.firstCause().isEmpty()
                ? null
                : new StatusBuilder().withCode(rejected.status()).withMessage(message).withNewDetails().addNewCause()
                        .withReason(rejected.firstCause()).endCause().endDetails().build();
        return new KubernetesClientException(message, failure, rejected.status(), status, (HttpRequest) null);
    }

    /** Sends a request without waiting for it. */
    public static CompletableFuture<Response> sendAsync(KubernetesClient client, String method, String path,
            String body) {
        return exchange(client, method, path, body).thenApply(ClientApi::convert);
    }

    @Override
    public Response send(String method, String path, String body) throws IOException {
        CompletableFuture<HttpResponse<String>> sent = exchange(client, method, path, body);
        try {
            return convert(sent.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            sent.cancel(true);
            throw new IOException(
                    "no response from " + client.getMasterUrl() + ": " + Objects.requireNonNullElse(e.getCause(), e),
                    e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private static CompletableFuture<HttpResponse<String>> exchange(KubernetesClient client, String method, String path,
            String body) {
        HttpClient http = client.getHttpClient();
        HttpRequest.Builder request = http.newHttpRequestBuilder()
                .uri(client.getMasterUrl().toString().replaceFirst("/$", "") + path);
        if (!body.isEmpty()) {
            request.method(method, KubernetesApi.contentType(method), body);
        }
        return http.sendAsync(request.build(), String.class);
    }

    private static Response convert(HttpResponse<String> response) {
        return new Response(response.code(), Objects.requireNonNullElse(response.body(), ""));
    }
}
