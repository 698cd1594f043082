package dev.highlander.app.controller.admission;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Connection;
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
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** An HTTPS server that passes the JSON body of each request to one function. A slow client holds no platform thread, and all share a {@link ConnectionBudget}. */
public final class WebhookServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookServer.class);
    private static final int MAX_BODY_BYTES = 8 << 20;
    private static final int MAX_TOTAL_BYTES = 24 << 20;
    /** About what the buffers of TLS and HTTP take. */
    private static final int CONNECTION_BYTES = 64 << 10;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private final Server server;
    private final ServerConnector connector;
    private final SslContextFactory.Server tls;
    private volatile KeyManager presented;

    /** Turns the body of a request into that of its response. */
    @FunctionalInterface
    public interface Webhook {
        byte[] respond(byte[] request) throws IOException;
    }

    /** The same for one that limits each caller, which it knows by its IP address. */
    @FunctionalInterface
    interface PerCaller {
        byte[] respond(byte[] request, String caller) throws IOException;
    }

    private WebhookServer(Server server, ServerConnector connector, SslContextFactory.Server tls,
            KeyManager presented) {
        this.presented = presented;
        this.tls = tls;
        this.server = server;
        this.connector = connector;
    }

    /**
     * Starts to listen.
     *
     * @param keepAlive false has the API server connect again for each review; it would otherwise keep a connection to a replica on a lost node
     * @throws IOException if the address cannot be bound
     */
    public static WebhookServer start(InetSocketAddress address, KeyManager own, boolean keepAlive, Webhook webhook)
            throws IOException {
        return startPerCaller(address, own, keepAlive, (request, _) -> webhook.respond(request));
    }

    static WebhookServer startPerCaller(InetSocketAddress address, KeyManager own, boolean keepAlive, PerCaller webhook)
            throws IOException {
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
        Reviews reviews = new Reviews(webhook, keepAlive);
        HttpConnectionFactory connections = new HttpConnectionFactory(http);
        connections.addEventListener(reviews);
        ServerConnector connector = new ServerConnector(server, 1, 1, new SslConnectionFactory(tls, "http/1.1"),
                connections);
        connector.setAcceptQueueSize(1024);
        connector.setHost(address.getAddress().isAnyLocalAddress() ? null : address.getAddress().getHostAddress());
        connector.setPort(address.getPort());
        connector.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        server.addConnector(connector);
        server.setHandler(reviews);
        try {
            tls.setSslContext(context(own));
            server.start();
        } catch (Exception e) {
            LifeCycle.stop(server);
            throw new IOException("the webhook cannot listen on " + address + ": " + e.getMessage(), e);
        }
        return new WebhookServer(server, connector, tls, own);
    }

    /** Presents this certificate to new connections. */
    void use(KeyManager own) throws IOException {
        if (own.equals(presented)) {
            return;
        }
        try {
            SSLContext context = context(own);
            tls.reload(factory -> factory.setSslContext(context));
            presented = own;
        } catch (Exception e) {
            throw new IOException("the webhook cannot use its new certificate: " + e.getMessage(), e);
        }
    }

    public int port() {
        return connector.getLocalPort();
    }

    @Override
    public void close() {
        LifeCycle.stop(server);
    }

    private static SSLContext context(KeyManager own) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[]{own}, null, null);
        return context;
    }

    private static final class Reviews extends Handler.Abstract implements Connection.Listener {
        private final ConnectionBudget<Connection> budget = new ConnectionBudget<>(MAX_TOTAL_BYTES, Reviews::evict);
        private final Map<Connection, Thread> threads = new ConcurrentHashMap<>();
        private final PerCaller webhook;
        private final boolean keepAlive;

        Reviews(PerCaller webhook, boolean keepAlive) {
            this.keepAlive = keepAlive;
            this.webhook = webhook;
        }

        @Override
        public void onOpened(Connection connection) {
            budget.open(connection, callerOf(connection), CONNECTION_BYTES);
        }

        /** A review that still waits for its turn must let go of its body. */
        @Override
        public void onClosed(Connection connection) {
            budget.closed(connection);
            Optional.ofNullable(threads.remove(connection)).ifPresent(Thread::interrupt);
        }

        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            if (!keepAlive) {
                response.getHeaders().put(HttpHeader.CONNECTION, "close");
            }
            // A review that waits for a registry must not hold one of the few threads that all others need.
            Thread.ofVirtual().name("review").start(() -> respond(request, response, callback));
            return true;
        }

        private void respond(Request request, Response response, Callback callback) {
            Connection connection = request.getConnectionMetaData().getConnection();
            threads.put(connection, Thread.currentThread());
            try {
                byte[] review = webhook.respond(read(request, connection), callerOf(connection));
                budget.charge(connection, (long) CONNECTION_BYTES + review.length);
                response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
                response.write(true, ByteBuffer.wrap(review), callback);
            } catch (IOException | RuntimeException e) {
                reject(e, response, callback);
            } finally {
                threads.remove(connection, Thread.currentThread());
            }
        }

        private byte[] read(Request request, Connection connection) throws IOException {
            if (request.getLength() > MAX_BODY_BYTES) {
                throw new IOException("the body is too large");
            }
            budget.charge(connection,
                    CONNECTION_BYTES + (request.getLength() < 0 ? MAX_BODY_BYTES : request.getLength()));
            try (InputStream in = Content.Source.asInputStream(request)) {
                byte[] body = in.readNBytes(MAX_BODY_BYTES + 1);
                if (body.length > MAX_BODY_BYTES || !connection.getEndPoint().isOpen()) {
                    throw new IOException("the body is too large, or its connection was closed");
                }
                return body;
            }
        }

        private static void evict(Connection connection) {
            LOG.debug("event=webhook-connection-evicted caller={}", callerOf(connection));
            connection.getEndPoint().close();
        }

        private static String callerOf(Connection connection) {
            return connection.getEndPoint().getRemoteSocketAddress() instanceof InetSocketAddress remote
                    ? remote.getAddress().getHostAddress()
                    : "";
        }

        /** The message of the failure may quote the object under review, which may be a Secret. */
        private static void reject(Throwable failure, Response response, Callback callback) {
            LOG.atLevel(failure instanceof IOException ? Level.DEBUG : Level.WARN)
                    .log("event=webhook-request-rejected reason={}", failure.getClass().getName());
            response.setStatus(HttpStatus.BAD_REQUEST_400);
            Content.Sink.write(response, true,
                    "expected an AdmissionReview in JSON, within the limits on size and JSON tokens\n", callback);
        }
    }
}
