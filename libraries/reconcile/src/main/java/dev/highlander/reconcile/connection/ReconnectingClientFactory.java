package dev.highlander.reconcile.connection;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.http.StandardHttpClientBuilder;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.StandardWebSocketBuilder;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketResponse;
import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Creates HTTP clients that detect a dead connection to the API server and replace it. HTTP/2 carries every request and
 * watch over one connection, and TCP takes a quarter of an hour to notice that its packets are being dropped.
 *
 * <pre>{@code
 * new KubernetesClientBuilder().withConfig(config)
 *         .withHttpClientFactory(new ReconnectingClientFactory(HttpClientUtils.getHttpClientFactory(), lease)).build();
 * }</pre>
 *
 * <p>A client asks for {@code /version} every third of a lease. If no response of any kind comes within the other two
 * thirds, all its connections are replaced, and its requests and watches fail so that their owners repeat them.
 */
public final class ReconnectingClientFactory implements HttpClient.Factory {
    private final HttpClient.Factory transport;
    private final Duration lease;

    /**
     * Wraps a transport.
     *
     * @param transport any fabric8 HTTP client factory
     * @param lease the time within which a dead connection must be detected; raised to three seconds if shorter
     */
    public ReconnectingClientFactory(HttpClient.Factory transport, Duration lease) {
        this.transport = transport;
        this.lease = lease;
    }

    /** Returns a plain builder, for requests that do not go to the API server, such as those to an OIDC provider. */
    @Override
    public HttpClient.Builder newBuilder() {
        return transport.newBuilder();
    }

    @Override
    public HttpClient.Builder newBuilder(Config config) {
        Builder builder = new Builder(this, config);
        // The outer client has the interceptors and retries; proxy and TLS are the transport's.
        builder.tag(config.getRequestConfig());
        HttpClientUtils.createApplicableInterceptors(config, this).forEach(builder::addOrReplaceInterceptor);
        return builder;
    }

    private static final class Builder extends StandardHttpClientBuilder<Client, ReconnectingClientFactory, Builder> {
        private final Config config;

        Builder(ReconnectingClientFactory factory, Config config) {
            super(factory);
            this.config = config;
        }

        @Override
        public HttpClient build() {
            // A derived client shares the connections of the one that it is derived from.
            return client != null
                    ? new Client(this, client.getClosed(), client.connections)
                    : new Client(this, new AtomicBoolean(),
                            Connections.open(clientFactory.transport, config, clientFactory.lease));
        }

        @Override
        protected Builder newInstance(ReconnectingClientFactory factory) {
            return new Builder(factory, config);
        }
    }

    private static final class Client
            extends
                StandardHttpClient<Client, ReconnectingClientFactory, ReconnectingClientFactory.Builder> {
        private final Connections connections;

        Client(ReconnectingClientFactory.Builder builder, AtomicBoolean closed, Connections connections) {
            super(builder, closed);
            this.connections = connections;
        }

        @Override
        public CompletableFuture<HttpResponse<AsyncBody>> consumeBytes(HttpRequest request,
                AsyncBody.Consumer<List<ByteBuffer>> consumer) {
            try {
                return super.consumeBytes(request, consumer);
            } catch (KubeconfigException e) {
                // Callers expect a missing credential where they expect every other failure.
                return CompletableFuture.failedFuture(e);
            }
        }

        @Override
        public CompletableFuture<HttpResponse<AsyncBody>> consumeBytesDirect(StandardHttpRequest request,
                AsyncBody.Consumer<List<ByteBuffer>> consumer) {
            return connections.send(request, consumer);
        }

        @Override
        public CompletableFuture<WebSocketResponse> buildWebSocketDirect(StandardWebSocketBuilder request,
                WebSocket.Listener listener) {
            return connections.current().openWebSocket(request, listener);
        }

        @Override
        protected void doClose() {
            connections.close();
        }
    }
}
