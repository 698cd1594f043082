package dev.highlander.controlplane.apiserver.aggregation;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.pki.Credential;
import dev.highlander.controlplane.apiserver.identity.User;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.GroupVersion;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.objects.Compiled;
import dev.highlander.controlplane.apiserver.proxy.HttpProxy;
import dev.highlander.controlplane.apiserver.proxy.Upstream;
import dev.highlander.controlplane.apiserver.remote.RemoteClients;
import dev.highlander.controlplane.apiserver.remote.RemoteFailedException;
import dev.highlander.controlplane.apiserver.remote.ServiceResolver;
import dev.highlander.controlplane.apiserver.remote.ServiceResolver.Address;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.store.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The servers behind APIServices. They get a client's request as it is, with who is asking in headers that they believe because this server
 * shows the certificate of a front proxy. Thread-safe.
 */
public final class RemoteApis implements AutoCloseable {
    private static final String COLLECTION = "apiservices.apiregistration.k8s.io";
    private static final Duration CHECK = Duration.ofSeconds(5);
    private static final String PREFIX = "/apis/";

    private final Compiled<RemoteApi> services;
    private final ServiceResolver addresses;
    private final RemoteClients clients;

    /**
     * Nobody is asked yet.
     *
     * @param store where APIServices are
     * @param addresses finds the servers
     * @param own the front proxy's certificate; null: it shows none, and few servers will believe it
     */
    public RemoteApis(Store store, ServiceResolver addresses, @Nullable Credential own) {
        this(store, addresses, new RemoteClients(own));
    }

    /** The same with a certificate that may be renewed; see {@link RemoteClients#renewing}. */
    public static RemoteApis renewing(Store store, ServiceResolver addresses, Supplier<Optional<Credential>> own) {
        return new RemoteApis(store, addresses, RemoteClients.renewing(own));
    }

    private RemoteApis(Store store, ServiceResolver addresses, RemoteClients clients) {
        this.services = new Compiled<>(store, COLLECTION, RemoteApi::read);
        this.addresses = addresses;
        this.clients = clients;
    }

    /** All APIServices, those of this server included. */
    List<RemoteApi> all() {
        return services.now();
    }

    /** Whether another server serves what is at a path; what this one serves, it serves itself. */
    public boolean serves(String path, Registry.Snapshot registry) {
        RemoteApi api = find(path);
        return api != null && !registry.serves(new GroupVersion(api.group(), api.version()));
    }

    private @Nullable RemoteApi find(String path) {
        if (!path.startsWith(PREFIX)) {
            return null;
        }
        for (RemoteApi api : all()) {
            String own = api.path();
            if (!api.isLocal() && path.startsWith(own)
                    && (path.length() == own.length() || path.charAt(own.length()) == '/')) {
                return api;
            }
        }
        return null;
    }

    /**
     * Hands a request on.
     *
     * @param path the request's path, decoded
     * @param user who is asking
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if nobody answers
     */
    public void forward(String path, User user, Exchange exchange) throws IOException {
        RemoteApi api = find(path);
        if (api == null) {
            throw ApiStatus.noSuchResource();
        }
        try {
            Address address = addresses.find(api.namespace(), api.service(), api.port());
            RemoteClients.Client client = clients.get(api.trust());
            new HttpProxy(client.http(), client.security(), api.trust().name()).forward(
                    new Upstream("https", InetAddress.getByName(address.host()), address.port()), "", exchange,
                    headers -> identified(headers, user));
        } catch (RemoteFailedException e) {
            throw ApiStatus.serviceUnavailable("service unavailable: " + e.getMessage(), 0);
        }
    }

    /** Nobody but this server says who is asking. */
    private static Map<String, List<String>> identified(Map<String, List<String>> headers, User user) {
        Map<String, List<String>> all = new LinkedHashMap<>(headers);
        all.keySet().removeIf(name -> name.startsWith("x-remote-") || name.startsWith("impersonate-"));
        all.put("x-remote-user", List.of(user.name()));
        all.put("x-remote-group", user.groups());
        user.extra().forEach((key, values) -> all.put(
                "x-remote-extra-" + URLEncoder.encode(key.toLowerCase(Locale.ROOT), StandardCharsets.UTF_8), values));
        return all;
    }

    /**
     * The resources of an API, as its server tells them.
     *
     * @throws RemoteFailedException if it does not
     */
    JsonNode resources(RemoteApi api) throws RemoteFailedException {
        Address address = addresses.find(api.namespace(), api.service(), api.port());
        String url = "https://" + address.authority() + api.path();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).timeout(CHECK)
                .header("Accept", "application/json").header("X-Remote-User", "system:kube-aggregator")
                .header("X-Remote-Group", User.MASTERS).build();
        String failing = "failing or missing response from " + url + ": ";
        try {
            HttpResponse<byte[]> response = clients.get(api.trust()).http().send(request,
                    HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), 4L << 20));
            if (response.statusCode() != 200) {
                throw new RemoteFailedException(failing + "bad status from " + url + ": " + response.statusCode());
            }
            return Json.mapper().readTree(response.body());
        } catch (HttpTimeoutException e) {
            throw new RemoteFailedException(failing + "Get \"" + url + "\": context deadline exceeded");
        } catch (IOException e) {
            throw new RemoteFailedException(failing + "Get \"" + url + "\": "
                    + (e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RemoteFailedException(failing + "interrupted");
        }
    }

    /** Ends all connections. */
    @Override
    public void close() {
        clients.close();
    }
}
