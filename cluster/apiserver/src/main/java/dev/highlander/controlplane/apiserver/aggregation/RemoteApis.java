package dev.highlander.controlplane.apiserver.aggregation;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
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
import dev.highlander.pki.Credential;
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
 * Proxies requests to aggregated API servers. It passes the user in {@code X-Remote-*} headers, which those servers
 * trust because of the front-proxy client certificate. Thread-safe.
 */
public final class RemoteApis implements AutoCloseable {
    private static final String COLLECTION = "apiservices.apiregistration.k8s.io";
    private static final Duration CHECK = Duration.ofSeconds(5);
    private static final String PREFIX = "/apis/";

    private final Compiled<RemoteApi> services;
    private final ServiceResolver addresses;
    private final RemoteClients clients;

    /**
     * Creates the proxy without connecting.
     *
     * @param store holds the APIServices
     * @param addresses resolves Services to endpoints
     * @param own the front-proxy certificate, which can be rotated; see {@link RemoteClients#renewing}
     */
    public static RemoteApis renewing(Store store, ServiceResolver addresses, Supplier<Optional<Credential>> own) {
        return new RemoteApis(store, addresses, RemoteClients.renewing(own));
    }

    private RemoteApis(Store store, ServiceResolver addresses, RemoteClients clients) {
        this.services = new Compiled<>(store, COLLECTION, RemoteApi::read);
        this.addresses = addresses;
        this.clients = clients;
    }

    /** All APIServices, including local ones. */
    List<RemoteApi> all() {
        return services.now();
    }

    /** Whether the path belongs to an aggregated API. Locally served APIs take precedence. */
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
     * Proxies a request.
     *
     * @param path the request's decoded path
     * @param user the authenticated user
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if the server is unavailable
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

    /** Replaces any identity headers from the client with those of the authenticated user. */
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
     * Fetches an aggregated API's discovery document.
     *
     * @throws RemoteFailedException if the request fails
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

    @Override
    public void close() {
        clients.close();
    }
}
