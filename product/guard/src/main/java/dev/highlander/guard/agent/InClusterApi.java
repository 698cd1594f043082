package dev.highlander.guard.agent;

import dev.highlander.guard.lease.KubernetesApi;
import java.io.BufferedReader;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The API server as a pod reaches it. HTTP/1.1, so that a request that times out takes its connection with it. */
final class InClusterApi implements KubernetesApi {
    private static final Duration WATCH = Duration.ofMinutes(1);

    private final HttpClient http;
    private final String server;
    private final Path token;
    private final Duration timeout;

    /** Takes the lines of a watch. */
    interface Lines {
        void accept(String line) throws IOException;
    }

    /**
     * Connects when it is first used.
     *
     * @param credentials the folder with {@code token} and {@code ca.crt}
     */
    InClusterApi(String host, String port, Path credentials, Duration timeout) throws IOException {
        this.http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY)
                .executor(Runnable::run)
                .sslContext(trusting(credentials.resolve("ca.crt"))).connectTimeout(timeout).build();
        this.server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        this.token = credentials.resolve("token");
        this.timeout = timeout;
    }

    @Override
    public Response send(String method, String path, String body) throws IOException {
        HttpRequest request = request(path).header("Content-Type", KubernetesApi.contentType(method))
                .method(method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = await(http.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
        return new Response(response.statusCode(), response.body());
    }

    /** Follows a watch for a minute, or until it breaks. */
    void watch(String path, Lines lines) throws IOException {
        HttpResponse<InputStream> response = await(
                http.sendAsync(request(path + "&timeoutSeconds=" + WATCH.toSeconds()).build(),
                        HttpResponse.BodyHandlers.ofInputStream()));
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
                throw new IOException("the API server responded to a watch with " + response.statusCode());
            }
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                lines.accept(line);
            }
        } finally {
            done.complete(null);
            boolean _ = Thread.interrupted();
        }
    }

    private HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(URI.create(server + path))
                .header("Authorization", "Bearer " + Files.readString(token).strip())
                .header("Accept", "application/json").header("User-Agent", "highlander-guard");
    }

    private <T> T await(CompletableFuture<T> response) throws IOException {
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            response.cancel(true);
            throw new IOException("no response from " + server + " within " + timeout.toMillis() + " ms", e);
        } catch (ExecutionException e) {
            throw new IOException("cannot reach " + server + ": " + e.getCause(), e);
        } catch (InterruptedException _) {
            response.cancel(true);
            throw new InterruptedIOException();
        }
    }

    private static SSLContext trusting(Path authorities) throws IOException {
        try (InputStream in = Files.newInputStream(authorities)) {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + " holds no certificates: " + e.getMessage(), e);
        }
    }
}
