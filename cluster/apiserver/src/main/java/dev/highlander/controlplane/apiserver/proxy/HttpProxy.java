package dev.highlander.controlplane.apiserver.proxy;

import dev.highlander.controlplane.apiserver.http.BodyTooLargeException;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.pki.ClientContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An HTTP reverse proxy for the {@code proxy} subresources and aggregated APIs. Thread-safe. */
public final class HttpProxy {
    private static final Logger LOG = LoggerFactory.getLogger(HttpProxy.class);
    /** The limit on request bodies, which are buffered in memory. */
    private static final int BODY = 32 << 20;
    private static final int PAGE = 4 << 20;
    private static final Duration CONNECT = Duration.ofSeconds(10);
    /**
     * Headers that are not forwarded: hop-by-hop headers (RFC 9110, section 7.6.1), framing, and the client's
     * credentials.
     */
    private static final Set<String> NOT_FORWARDED = Set.of("connection", "keep-alive", "proxy-authenticate",
            "proxy-authorization", "te", "trailer", "transfer-encoding", "upgrade", "authorization", "host",
            "content-length", "expect", "http2-settings");

    private final Supplier<SSLContext> security;
    private final String serverName;
    private final Supplier<HttpClient> client;

    /** Creates a proxy that does not verify the upstream's certificate. */
    public HttpProxy() {
        this.security = () -> InsecureClient.SECURITY;
        this.serverName = "";
        this.client = () -> InsecureClient.CLIENT;
    }

