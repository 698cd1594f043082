package dev.highlander.app.connect;

import dev.highlander.app.cli.UserError;
import dev.highlander.ownership.ElectorConfig;
import dev.highlander.reconcile.connection.ReconnectingClientFactory;
import dev.highlander.reconcile.informer.DeferredReaders;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.StandardHttpClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** Builds Kubernetes clients that replace dead connections and honour a kubeconfig's {@code tls-server-name} and {@code proxy-url}. */
public final class KubernetesClients {
    private KubernetesClients() {}

    /** A client for a process whose leases have the default duration; the caller closes it. */
    public static KubernetesClient open(Config config) {
        return open(config, ElectorConfig.DEFAULT_TTL);
    }

    /**
     * A client; the caller closes it.
     *
     * @param lease within which a dead connection is noticed
     */
    public static KubernetesClient open(Config config, Duration lease) {
        Optional<URI> proxy = proxy(config);
        Optional<ProxyTunnel.Route> route = Optional.empty();
        Map<String, String> headers = new HashMap<>(Objects.requireNonNullElse(config.getCustomHeaders(), Map.of()));
        URI server = URI.create(config.getMasterUrl());
        if (proxy.isPresent() && server.getScheme().equals("https")) {
            route = Optional.of(new ProxyTunnel.Route(proxy.get(), server, "Tunnel " + UUID.randomUUID()));
            headers.put("Proxy-Authorization", route.get().authorization());
        } else if (proxy.isPresent() && !proxy.get().getScheme().equals("http")) {
            throw new UserError("the proxy is of kind " + proxy.get().getScheme() + ", but the API server " + server
                    + " has no TLS; expected an https:// server or an http:// proxy");
        } else {
            proxy.map(URI::getUserInfo)
                    .ifPresent(user -> headers.put("Proxy-Authorization", HttpClientUtils.basicCredentials(user)));
        }
        return new KubernetesClientBuilder().withKubernetesSerialization(DeferredReaders.serialization())
                .withConfig(new ConfigBuilder(config).withCustomHeaders(headers).build())
                .withHttpClientFactory(new ReconnectingClientFactory(new JdkTransport(route), lease)).build();
    }

    private static Optional<URI> proxy(Config config) {
        String proxy = config.getMasterUrl().startsWith("https:") ? config.getHttpsProxy() : config.getHttpProxy();
        if (proxy == null || proxy.isEmpty()) {
            return Optional.empty();
        }
        // fabric8 applies NO_PROXY while it prepares a client.
        boolean bypassed = ((StandardHttpClientBuilder<?, ?, ?>) new JdkHttpClientFactory().newBuilder(config))
                .getProxyAddress() == null;
        return bypassed ? Optional.empty() : Optional.of(URI.create(proxy.contains("://") ? proxy : "http://" + proxy));
    }
}
