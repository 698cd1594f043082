package dev.highlander.controlplane.apiserver.remote;

import dev.highlander.pki.ClientContext;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Pem;
import dev.highlander.pki.PkiException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** An LRU cache of HTTP clients, one per TLS trust configuration, so that connections are reused. Thread-safe. */
public final class RemoteClients implements AutoCloseable {
    private static final int MAX_CLIENTS = 64;
    private static final Duration CONNECT = Duration.ofSeconds(10);

    private final Executor threads = Executors
            .newThreadPerTaskExecutor(Thread.ofVirtual().name("remote-", 0).factory());
    private final Supplier<Optional<Credential>> current;
    // The client certificate of the cached clients. Guarded by this.
    private @Nullable Credential own;
    // In access order. Guarded by this.
    private final Map<Trust, Client> clients = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * How to verify a server's certificate.
     *
     * @param authorities a {@code caBundle} (Base64-encoded PEM); empty for the JVM's default trust store
     * @param name the server name to verify when connecting by IP; empty to use the URL's host
     * @param anybody whether to skip verification ({@code insecureSkipTLSVerify})
     */
    public record Trust(String authorities, String name, boolean anybody) {}

    /**
     * An HTTP client and its TLS context.
     *
     * @param http sends requests
     * @param security the TLS context, for upgraded connections
     */
    public record Client(HttpClient http, SSLContext security) {}

    /** Uses a fixed client certificate, or none if it is null. */
    public RemoteClients(@Nullable Credential own) {
        this(own, () -> Optional.ofNullable(own));
    }

    private RemoteClients(@Nullable Credential own, Supplier<Optional<Credential>> current) {
        this.own = own;
        this.current = current;
    }

    /** Uses a rotating client certificate. All clients and connections are replaced when it changes. */
    public static RemoteClients renewing(Supplier<Optional<Credential>> current) {
        return new RemoteClients(null, current);
    }

    /**
     * Returns the client for a trust configuration.
     *
     * @throws RemoteFailedException if its CA bundle is invalid
     */
    public synchronized Client get(Trust trust) throws RemoteFailedException {
        Credential now = current.get().orElse(null);
        if (!Objects.equals(now, own)) {
            own = now;
            clients.values().forEach(old -> old.http.shutdown());
            clients.clear();
        }
        Client client = clients.get(trust);
        if (client == null) {
            client = make(trust);
            clients.put(trust, client);
            if (clients.size() > MAX_CLIENTS) {
                Trust eldest = clients.keySet().iterator().next();
                Client closed = clients.remove(eldest);
                if (closed != null) {
                    // Requests in flight still complete.
                    closed.http.shutdown();
                }
            }
        }
        return client;
    }

    private Client make(Trust trust) throws RemoteFailedException {
        SSLContext security = security(trust);
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(CONNECT).executor(threads)
                .followRedirects(HttpClient.Redirect.NEVER).sslContext(security);
        if (!trust.name.isEmpty()) {
            SSLParameters parameters = security.getDefaultSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(trust.name)));
            builder.sslParameters(parameters);
        }
        return new Client(builder.build(), security);
    }

    private SSLContext security(Trust trust) throws RemoteFailedException {
        try {
            if (trust.anybody) {
                return ClientContext.ofAnybody(own);
            }
            return ClientContext.of(trust.authorities.isEmpty()
                    ? List.of()
                    : Pem.certificates("caBundle",
                            new String(Base64.getDecoder().decode(trust.authorities), StandardCharsets.UTF_8)),
                    own);
        } catch (PkiException | IllegalArgumentException e) {
            throw new RemoteFailedException("unable to load root certificates: " + e.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        clients.values().forEach(client -> client.http.shutdownNow());
        clients.clear();
    }
}
