package dev.highlander.bench.bare;

import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Kubeconfig;
import dev.highlander.pki.Tls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.VirtualThreadPool;

/**
 * A minimal API server that stores and serves objects without validation, as the baseline of the API benchmark. It
 * always starts empty.
 */
public final class BareServer implements AutoCloseable {
    private static final char[] NO_PASSWORD = new char[0];

    private final Server server;
    private final ServerConnector connector;
    private final BareObjects objects;
    private final Path kubeconfig;

    private BareServer(Server server, ServerConnector connector, BareObjects objects, Path kubeconfig) {
        this.server = server;
        this.connector = connector;
        this.objects = objects;
        this.kubeconfig = kubeconfig;
    }

    /**
     * Runs the server until the process is terminated.
     *
     * @param arguments a directory and a port, or 0 for any free port
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length != 2) {
            throw new IllegalArgumentException("expected a directory and a port");
        }
        BareServer running = start(Path.of(arguments[0]), Integer.parseInt(arguments[1]), InstantSource.system());
        CountDownLatch forever = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("bare-stop").unstarted(() -> {
            running.close();
            forever.countDown();
        }));
        forever.await();
    }

    /**
     * Starts the server on loopback.
     *
     * @param directory holds the journal, the certificates and {@code kubeconfig}; created if necessary
     * @param port 0 for any free port
     * @param clock provides creation timestamps, and the time at which the certificates are issued
     * @throws IOException if the directory or the port cannot be used
     */
    public static BareServer start(Path directory, int port, InstantSource clock) throws IOException {
        Files.createDirectories(directory);
        BareObjects objects = new BareObjects(directory.resolve("journal"), clock);
        Server server = new Server(threads());
        try {
            ClusterPki pki = ClusterPki.open(directory.resolve("pki"), List.of(), clock);
            ServerConnector connector = connector(server, pki.tls());
            connector.setHost("127.0.0.1");
            connector.setPort(port);
            server.addConnector(connector);
            server.setHandler(new BareHandler(objects));
            server.start();
            Path kubeconfig = directory.resolve("kubeconfig");
            new Kubeconfig(URI.create("https://127.0.0.1:" + connector.getLocalPort()), pki.authority().certificate(),
                    pki.client("admin", "bench", List.of("system:masters"))).write(kubeconfig);
            return new BareServer(server, connector, objects, kubeconfig);
        } catch (Exception e) {
            // Jetty's start() declares Exception.
            objects.close();
            throw new IOException("the bare server cannot start on port " + port + ": " + e.getMessage(), e);
        }
    }

    /**
     * The same threading as Highlander's API server: platform threads for the selector and reads, and a virtual thread
     * per request.
     */
    private static QueuedThreadPool threads() {
        VirtualThreadPool exchanges = new VirtualThreadPool(0);
        exchanges.setName("bare-exchange");
        QueuedThreadPool threads = new QueuedThreadPool(16, 2);
        threads.setName("bare-server");
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        threads.setVirtualThreadsExecutor(exchanges);
        return threads;
    }

    private static ServerConnector connector(Server server, Tls tls) throws GeneralSecurityException, IOException {
        HttpConfiguration configuration = new HttpConfiguration();
        configuration.setSendServerVersion(false);
        configuration.setInputBufferSize(16 << 10);
        HttpConnectionFactory http = new HttpConnectionFactory(configuration);
        SslConnectionFactory secure = new SslConnectionFactory(tlsContext(tls), http.getProtocol());
        ServerConnector connector = new ServerConnector(server, 0, 1, secure, http);
        connector.setAcceptQueueSize(1024);
        // Watches can be idle while other phases run.
        connector.setIdleTimeout(600_000);
        return connector;
    }

    private static SslContextFactory.Server tlsContext(Tls tls) throws GeneralSecurityException, IOException {
        KeyStore identity = KeyStore.getInstance("PKCS12");
        identity.load(null, null);
        identity.setKeyEntry("server", tls.key(), NO_PASSWORD, tls.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(identity, NO_PASSWORD);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        for (X509Certificate authority : tls.clientAuthorities()) {
            trusted.setCertificateEntry("authority-" + trusted.size(), authority);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(context);
        factory.setNeedClientAuth(true);
        factory.setSniRequired(false);
        return factory;
    }

    /** The port that it listens on. */
    public int port() {
        return connector.getLocalPort();
    }

    /** The kubeconfig for clients. */
    public Path kubeconfig() {
        return kubeconfig;
    }

    /** Stops the server, and closes its watches and connections. */
    @Override
    public void close() {
        try {
            server.setStopTimeout(0);
            server.stop();
            objects.close();
        } catch (Exception e) {
            // Jetty's stop() declares Exception.
            throw new IllegalStateException("the bare server did not stop", e);
        }
    }
}
