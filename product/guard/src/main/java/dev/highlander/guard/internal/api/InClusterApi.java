package dev.highlander.guard.internal.api;

import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.TimeSource;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The API server as a pod reaches it. Thread-safe.
 *
 * <ul>
 * <li>It uses HTTP/1.1, so that a request that times out takes its connection with it. New connections resume the TLS session.
 * <li>A slow server and a dead connection look the same. So a request that has hung for most of the usual timeout is sent again on another connection, and
 * the first response counts. Every write of the agent is a compare-and-swap or idempotent.
 * <li>It reads the CA certificates again after a failure, and replaces a token that is rejected.
 * </ul>
 */
public final class InClusterApi implements KubernetesApi {
    private static final Duration WATCH = Duration.ofMinutes(1);
    private static final int PERCENT_UNTIL_REPEAT = 60;

    private final String server;
    private final Path authorities;
    private final AgentTokens tokens;
    private final Duration timeout;
    private final TimeSource time;
    private volatile Client client;

    /** Takes the lines of a watch. */
    public interface Lines {
        /** Takes one. */
        void accept(String line) throws IOException;
    }

    /** Its SSLContext holds the TLS sessions, so it is replaced only when the certificates change. */
    private record Client(String trustedPem, HttpClient http) {}

    /**
     * Connects when it is first used.
     *
     * @param authorities the file with the CA certificates
     * @param lease the lease's duration. A request may take two thirds of it, unless it is sent through {@link #within}
     */
    public InClusterApi(String host, String port, Path authorities, AgentTokens tokens, Duration lease,
            TimeSource time) throws IOException {
        this.server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        this.authorities = authorities;
        this.tokens = tokens;
        this.timeout = lease.multipliedBy(2).dividedBy(3);
        this.time = time;
        this.client = trusting(Files.readString(authorities));
    }

    /** The same connections, with a timeout that is asked for at each request. */
    public KubernetesApi within(Supplier<Duration> currentTimeout) {
        return (method, path, body) -> send(method, path, body, currentTimeout.get());
    }

    @Override
    public Response send(String method, String path, String body) throws IOException {
        return send(method, path, body, timeout);
    }

    /** Requests a new token if one is due. */
    public void refreshToken() throws IOException {
        tokens.refresh(this::post);
    }

    /** Follows a watch for a minute, or until it breaks. */
    public void watch(String path, Lines lines) throws IOException {
        CompletableFuture<HttpResponse<InputStream>> sent = client.http.sendAsync(
                request(tokens.current(this::post), path + "&timeoutSeconds=" + WATCH.toSeconds()).build(),
                HttpResponse.BodyHandlers.ofInputStream());
        // A watch is not urgent, and giving up on a slow server would cost it another handshake.
        if (!completes(sent, WATCH)) {
            sent.cancel(true);
            throw noResponse(WATCH);
        }
        HttpResponse<InputStream> response = sent.resultNow();
        Thread reader = Thread.currentThread();
        // A connection that is dead never ends by itself.
        CompletableFuture<Void> done = new CompletableFuture<Void>().orTimeout(WATCH.plus(timeout).toMillis(),
                TimeUnit.MILLISECONDS);
        CompletableFuture<Void> _ = done.exceptionally(_ -> {
            reader.interrupt();
            return null;
        });
        try (BufferedReader events = new BufferedReader(
                new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            if (response.statusCode() != 200) {
                String _ = new Response(response.statusCode(), "", retryAfter(response)).succeeded();
            }
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                lines.accept(line);
            }
        } finally {
            done.complete(null);
            boolean _ = Thread.interrupted();
        }
    }

    /** Closes its connections. */
    public void close() {
        client.http.shutdownNow();
    }

    private Response send(String method, String path, String body, Duration limit) throws IOException {
        long start = time.nanos();
        AgentTokens.Poster inTime = (other, tokenPath, tokenRequest) -> exchange(other, "POST", tokenPath, tokenRequest,
                limit.minus(time.since(start)));
        String token = tokens.current(inTime);
        Response response = exchange(token, method, path, body, limit.minus(time.since(start)));
        if (response.status() == 401) {
            tokens.replace(token, inTime);
            return exchange(tokens.current(inTime), method, path, body, limit.minus(time.since(start)));
        }
        return response;
    }

    private Response post(String token, String path, String body) throws IOException {
        return exchange(token, "POST", path, body, timeout);
    }

    private Response exchange(String token, String method, String path, String body, Duration limit)
            throws IOException {
        HttpRequest request = request(token, path).header("Content-Type", KubernetesApi.contentType(method))
                .method(method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body))
                .build();
        Duration untilRepeat = timeout.multipliedBy(PERCENT_UNTIL_REPEAT).dividedBy(100);
        CompletableFuture<HttpResponse<String>> first = new CompletableFuture<>();
        List<CompletableFuture<HttpResponse<String>>> attempts = new ArrayList<>();
        try {
            for (Duration wait : untilRepeat.compareTo(limit) < 0
                    ? List.of(untilRepeat, limit.minus(untilRepeat))
                    : List.of(limit)) {
                attempts.add(client.http.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
                CompletableFuture<HttpResponse<String>> _ = attempts.getLast().whenComplete((response, failure) -> {
                    boolean _ = failure == null ? first.complete(response) : first.completeExceptionally(failure);
                });
                if (completes(first, wait)) {
                    HttpResponse<String> response = first.resultNow();
                    return new Response(response.statusCode(), response.body(), retryAfter(response));
                }
            }
            throw noResponse(limit);
        } finally {
            attempts.stream().filter(attempt -> !attempt.isDone()).forEach(attempt -> attempt.cancel(true));
        }
    }

    private HttpRequest.Builder request(String token, String path) {
        return HttpRequest.newBuilder(URI.create(server + path)).header("Authorization", "Bearer " + token)
                .header("Accept", "application/json").header("User-Agent", "highlander-guard");
    }

    private boolean completes(CompletableFuture<?> response, Duration wait) throws IOException {
        try {
            response.get(wait.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            reloadAuthorities();
            throw new IOException("cannot reach " + server + ": " + e.getCause(), e);
        } catch (InterruptedException _) {
            response.cancel(true);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private IOException noResponse(Duration limit) {
        return new IOException("no response from " + server + " within " + limit.toMillis() + " ms");
    }

    /** The API server sends seconds, never a date. */
    private static Duration retryAfter(HttpResponse<?> response) {
        return response.headers().firstValue("Retry-After").filter(text -> text.matches("[0-9]{1,5}"))
                .map(text -> Duration.ofSeconds(Long.parseLong(text))).orElse(Duration.ZERO);
    }

    private synchronized void reloadAuthorities() throws IOException {
        String pem = Files.readString(authorities);
        Client old = client;
        if (!pem.equals(old.trustedPem)) {
            client = trusting(pem);
            old.http.shutdown();
        }
    }

    private Client trusting(String pem) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)))) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return new Client(pem, HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY).executor(Runnable::run).connectTimeout(WATCH)
                    .sslContext(context).build());
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + " holds no certificates: " + e.getMessage(), e);
        }
    }
}
