package dev.highlander.controlplane.apiserver.remote;

import dev.highlander.controlplane.apiserver.http.pki.ClientContext;
import dev.highlander.controlplane.apiserver.http.pki.Credential;
import dev.highlander.controlplane.apiserver.http.pki.Pem;
import dev.highlander.controlplane.apiserver.http.pki.PkiException;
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

/**
 * Clients by what they trust. Each keeps its connections alive; those that were not needed for longest are closed when there are many.
 * Thread-safe.
 */
public final class RemoteClients implements AutoCloseable {
    private static final int KEPT = 64;
    private static final Duration CONNECT = Duration.ofSeconds(10);

    private final Executor threads = Executors
            .newThreadPerTaskExecutor(Thread.ofVirtual().name("remote-", 0).factory());
    private final Supplier<Optional<Credential>> current;
    // Guarded by this: what the clients show.
    private @Nullable Credential own;
    // Guarded by this. The one that was used last stands last.
    private final Map<Trust, Client> clients = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * Whom a client trusts.
     *
     * @param authorities certificates in PEM, in Base64 as {@code caBundle} has them; empty for those that the machine trusts
     * @param name the name that the server's certificate must have although it is asked by its address; empty: what the URL says
     * @param anybody whether certificates are not checked at all
     */
    public record Trust(String authorities, String name, boolean anybody) {}

    /**
     * A client with what its connections are secured by.
     *
     * @param http sends requests
     * @param security makes connections of other protocols
     */
    public record Client(HttpClient http, SSLContext security) {}

    /** Clients that show a certificate when a server asks for one, or nothing. */
    public RemoteClients(@Nullable Credential own) {
        this(own, () -> Optional.ofNullable(own));
    }

    private RemoteClients(@Nullable Credential own, Supplier<Optional<Credential>> current) {
        this.own = own;
        this.current = current;
    }

    /** Clients that are replaced, with their connections, when there is another certificate to show. */
    public static RemoteClients renewing(Supplier<Optional<Credential>> current) {
        return new RemoteClients(null, current);
    }

    /**
     * The client for somebody.
     *
     * @throws RemoteFailedException if the authorities cannot be read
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
            if (clients.size() > KEPT) {
                Trust eldest = clients.keySet().iterator().next();
                Client closed = clients.remove(eldest);
                if (closed != null) {
                    // What is under way goes on to its end.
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

    /** Ends all connections. */
    @Override
    public synchronized void close() {
        clients.values().forEach(client -> client.http.shutdownNow());
        clients.clear();
    }
}
