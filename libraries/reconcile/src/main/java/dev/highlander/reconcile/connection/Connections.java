package dev.highlander.reconcile.connection;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Keeps one working {@link Connection} to an API server: probes it, and replaces it when it is dead. Thread-safe. */
final class Connections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    private static final Duration SHORTEST_LEASE = Duration.ofSeconds(3);
    /** A JVM's first TLS handshake takes seconds of CPU time, so it is slow on a busy machine. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient.Factory transport;
    private final Config config;
    private final @Nullable Credentials credentials;
    private final Duration interval;
    private final Thread prober = Thread.ofVirtual().name("api-connection-probe").unstarted(this::probeUntilClosed);

    private volatile Connection current;
    private volatile boolean closed;
    /** The client certificate of the current connection. Used only by the prober thread. */
    private @Nullable String certificate;

    private Connections(HttpClient.Factory transport, Config config, Duration lease) {
        this.transport = transport;
        this.config = config;
        this.credentials = config.getOauthTokenProvider() instanceof Credentials ours ? ours : null;
        this.interval = Collections.max(List.of(lease, SHORTEST_LEASE)).dividedBy(3);
        this.current = connect();
    }

    static Connections open(HttpClient.Factory transport, Config config, Duration lease) {
        Connections connections = new Connections(transport, config, lease);
        connections.prober.start();
        return connections;
    }

    Connection current() {
        return current;
    }

    CompletableFuture<HttpResponse<AsyncBody>> send(StandardHttpRequest request,
            AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        return current.send(request, consumer, code -> noteStatus(code, request.header("Authorization")));
    }

    @Override
    public synchronized void close() {
        closed = true;
        prober.interrupt();
        current.close(new IOException("the client is closed"));
    }

    private void noteStatus(int code, @Nullable String authorization) {
        if (code == 401 && credentials != null) {
            credentials.rejected(authorization);
        }
    }

    private Connection connect() {
        Config now = new ConfigBuilder(config).withRequestRetryBackoffLimit(0).build();
        if (credentials != null) {
            Credential credential = credentials.last();
            Kubeconfigs.applyCertificate(credential, now);
            certificate = credential.certificate();
        }
        return new Connection((StandardHttpClient<?, ?, ?>) transport.newBuilder(now).build());
    }

    private void probeUntilClosed() {
        boolean answered = false;
        try {
            while (!closed) {
                Duration timeout = Collections
                        .max(List.of(interval.multipliedBy(2), answered ? Duration.ZERO : HANDSHAKE_TIMEOUT));
                try {
                    if (!current.responds(config.getMasterUrl() + "version", timeout)) {
                        // Warn only once. While the server stays unreachable, callers log their own errors.
                        LOG.atLevel(answered ? Level.WARN : Level.DEBUG).log(
                                "server={} event=connection-dead silentFor={} next=reconnect", config.getMasterUrl(),
                                timeout);
                        replace(new HttpTimeoutException(
                                "the API server did not respond for " + timeout.toMillis() + " ms; reconnecting"));
                        answered = false;
                        continue;
                    }
                    answered = true;
                    if (credentials != null && !Objects.equals(credentials.last().certificate(), certificate)) {
                        replace(new IOException("the client certificate was renewed; reconnecting"));
                        continue;
                    }
                } catch (RuntimeException e) {
                    if (!closed) {
                        LOG.warn("server={} event=probe-failed reason=\"{}\"", config.getMasterUrl(), e.getMessage());
                    }
                }
                Thread.sleep(interval);
            }
        } catch (InterruptedException ignored) {
            // Closed.
        }
    }

    private synchronized void replace(IOException reason) {
        if (!closed) {
            Connection old = current;
            current = connect();
            old.close(reason);
        }
    }
}