    /** Initialized on first use, because most clusters never proxy a request. */
    private static final class InsecureClient {
        static final SSLContext SECURITY = ClientContext.ofAnybody(null);
        static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER).connectTimeout(CONNECT).sslContext(SECURITY)
                .executor(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("proxy-", 0).factory())).build();
    }

    /**
     * Creates a proxy that uses an existing client.
     *
     * @param client sends ordinary requests
     * @param security the TLS context for upgraded connections
     * @param serverName the name that the server's certificate must have; empty to skip that check
     */
    public HttpProxy(HttpClient client, SSLContext security, String serverName) {
        this.client = () -> client;
        this.security = () -> security;
        this.serverName = serverName;
    }

    /**
     * Forwards a request.
     *
     * @param prefix the proxy's part of the request path, without a trailing slash; stripped from the request and added
     *     to redirects
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if the upstream is unreachable
     */
    public void forward(Upstream upstream, String prefix, Exchange exchange) throws IOException {
        forward(upstream, prefix, exchange, UnaryOperator.identity());
    }

    /**
     * Forwards a request with modified headers.
     *
     * @param change transforms the outgoing headers, whose names are lowercase
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if the upstream is unreachable
     */
    public void forward(Upstream upstream, String prefix, Exchange exchange,
            UnaryOperator<Map<String, List<String>>> change) throws IOException {
        Map<String, List<String>> headers = change.apply(forwardedHeaders(exchange));
        String path = exchange.rawPath().substring(prefix.length());
        boolean reads = exchange.method().equals("GET") || exchange.method().equals("HEAD");
        if (path.isEmpty() && reads && !exchange.wants("websocket")) {
            // Relative links of a page need the slash.
            String query = exchange.rawQuery().isEmpty() ? "" : "?" + exchange.rawQuery();
            exchange.respond(301, Map.of("Location", exchange.rawPath() + "/" + query), new byte[0]);
            return;
        }
        if (exchange.header("Upgrade") != null && exchange.wants(String.valueOf(exchange.header("Upgrade")))) {
            UpgradeProxy.forward(upstream, path, exchange, headers, security.get(), serverName);
            return;
        }
        HttpResponse<InputStream> response = ask(request(upstream, path, exchange, headers), upstream);
        try (InputStream body = response.body()) {
            exchange.onClose(() -> closeQuietly(body));
            answer(response, prefix, upstream, body, exchange);
        }
    }

    private static HttpRequest request(Upstream upstream, String path, Exchange exchange,
            Map<String, List<String>> headers) throws IOException {
        byte[] body;
        try {
            body = exchange.body(BODY);
        } catch (BodyTooLargeException e) {
            throw ApiStatus.tooLarge(BODY);
        }
        HttpRequest.Builder request;
        try {
            request = HttpRequest.newBuilder(new URI(upstream.scheme() + "://" + upstream.authority() + path
                    + (exchange.rawQuery().isEmpty() ? "" : "?" + exchange.rawQuery())));
        } catch (URISyntaxException e) {
            throw ApiStatus.badRequest("the path cannot be forwarded: " + e.getMessage());
        }
        request.method(exchange.method(), body.length == 0
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        return request.build();
    }

    /** Returns the headers to forward, with lowercase names and {@code X-Forwarded-*} added. */
    static Map<String, List<String>> forwardedHeaders(Exchange exchange) {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        List<String> named = exchange.headers("Connection").stream()
                .flatMap(header -> Arrays.stream(header.split(",", -1)))
                .map(name -> name.strip().toLowerCase(Locale.ROOT)).toList();
        for (String name : exchange.headerNames()) {
            if (!NOT_FORWARDED.contains(name) && !named.contains(name) && !name.startsWith(":")) {
                headers.put(name, exchange.headers(name));
            }
        }
        String peer = exchange.peer().address();
        int port = peer.lastIndexOf(':');
        headers.put("x-forwarded-for", List.of(port < 0 ? peer : peer.substring(0, port)));
        headers.put("x-forwarded-uri", List.of(exchange.rawPath()));
        return headers;
    }

    private HttpResponse<InputStream> ask(HttpRequest request, Upstream upstream) throws IOException {
        try {
            return client.get().send(request, HttpResponse.BodyHandlers.ofInputStream());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while proxying").initCause(e);
        } catch (IOException e) {
            throw unreachable(upstream, e);
        }
    }

    /** Builds the 503 with Kubernetes' wording. */
    static RuntimeException unreachable(Upstream upstream, IOException cause) {
        String why = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return ApiStatus.serviceUnavailable(
                "error trying to reach service: dial tcp " + upstream.authority() + ": " + why, 0);
    }

    private static void answer(HttpResponse<InputStream> response, String prefix, Upstream upstream, InputStream body,
            Exchange exchange) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        response.headers().map().forEach((name, values) -> {
            if (!NOT_FORWARDED.contains(name.toLowerCase(Locale.ROOT)) && !name.startsWith(":")) {
                headers.put(name, String.join(", ", values));
            }
        });
        LinkRewriter links = new LinkRewriter(prefix, upstream);
        headers.computeIfPresent("location", (_, location) -> links.rewrite(location));
        boolean empty = exchange.method().equals("HEAD") || response.statusCode() == 204
                || response.statusCode() == 304;
        if (empty) {
            exchange.respond(response.statusCode(), headers, new byte[0]);
            return;
        }
        InputStream sent = prefix.isEmpty() ? body : withLinks(links, headers, body);
        try (Exchange.Stream stream = exchange.stream(response.statusCode(), headers)) {
            byte[] buffer = new byte[32 << 10];
            for (int count = sent.read(buffer); count >= 0; count = sent.read(buffer)) {
                stream.send(buffer, count);
            }
        }
    }

    /** Decompresses an HTML body and rewrites the links in its first 4 MiB. Other bodies are unchanged. */
    private static InputStream withLinks(LinkRewriter links, Map<String, String> headers, InputStream body)
            throws IOException {
        String encoding = headers.getOrDefault("content-encoding", "");
        if (!headers.getOrDefault("content-type", "").toLowerCase(Locale.ROOT).startsWith("text/html")
                || !List.of("", "gzip").contains(encoding)) {
            return body;
        }
        headers.remove("content-encoding");
        InputStream plain = encoding.isEmpty() ? body : new GZIPInputStream(body);
        return new SequenceInputStream(new ByteArrayInputStream(links.rewrite(plain.readNBytes(PAGE))), plain);
    }

    private static void closeQuietly(InputStream body) {
        try {
            body.close();
        } catch (IOException e) {
            LOG.debug("event=upstream-not-closed-cleanly", e);
        }
    }
}
