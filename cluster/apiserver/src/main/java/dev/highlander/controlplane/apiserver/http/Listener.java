package dev.highlander.controlplane.apiserver.http;

import dev.highlander.pki.OwnKey;
import dev.highlander.pki.Tls;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import jdk.net.ExtendedSocketOptions;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http2.HTTP2Cipher;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.io.WindowRateControl;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.Jetty;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/** The Jetty connector, with its TLS, ALPN, HTTP/2 and TCP keep-alive settings. */
final class Listener extends ServerConnector {
    /**
     * The per-connection rate limit for HTTP/2 resets, pings and settings. It is high because a client's informers may
     * cancel hundreds of watches at once.
     */
    private static final int CONTROL_FRAMES_PER_SECOND = 4_000;
    /** The TCP keep-alive idle time in seconds. With the next two values, a dead peer is detected in about a minute. */
    private static final int KEEP_ALIVE_IDLE = 30;
    private static final int KEEP_ALIVE_INTERVAL = 10;
    private static final int KEEP_ALIVE_COUNT = 3;
    /** Under Spring Boot 3.5 the testkit runs on Jetty 12.0, whose defaults are enough for tests. */
    private static final boolean SINCE_JETTY_12_1 = !Jetty.VERSION.startsWith("12.0.");

    private final ClientCertificates clients;

    Listener(Server server, HttpLimits limits, @Nullable Tls tls, ClientCertificates clients)
            throws GeneralSecurityException {
        // No acceptor thread and one selector: handlers run on virtual threads, the selector only wakes them.
        super(server, 0, 1, protocols(limits, tls, clients));
        this.clients = clients;
        setIdleTimeout(limits.idleTime().toMillis());
        setAcceptQueueSize(1024);
        setShutdownIdleTimeout(1000);
    }

    private static ConnectionFactory[] protocols(HttpLimits limits, @Nullable Tls tls, ClientCertificates clients)
            throws GeneralSecurityException {
        HttpConfiguration configuration = configuration(limits);
        HttpConnectionFactory http1 = SINCE_JETTY_12_1
                ? SerialHttpConnections.create(configuration)
                : new HttpConnectionFactory(configuration);
        if (tls == null) {
            return new ConnectionFactory[]{http1};
        }
        HTTP2ServerConnectionFactory http2 = new HTTP2ServerConnectionFactory(configuration);
        http2.setMaxConcurrentStreams(limits.streamsPerConnection());
        http2.setMaxHeaderBlockFragment(limits.headBytes());
        if (SINCE_JETTY_12_1) {
            SinceJetty121.limitRate(http2);
        }
        // As in Kubernetes, WebSockets use HTTP/1.1 only.
        http2.setConnectProtocolEnabled(false);
        // Let Jetty derive the ALPN names: the HTTP/1.1 factory's protocol name is not the one that clients offer.
        ALPNServerConnectionFactory negotiation = new ALPNServerConnectionFactory();
        negotiation.setDefaultProtocol(http1.getProtocol());
        SslConnectionFactory secure = new SslConnectionFactory(sslContextFactory(context(tls, clients), clients),
                negotiation.getProtocol());
        // The customizer would reject a Host header that differs from the SNI name, and clients use many names.
        secure.setEnsureSecureRequestCustomizer(false);
        return new ConnectionFactory[]{secure, negotiation, http2, http1};
    }

    private static HttpConfiguration configuration(HttpLimits limits) {
        HttpConfiguration configuration = new HttpConfiguration();
        configuration.setSendServerVersion(false);
        configuration.setSendXPoweredBy(false);
        // Otherwise Jetty takes a header from the connection's cache that differs only in case, and so changes a token.
        configuration.setHeaderCacheCaseSensitive(true);
        configuration.setRequestHeaderSize(limits.headBytes());
        // Pass paths through unchanged: the API server validates them itself and never maps them to files.
        configuration.setUriCompliance(UriCompliance.UNSAFE);
        if (SINCE_JETTY_12_1) {
            SinceJetty121.tune(configuration);
        }
        return configuration;
    }

    /** A class of its own, so that it is not linked against Jetty 12.0. */
    private static final class SinceJetty121 {
        static void limitRate(HTTP2ServerConnectionFactory http2) {
            http2.setRateControlFactory(new WindowRateControl.Factory(CONTROL_FRAMES_PER_SECOND));
        }

        static void tune(HttpConfiguration configuration) {
            configuration.setHttpCompliance(HttpCompliance.RFC9110);
            configuration.setInputBufferSize(16 << 10);
        }
    }

    /** Uses a new certificate for future handshakes. */
    void renew(Tls tls) throws GeneralSecurityException {
        SslConnectionFactory secure = getConnectionFactory(SslConnectionFactory.class);
        if (secure == null) {
            throw new GeneralSecurityException("this server does not use TLS");
        }
        SSLContext context = context(tls, clients);
        try {
            secure.getSslContextFactory().reload(factory -> factory.setSslContext(context));
        } catch (Exception e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }

    private static SSLContext context(Tls tls, ClientCertificates clients) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[]{new OwnKey(tls.key(), tls.chain())}, new TrustManager[]{clients.lenient()}, null);
        return context;
    }

    private static SslContextFactory.Server sslContextFactory(SSLContext context, ClientCertificates clients) {
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(context);
        factory.setIncludeProtocols("TLSv1.3", "TLSv1.2");
        factory.setCipherComparator(HTTP2Cipher.COMPARATOR);
        factory.setUseCipherSuitesOrder(true);
        factory.setWantClientAuth(clients.wanted());
        factory.setSniRequired(false);
        return factory;
    }

    @Override
    protected void configure(Socket socket) {
        super.configure(socket);
        try {
            socket.setKeepAlive(true);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_IDLE);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEP_ALIVE_INTERVAL);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEP_ALIVE_COUNT);
        } catch (SocketException e) {
            LOG.debug("event=keep-alive-not-set", e);
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("event=keep-alive-defaults", e);
        }
    }
}
