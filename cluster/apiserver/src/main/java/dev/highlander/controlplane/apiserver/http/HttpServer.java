package dev.highlander.controlplane.apiserver.http;

import dev.highlander.pki.Tls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.VirtualThreadPool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a {@link Handler} over HTTP/1.1, HTTP/2 and WebSocket, on one port, with or without TLS.
 *
 * <p>Each request runs on its own virtual thread. Their total is not limited, because watches are long-lived.
 * {@link HttpLimits} bounds the resources of each connection.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    private final Handler handler;
    private final HttpLimits limits;
    private final Server server;
    private final Listener listener;
    private final ClientCertificates clients;
    private final WebSockets webSockets;
    private final Set<JettyExchange> inProgress = ConcurrentHashMap.newKeySet();
    private final AtomicLong detached = new AtomicLong();
    private final AtomicBoolean closing = new AtomicBoolean();
    private volatile int port;

    /**
     * Starts a server.
     *
     * @param address the listen address; port 0 picks a free one, see {@link #port}
     * @param tls the TLS configuration, or null for plain HTTP/1.1
     * @param limits the size limits and timeouts
     * @param handler handles the requests
     * @throws BindException if the address is in use or not local; the message names it
     * @throws IOException if the certificates are unusable or startup fails for another reason
     */
    public static HttpServer start(InetSocketAddress address, @Nullable Tls tls, HttpLimits limits, Handler handler)
            throws IOException {
        HttpServer started;
        try {
            started = new HttpServer(tls, limits, handler);
        } catch (GeneralSecurityException e) {
            throw new IOException("the server's certificate or its client CAs can't be used: " + e.getMessage(),
                    e);
        }
        started.open(address);
        return started;
    }

    private HttpServer(@Nullable Tls tls, HttpLimits limits, Handler handler) throws GeneralSecurityException {
        this.handler = handler;
        this.limits = limits;
        this.server = new Server(threads());
        this.clients = new ClientCertificates(tls == null ? List.of() : tls.clientAuthorities());
        this.listener = new Listener(server, limits, tls, clients);
        this.webSockets = new WebSockets(server, limits);
        server.addConnector(listener);
        server.addBean(new NetworkConnectionLimit(limits.connections(), listener));
        server.setErrorHandler(new PlainErrors());
        server.setHandler(new JettyHandler());
        server.setStopTimeout(0);
    }

    private static QueuedThreadPool threads() {
        VirtualThreadPool exchanges = new VirtualThreadPool(0);
        exchanges.setName("http-exchange");
        // Platform threads for the selector and for reading requests only.
        QueuedThreadPool threads = new QueuedThreadPool(16, 2);
        threads.setName("http-server");
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        threads.setVirtualThreadsExecutor(exchanges);
        return threads;
    }

    private void open(InetSocketAddress address) throws IOException {
        String host = host(address);
        listener.setHost(host);
        listener.setPort(address.getPort());
        try {
            // Bind before starting any threads, so that a port conflict leaks nothing.
            listener.open();
            server.start();
        } catch (Exception e) {
            stop();
            throw notStarted(host + ":" + address.getPort(), e);
        }
        port = listener.getLocalPort();
        new HeaderTimeout(listener, limits.headTime()).schedule();
        LOG.info("event=http-listening address={} port={}", host, port);
    }

    private static String host(InetSocketAddress address) {
        return address.getAddress() == null ? address.getHostString() : address.getAddress().getHostAddress();
    }

    private static IOException notStarted(String where, Exception cause) {
        for (Throwable c = cause; c != null; c = c.getCause()) {
            if (c instanceof BindException) {
                BindException taken = new BindException("cannot listen on " + where + ": " + c.getMessage());
                taken.initCause(cause);
                return taken;
            }
        }
        return new IOException("cannot listen on " + where + ": " + cause.getMessage(), cause);
    }

    /**
     * Rotates the server certificate for new connections. Existing connections and the client CAs are unaffected.
     *
     * @throws IOException if the certificate is unusable; the old one stays in use
     */
    public void renew(Tls tls) throws IOException {
        try {
            listener.renew(tls);
        } catch (GeneralSecurityException e) {
            throw new IOException("the server's new certificate can't be used: " + e.getMessage(), e);
        }
        LOG.info("event=certificate-renewed port={} until={}", port, tls.chain().getFirst().getNotAfter().toInstant());
    }

    /** The port that the server listens on, or listened on before it was closed. */
    public int port() {
        return port;
    }

    /** The connector, for tests that inspect its connections. */
    Listener listener() {
        return listener;
    }

    /** How many exchanges are in progress. */
    public int inProgress() {
        return inProgress.size();
    }

    /**
     * Shuts down gracefully: stops accepting, signals the requests in progress, and waits for them up to the close
     * timeout. Idempotent.
     */
    @Override
    public void close() {
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        listener.close();
        inProgress.forEach(JettyExchange::serverCloses);
        long end = System.nanoTime() + limits.closeTime().toNanos();
        // Polling is good enough: shutdown happens once and usually takes milliseconds.
        while (!inProgress.isEmpty() && System.nanoTime() < end && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
        }
        if (!inProgress.isEmpty()) {
            LOG.warn("event=http-closed-over-exchanges count={}", inProgress.size());
        }
        stop();
    }

    private void stop() {
        try {
            listener.close();
            server.stop();
        } catch (Exception e) {
            LOG.warn("event=http-close-failed", e);
        }
    }

    private void exchange(JettyExchange exchange, ConnectionState state) {
        state.enter();
        inProgress.add(exchange);
        try {
            answer(exchange);
            exchange.finish();
        } catch (IOException e) {
            LOG.debug("event=exchange-broken-off method={} path={}", exchange.method(), exchange.rawPath(), e);
            exchange.abandon(e);
        } catch (RuntimeException | Error e) {
            // The query is left out: it may hold a token.
            LOG.error("event=exchange-failed method={} path={}", exchange.method(), exchange.rawPath(), e);
            exchange.fail(e);
        } finally {
            inProgress.remove(exchange);
        }
    }

    private void answer(JettyExchange exchange) throws IOException {
        if (closing.get()) {
            exchange.respond(503, Map.of("Connection", "close", "Retry-After", "1"), PlainErrors.text(503));
        } else {
            handler.handle(exchange);
        }
    }

    /** The Jetty handler, which wraps each request in an {@link Exchange}. */
    private final class JettyHandler extends org.eclipse.jetty.server.Handler.Abstract {
        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            ConnectionMetaData connection = request.getConnectionMetaData();
            ConnectionState state = state(connection);
            JettyExchange exchange = new JettyExchange(request, response, callback, state, limits, webSockets);
            // Use a new thread in two cases: Jetty performs an upgrade only after this method returns, and it runs a
            // connection's first request on one of the few platform threads.
            if (exchange.wantsUpgrade() || !Thread.currentThread().isVirtual()) {
                Thread.ofVirtual().name("http-detached-", detached.incrementAndGet())
                        .start(() -> exchange(exchange, state));
            } else {
                exchange(exchange, state);
            }
            return true;
        }

        private ConnectionState state(ConnectionMetaData connection) {
            if (connection.getAttribute(ConnectionState.KEY) instanceof ConnectionState known
                    && !known.hasExpiredCertificate()) {
                return known;
            }
            EndPoint.SslSessionData secure = connection.getConnection().getEndPoint().getSslSessionData();
            ClientCertificates.Verification verification = secure == null
                    ? ClientCertificates.Verification.NONE
                    : clients.verification(secure.peerCertificates());
            ConnectionState state = new ConnectionState(
                    new Exchange.Peer(address(connection), verification.certificate(), null), verification.problem());
            connection.setAttribute(ConnectionState.KEY, state);
            return state;
        }

        private static String address(ConnectionMetaData connection) {
            return connection.getRemoteSocketAddress() instanceof InetSocketAddress address
                    ? address.getAddress().getHostAddress() + ":" + address.getPort()
                    : String.valueOf(connection.getRemoteSocketAddress());
        }
    }
}
