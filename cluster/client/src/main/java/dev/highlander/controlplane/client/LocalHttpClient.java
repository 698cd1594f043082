package dev.highlander.controlplane.client;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.StandardWebSocketBuilder;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A fabric8 HTTP client that sends its requests through a {@link LocalTransport}. */
final class LocalHttpClient
        extends
            StandardHttpClient<LocalHttpClient, LocalHttpClientFactory, LocalHttpClientBuilder> {
    /** The API server's timeout for writes. */
    private static final Duration SERVER_TIMEOUT = Duration.ofMinutes(1);

    private final LocalTransport transport;

    LocalHttpClient(LocalHttpClientBuilder builder, LocalTransport transport, AtomicBoolean closed) {
        super(builder, closed);
        this.transport = transport;
    }

    LocalTransport transport() {
        return transport;
    }

    /**
     * Drops a write's client-side timeout if the server's is shorter. Setting and cancelling a timer costs fabric8 a
     * thread wake-up and two stack traces.
     */
    @Override
    public CompletableFuture<HttpResponse<AsyncBody>> consumeBytes(HttpRequest request,
            AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        StandardHttpRequest asked = (StandardHttpRequest) request;
        boolean needless = !asked.method().equals("GET") && asked.getTimeout() != null
                && asked.getTimeout().compareTo(SERVER_TIMEOUT) > 0;
        return super.consumeBytes(needless ? asked.newBuilder().timeout(0, TimeUnit.SECONDS).build() : asked, consumer);
    }

    @Override
    public CompletableFuture<HttpResponse<AsyncBody>> consumeBytesDirect(StandardHttpRequest request,
            AsyncBody.Consumer<List<ByteBuffer>> consumer) {
        HttpReply reply = new HttpReply(request, consumer);
        transport.begin(request, null, reply);
        return reply.response();
    }

    @Override
    public CompletableFuture<WebSocketResponse> buildWebSocketDirect(StandardWebSocketBuilder builder,
            WebSocket.Listener listener) {
        StandardHttpRequest request = builder.asHttpRequest();
        WebSocketReply reply = new WebSocketReply(request, listener);
        transport.begin(request, builder, reply);
        return reply.response();
    }

    @Override
    protected void doClose() {
        transport.close();
    }
}
