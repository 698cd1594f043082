package dev.highlander.app.connect;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientImpl;
import java.io.IOException;
import java.net.ProxySelector;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's HTTP client, with a TLS server name and any kind of proxy.
 *
 * @param route the route through a proxy, if there is one
 */
record JdkTransport(Optional<ProxyTunnel.Route> route) implements HttpClient.Factory {
    @Override
    public HttpClient.Builder newBuilder() {
        return new JdkHttpClientFactory().newBuilder();
    }

    @Override
    public HttpClient.Builder newBuilder(Config config) {
        Config rest = new ConfigBuilder(config).withTlsServerName(null).withHttpsProxy(null).build();
        return new OneClient(config).newBuilder(rest);
    }

    private final class OneClient extends JdkHttpClientFactory {
        private final Config config;
        private @Nullable ProxyTunnel tunnel;

        OneClient(Config config) {
            this.config = config;
        }

        @Override
        protected void additionalConfig(java.net.http.HttpClient.Builder builder) {
            try {
                if (config.getTlsServerName() != null && !config.getTlsServerName().isEmpty()) {
                    builder.sslContext(ServerNameTls.context(SSLUtils.sslContext(config), config.getTlsServerName()));
                }
                if (route.isPresent()) {
                    ProxyTunnel opened = ProxyTunnel.open(route.get());
                    tunnel = opened;
                    builder.proxy(ProxySelector.of(opened.address()));
                }
            } catch (IOException | GeneralSecurityException e) {
                throw new KubernetesClientException("cannot prepare connections to " + config.getMasterUrl(), e);
            }
        }

        @Override
        protected void closeHttpClient(JdkHttpClientImpl client) {
            super.closeHttpClient(client);
            if (tunnel != null) {
                tunnel.close();
            }
        }
    }
}
