package dev.highlander.app.labels;

import dev.highlander.controlplane.apiserver.http.OwnKey;
import dev.highlander.controlplane.apiserver.http.pki.Credential;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An HTTPS server that passes the JSON body of each request to one function. A slow client holds no thread. */
final class WebhookServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookServer.class);
    private static final int MAX_BODY_BYTES = 8 << 20;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final Server server;
    private final ServerConnector connector;

    /** Turns the body of a request into that of its response. */
    @FunctionalInterface
    interface Webhook {
        byte[] respond(byte[] request) throws IOException;
    }

    private WebhookServer(Server server, ServerConnector connector) {
        this.server = server;
        this.connector = connector;
    }

    /**
     * Starts to listen.
     *
     * @throws IOException if the address cannot be bound
     */
    static WebhookServer start(InetSocketAddress address, Credential own, Webhook webhook) throws IOException {
        QueuedThreadPool threads = new QueuedThreadPool(16, 2);
        threads.setName("webhook");
        // After a malformed request Jetty 12.1 may release a buffer that is still in use: pooled, it would reach another client.
        Server server = new Server(threads, null, ByteBufferPool.NON_POOLING);
        HttpConfiguration http = new HttpConfiguration();
        // Unpooled direct buffers would pile up outside the heap.
        http.setUseInputDirectByteBuffers(false);
        http.setUseOutputDirectByteBuffers(false);
        http.setSendServerVersion(false);
        http.addCustomizer(new SecureRequestCustomizer(false));
        SslContextFactory.Server tls = new SslContextFactory.Server();
        ServerConnector connector = new ServerConnector(server, 1, 1, new SslConnectionFactory(tls, "http/1.1"),
                new HttpConnectionFactory(http));
        connector.setHost(address.getAddress().isAnyLocalAddress() ? null : address.getAddress().getHostAddress());
        connector.setPort(address.getPort());
        connector.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        server.addConnector(connector);
        server.setHandler(new Reviews(webhook));
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[]{new OwnKey(own.key(), List.of(own.certificate()))}, null, null);
            tls.setSslContext(context);
            server.start();
        } catch (Exception e) {
            LifeCycle.stop(server);
            throw new IOException("the webhook cannot listen on " + address + ": " + e.getMessage(), e);
        }
        return new WebhookServer(server, connector);
    }

    int port() {
        return connector.getLocalPort();
    }

    @Override
    public void close() {
        LifeCycle.stop(server);
    }

    private static final class Reviews extends Handler.Abstract {
        private final Webhook webhook;

        Reviews(Webhook webhook) {
            this.webhook = webhook;
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            Content.Source.asByteArrayAsync(request, MAX_BODY_BYTES, Promise.Invocable.from(InvocationType.BLOCKING,
                    body -> respond(body, response, callback), failure -> reject(failure, response, callback)));
            return true;
        }

        private void respond(byte[] body, Response response, Callback callback) {
            try {
                ByteBuffer review = ByteBuffer.wrap(webhook.respond(body));
                response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
                response.write(true, review, callback);
            } catch (IOException | RuntimeException e) {
                reject(e, response, callback);
            }
        }

        /** The message of the failure may quote the object under review, which may be a Secret. */
        private static void reject(Throwable failure, Response response, Callback callback) {
            LOG.warn("event=webhook-request-rejected reason={}", failure.getClass().getName());
            response.setStatus(HttpStatus.BAD_REQUEST_400);
            Content.Sink.write(response, true, "expected an AdmissionReview in JSON, of at most 8 MiB\n", callback);
        }
    }
}
