package dev.highlander.app.connect.registry;

import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.apache.v2.ApacheHttpTransport;
import com.google.cloud.tools.jib.api.LogEvent;
import com.google.cloud.tools.jib.http.FailoverHttpClient;
import dev.highlander.tls.Loopback;
import dev.highlander.tls.PemCertificates;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.http.HttpException;
import org.apache.http.HttpHost;
import org.apache.http.HttpRequest;
import org.apache.http.auth.AuthScope;
import org.apache.http.auth.UsernamePasswordCredentials;
import org.apache.http.client.CredentialsProvider;
import org.apache.http.conn.ssl.SSLConnectionSocketFactory;
import org.apache.http.impl.client.SystemDefaultCredentialsProvider;
import org.apache.http.impl.conn.SystemDefaultRoutePlanner;
import org.apache.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/** Builds Jib's HTTP client for one registry. Certificates are always verified. */
final class RegistryHttp {
    private RegistryHttp() {}

    static FailoverHttpClient client(String host, RegistrySettings settings, Consumer<LogEvent> log)
            throws IOException {
        SSLConnectionSocketFactory sockets = new SSLConnectionSocketFactory(tls(host, settings));
        ProxyRoutes routes = new ProxyRoutes(settings.proxies());
        Supplier<HttpTransport> transport = () -> new ApacheHttpTransport(
                ApacheHttpTransport.newDefaultHttpClientBuilder().setSSLSocketFactory(sockets)
                        .setRoutePlanner(routes).setDefaultCredentialsProvider(routes.credentials).build());
        boolean plainHttp = settings.plainHttp().contains(host) || Loopback.isAuthority(host);
        // Jib's public constructor takes no trust store, retries for minutes, and allows HTTP only together with unverified TLS.
        try {
            Constructor<FailoverHttpClient> constructor = FailoverHttpClient.class.getDeclaredConstructor(boolean.class,
                    boolean.class, Consumer.class, Supplier.class, Supplier.class, boolean.class);
            constructor.setAccessible(true);
            return constructor.newInstance(plainHttp, plainHttp, log, transport, transport, false);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Jib has another HTTP client", e);
        }
    }

    /** Names a registry in an error, with the proxy that it is reached through. */
    static String describeRoute(String host, RegistrySettings settings) throws IOException {
        HttpHost target = HttpHost.create("https://" + host);
        return host + settings.proxies().select("https", target.getHostName(), port(target))
                .map(proxy -> " (through the proxy " + proxy.getHost() + ":" + proxy.getPort() + ")").orElse("");
    }

    private static int port(HttpHost host) {
        return host.getPort() < 0 ? Proxies.defaultPort(host.getSchemeName()) : host.getPort();
    }

    /** Chooses for each request, because the token server and the target of a redirect are other hosts than the registry. */
    private static final class ProxyRoutes extends SystemDefaultRoutePlanner {
        private final Proxies proxies;
        private final CredentialsProvider credentials = new SystemDefaultCredentialsProvider();

        ProxyRoutes(Proxies proxies) {
            super(ProxySelector.getDefault());
            this.proxies = proxies;
        }

        @Override
        protected @Nullable HttpHost determineProxy(HttpHost target, HttpRequest request, HttpContext context)
                throws HttpException {
            if (!proxies.covers(target.getSchemeName())) {
                return super.determineProxy(target, request, context);
            }
            try {
                return proxies.select(target.getSchemeName(), target.getHostName(), port(target)).map(this::use)
                        .orElse(null);
            } catch (IOException e) {
                throw new HttpException(e.getMessage(), e);
            }
        }

        private HttpHost use(URI proxy) {
            HttpHost host = new HttpHost(proxy.getHost(), proxy.getPort(), proxy.getScheme());
            if (proxy.getUserInfo() != null) {
                String[] login = proxy.getUserInfo().split(":", 2);
                credentials.setCredentials(new AuthScope(host),
                        new UsernamePasswordCredentials(login[0], login.length == 2 ? login[1] : ""));
            }
            return host;
        }
    }

    private static SSLContext tls(String host, RegistrySettings settings) throws IOException {
        List<X509Certificate> authorities = new ArrayList<>();
        for (Path file : caFiles(host, settings)) {
            authorities.addAll(PemCertificates.read(file));
        }
        try {
            if (authorities.isEmpty()) {
                return SSLContext.getDefault();
            }
            TrustManagerFactory system = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            system.init((KeyStore) null);
            authorities.addAll(List.of(((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[]{PemCertificates.trusting(authorities)}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("the registry's CA certificates cannot be used: " + e.getMessage(), e);
        }
    }

    private static List<Path> caFiles(String host, RegistrySettings settings) throws IOException {
        Optional<Path> folder = settings.certificateFolder().map(root -> root.resolve(host)).filter(Files::isReadable);
        try (Stream<Path> files = folder.isPresent() ? Files.list(folder.get()) : Stream.empty()) {
            return Stream.concat(settings.caFiles().stream(), files.filter(file -> file.toString().endsWith(".crt")))
                    .toList();
        }
    }
}
