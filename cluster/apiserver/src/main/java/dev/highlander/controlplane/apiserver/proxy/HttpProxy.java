package dev.highlander.controlplane.apiserver.proxy;

import dev.highlander.controlplane.apiserver.http.BodyTooLargeException;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.pki.ClientContext;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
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

/** Hands requests on and brings the answers back. Thread-safe. */
public final class HttpProxy {
    private static final Logger LOG = LoggerFactory.getLogger(HttpProxy.class);
    /** Larger bodies are refused: they are held in memory on the way. */
    private static final int BODY = 32 << 20;
    private static final int PAGE = 4 << 20;
    private static final Duration CONNECT = Duration.ofSeconds(10);
    /** Between two neighbours only (RFC 9110, section 7.6.1), or proof of who the client is, which is for the API server alone. */
    private static final Set<String> OWN = Set.of("connection", "keep-alive", "proxy-authenticate",
            "proxy-authorization", "te", "trailer", "transfer-encoding", "upgrade", "authorization", "host",
            "content-length", "expect", "http2-settings");

    private final Supplier<SSLContext> security;
    private final String serverName;
    private final Supplier<HttpClient> client;

    /** A proxy to servers for which nobody vouches. */
    public HttpProxy() {
        this.security = () -> ToAnybody.SECURITY;
        this.serverName = "";
        this.client = () -> ToAnybody.CLIENT;
    }

    /** Made at the first request, which most clusters never get. */
    private static final class ToAnybody {
        static final SSLContext SECURITY = ClientContext.ofAnybody(null);
        static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER).connectTimeout(CONNECT).sslContext(SECURITY)
                .executor(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("proxy-", 0).factory())).build();
    }

    /**
     * A proxy to one server over connections of somebody else.
     *
     * @param client sends requests
     * @param security makes connections that are to speak another protocol
     * @param serverName the name that the server's certificate must have; empty if any will do
     */
    public HttpProxy(HttpClient client, SSLContext security, String serverName) {
        this.client = () -> client;
        this.security = () -> security;
        this.serverName = serverName;
    }

    /**
     * Hands a request on.
     *
     * @param prefix what of the request's path stands for the upstream, without a slash at its end; redirects get it back
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if nobody answers there
     */
    public void forward(Upstream upstream, String prefix, Exchange exchange) throws IOException {
        forward(upstream, prefix, exchange, UnaryOperator.identity());
    }

    /**
     * The same with other headers.
     *
     * @param change makes the headers that the server gets from those that it would get otherwise, by names in lower case
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 503 if nobody answers there
     */
    public void forward(Upstream upstream, String prefix, Exchange exchange,
            UnaryOperator<Map<String, List<String>>> change) throws IOException {
        Map<String, List<String>> headers = change.apply(passedOn(exchange));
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
            throw ApiStatus.badRequest("the path cannot be handed on: " + e.getMessage());
        }
        request.method(exchange.method(), body.length == 0
                ? HttpRequest.BodyPublishers.noBody()
                : HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        return request.build();
    }

    /** The headers that the upstream gets, in lower case, with where the client comes from. */
    static Map<String, List<String>> passedOn(Exchange exchange) {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        List<String> named = exchange.headers("Connection").stream()
                .flatMap(header -> Arrays.stream(header.split(",", -1)))
                .map(name -> name.strip().toLowerCase(Locale.ROOT)).toList();
        for (String name : exchange.headerNames()) {
            if (!OWN.contains(name) && !named.contains(name) && !name.startsWith(":")) {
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

    /** As Kubernetes words it. */
    static RuntimeException unreachable(Upstream upstream, IOException cause) {
        String why = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return ApiStatus.serviceUnavailable(
                "error trying to reach service: dial tcp " + upstream.authority() + ": " + why, 0);
    }

    private static void answer(HttpResponse<InputStream> response, String prefix, Upstream upstream, InputStream body,
            Exchange exchange) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        response.headers().map().forEach((name, values) -> {
            if (!OWN.contains(name.toLowerCase(Locale.ROOT)) && !name.startsWith(":")) {
                headers.put(name, String.join(", ", values));
            }
        });
        Links links = new Links(prefix, upstream);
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

    /** An HTML page is decompressed and its links are rewritten, as far as it fits into memory; other bodies stay. */
    private static InputStream withLinks(Links links, Map<String, String> headers, InputStream body)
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
