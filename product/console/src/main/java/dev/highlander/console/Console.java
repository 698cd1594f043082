package dev.highlander.console;

import dev.highlander.console.internal.BufferedResponse;
import dev.highlander.console.internal.ControllerWorkloads;
import dev.highlander.console.internal.Route;
import dev.highlander.console.internal.ServerRoutes;
import dev.highlander.console.internal.WorkloadRoutes;
import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.metrics.StateMetrics;
import dev.highlander.console.model.LeaderControl;
import dev.highlander.console.model.StatusSource;
import dev.highlander.console.model.WorkloadControl;
import java.io.IOException;
import java.net.BindException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Map;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The console's HTTP server. */
public final class Console implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Console.class);
    /** The idle timeout of a connection. Event streams get a heartbeat every second. */
    private static final long IDLE_MILLIS = 20_000;
    private static final int MAX_HEADER_BYTES = 8192;

    private final Server server;
    private final ServerConnector connector;
    private final Broadcast broadcast;
    private final Broadcast shards;

    private Console(ConsoleSettings settings, StatusSource source, LeaderControl control, WorkloadControl workloads,
            HighlanderMetrics metrics, InstantSource clock) {
        QueuedThreadPool threads = new QueuedThreadPool(16, 2);
        threads.setName("console");
        threads.setDaemon(true);
        // After a malformed request Jetty 12.1 may release a buffer that is still in use: pooled, it would reach another client.
        server = new Server(threads, null, ByteBufferPool.NON_POOLING);
        server.setStopTimeout(0);
        connector = connector(settings, settings.port());
        server.addConnector(connector);
        settings.metricsPort().filter(port -> port == 0 || port != settings.port()).ifPresent(port -> {
            ServerConnector own = connector(settings, port);
            own.setName(ConsoleHandler.METRICS_CONNECTOR);
            server.addConnector(own);
        });
        // Jetty's own errors, such as for a malformed request, use the same JSON format as ours.
        server.setErrorHandler((_, response, callback) -> {
            BufferedResponse error = BufferedResponse.error(response.getStatus(),
                    HttpStatus.getMessage(response.getStatus()));
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, error.contentType());
            response.write(true, ByteBuffer.wrap(error.body()), callback);
            return true;
        });
        StateMetrics.register(metrics.registry(), source);
        Dashboard dashboard = new Dashboard(source, clock);
        broadcast = new Broadcast(dashboard::state, dashboard::pulse);
        shards = new Broadcast(dashboard::shards, dashboard::pulse);
        server.setHandler(
                new ConsoleHandler(new HostRule(settings.bindAddress()), settings.access(), new Router(source, clock),
                        (caller, author) -> new WorkloadRoutes(new ControllerWorkloads(source), workloads, clock,
                                caller, author),
                        new ServerRoutes(source),
                        control,
                        Map.of(Route.EVENT_STREAM, broadcast, Route.SHARD_STREAM, shards), metrics.registry(),
                        settings.metricsPath()));
    }

    /**
     * Starts the console.
     *
     * @param source provides the status
     * @param control executes commands for the leadership
     * @param workloads executes commands for workloads
     * @param metrics served at {@code /metrics}; the state's gauges are registered in it
     * @param clock the wall clock
     * @throws IOException if a port cannot be bound; the message names it
     * @throws IllegalArgumentException if it would listen beyond loopback without authentication
     */
    public static Console start(ConsoleSettings settings, StatusSource source, LeaderControl control,
            WorkloadControl workloads, HighlanderMetrics metrics, InstantSource clock)
            throws IOException {
        if (!settings.access().isGuarded() && !HostRule.isLoopback(settings.bindAddress())) {
            throw new IllegalArgumentException("a console on " + settings.bindAddress()
                    + " would expose the console without authentication; expected a loopback address, or tokens or certificates");
        }
        Console console = new Console(settings, source, control, workloads, metrics, clock);
        try {
            console.server.start();
        } catch (Exception e) {
            console.close();
            throw new IOException("the console cannot listen on " + refusal(settings, e), e);
        }
        log.info("console listens on {}://{}:{}/", settings.tls().isPresent() ? "https" : "http",
                settings.bindAddress(), console.port());
        return console;
    }

    /** The error message for a failed bind. */
    private static String refusal(ConsoleSettings settings, Exception failure) {
        int port = settings.port();
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof BindException)) {
            // Jetty's exception has the address, and its cause has the operating system's error.
            String message = String.valueOf(cause.getMessage());
            port = settings.metricsPort().filter(own -> message.endsWith(":" + own)).orElse(port);
            cause = cause.getCause();
        }
        return settings.bindAddress() + ":" + port + " (" + cause.getMessage() + ")";
    }

    /** The port it listens on. */
    public int port() {
        return connector.getLocalPort();
    }

    /** The port of the metrics, which may be the same. */
    public int metricsPort() {
        return ((ServerConnector) server.getConnectors()[server.getConnectors().length - 1]).getLocalPort();
    }

    /** Notifies the event streams that the status has changed. Never blocks; may be called often. */
    public void changed() {
        broadcast.changed();
        shards.changed();
    }

    /** The number of open event streams. */
    public int pages() {
        return broadcast.pages() + shards.pages();
    }

    /** Closes the event streams and stops listening. Idempotent. */
    @Override
    public void close() {
        broadcast.close();
        shards.close();
        try {
            server.stop();
        } catch (Exception e) {
            log.warn("console did not stop cleanly: {}", e.toString());
        }
    }

    private ServerConnector connector(ConsoleSettings settings, int port) {
        HttpConfiguration http = new HttpConfiguration();
        // Unpooled direct buffers would pile up outside the heap.
        http.setUseInputDirectByteBuffers(false);
        http.setUseOutputDirectByteBuffers(false);
        http.setSendServerVersion(false);
        // Otherwise Jetty takes a header from the connection's cache that differs only in case, and so changes a token.
        http.setHeaderCacheCaseSensitive(true);
        http.setSendDateHeader(false);
        http.setRequestHeaderSize(MAX_HEADER_BYTES);
        HttpConnectionFactory plain = new HttpConnectionFactory(http);
        ServerConnector made = settings.tls()
                .map(tls -> new ServerConnector(server, 1, 1, secure(tls, plain.getProtocol()), plain))
                .orElseGet(() -> new ServerConnector(server, 1, 1, plain));
        made.setHost(settings.bindAddress());
        made.setPort(port);
        made.setIdleTimeout(IDLE_MILLIS);
        return made;
    }

    private static SslConnectionFactory secure(ConsoleSettings.Tls tls, String next) {
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(tls.context());
        factory.setIncludeProtocols("TLSv1.3", "TLSv1.2");
        // A client certificate is optional, because a client may use a token instead.
        factory.setWantClientAuth(tls.certificates());
        factory.setSniRequired(false);
        SslConnectionFactory secure = new SslConnectionFactory(factory, next);
        // Disables the check that Host matches SNI, because the console is reached under many names.
        secure.setEnsureSecureRequestCustomizer(false);
        return secure;
    }
}
