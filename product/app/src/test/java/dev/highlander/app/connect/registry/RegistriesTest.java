package dev.highlander.app.connect.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.highlander.app.connect.TestProxy;
import dev.highlander.testsupport.SystemMessages;
import dev.highlander.testsupport.Tools;
import dev.highlander.workloads.guard.pod.ImageConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Against Debian's {@code docker-registry} on loopback. */
@SuppressWarnings("NullAway.Init") // set before the first test
@Tag("integration")
class RegistriesTest {
    private static final String SERVER = "{\"Entrypoint\": [\"/start\"], \"Cmd\": [\"serve\"], \"StopSignal\": \"SIGQUIT\"}";
    private static final String BASIC = Base64.getEncoder().encodeToString("reader:sesame".getBytes(UTF_8));
    private static final Registries.Remedies REMEDIES = new Registries.Remedies("log in", "give a CA", "choose one");

    @TempDir
    static Path folder;
    private static LocalRegistry open;
    /** Serves the open registry over TLS, as the storage to which a registry redirects. */
    private static HttpsServer storage;
    private static String digest;

    @BeforeAll
    static void push() throws Exception {
        Tools.require("docker-registry");
        open = LocalRegistry.open(folder);
        digest = open.pushImage("team/web", "1", "amd64", SERVER);
        storage = front(RegistriesTest::relay);
    }

    @AfterAll
    static void stop() {
        if (storage != null) {
            storage.stop(0);
        }
        if (open != null) {
            open.close();
        }
    }

    @Test
    void aConfigurationIsReadWithTheDigestThatItBelongsTo() throws Exception {
        String first = open.pushImage("moving", "latest", "amd64", SERVER);
        assertThat(read(open.host() + "/moving"))
                .isEqualTo(new ImageConfig(first, List.of("/start"), List.of("serve"), "SIGQUIT"));

        String second = open.pushImage("moving", "latest", "amd64", "{\"Entrypoint\": null, \"Cmd\": [\"sh\"]}");
        assertThat(read(open.host() + "/moving")).isEqualTo(new ImageConfig(second, List.of(), List.of("sh"), ""));
        assertThat(read(open.host() + "/moving:latest@" + first).entrypoint()).containsExactly("/start");
        assertThatThrownBy(() -> read(open.host() + "/moving:other")).hasMessageContaining("no such image");
    }

    @Test
    void platformsMustAgreeUnlessOneIsChosen() throws Exception {
        String same = open.pushIndex("multi", "same", Map.of("amd64", SERVER, "arm64", SERVER));
        assertThat(read(open.host() + "/multi:same").digest()).isEqualTo(same);

        open.pushIndex("multi", "differs", Map.of("amd64", SERVER, "arm64", "{\"Entrypoint\": [\"/arm\"]}"));
        String image = open.host() + "/multi:differs";
        assertThatThrownBy(() -> read(image)).hasMessageContainingAll("amd64 and arm64", "choose");
        assertThat(registries(List.of(), List.of()).read(image, Optional.of("arm64")).entrypoint())
                .containsExactly("/arm");
        assertThatThrownBy(() -> registries(List.of(), List.of()).read(image, Optional.of("s390x")))
                .hasMessageContaining("linux/s390x");
    }

    @Test
    void aPrivateRegistryNeedsItsCaAndCredentials() throws Exception {
        try (LocalRegistry closed = LocalRegistry.withTlsAndPassword(folder)) {
            String image = closed.host() + "/team/web:1";
            List<Path> ca = List.of(folder.resolve("tls.crt"));
            List<Path> login = login(closed.host(), BASIC);
            assertThatThrownBy(() -> registries(login, List.of()).read(image, Optional.empty()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("give a CA");
            assertThatThrownBy(() -> registries(List.of(), ca).read(image, Optional.empty()))
                    .hasMessageContaining("asks for credentials");
            assertThat(registries(login, ca).read(image, Optional.empty()).digest()).isEqualTo(digest);
            List<Path> wrong = login(closed.host(), Base64.getEncoder().encodeToString("reader:guess".getBytes(UTF_8)));
            assertThatThrownBy(() -> registries(wrong, ca).read(image, Optional.empty()))
                    .isInstanceOf(ImageConfig.UnauthorizedException.class)
                    .hasMessageContaining("rejects the credentials").hasMessageNotContaining("guess");
        }
    }

    @Test
    void aTokenIsFetchedForABearerChallenge() throws Exception {
        HttpsServer front = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        front.setHttpsConfigurator(new HttpsConfigurator(LocalRegistry.serverTls(folder)));
        String host = "127.0.0.1:" + front.getAddress().getPort();
        front.createContext("/", exchange -> {
            String shown = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            if (exchange.getRequestURI().getPath().equals("/token") && shown.equals("Basic " + BASIC)) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("{\"token\": \"granted\"}".getBytes(UTF_8));
            } else if (shown.equals("Bearer granted")) {
                redirect(exchange, exchange.getRequestURI().toString());
            } else {
                exchange.getResponseHeaders().add("WWW-Authenticate",
                        "Bearer realm=\"https://" + host + "/token\",service=\"test\"");
                exchange.sendResponseHeaders(401, -1);
            }
            exchange.close();
        });
        front.start();
        try {
            assertThat(registries(login(host, BASIC), List.of(folder.resolve("tls.crt")))
                    .read(host + "/team/web:1", Optional.empty()).digest()).isEqualTo(digest);
        } finally {
            front.stop(0);
        }
    }

    @Test
    void aMirrorIsAskedInsteadAndOnlyForAllowedRegistries() throws Exception {
        Registries registries = new Registries(
                new RegistrySettings(Optional.of(Set.of("localhost:1")), List.of(), List.of(), Optional.empty(),
                        RegistrySettings.mirrors("mirror", List.of("localhost:1=" + open.host() + "/team")), Set.of()),
                REMEDIES);
        assertThat(registries.read("localhost:1/web:1", Optional.empty()).digest()).isEqualTo(digest);
        assertThatThrownBy(() -> registries.read(open.host() + "/team/web:1", Optional.empty()))
                .hasMessageContaining("not among the allowed");
        assertThatThrownBy(() -> read("localhost:1/web:1")).hasMessageContaining(SystemMessages.connectionRefused());
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "docker.io/postgres", "index.docker.io/postgres", "docker.io/library/postgres"})
    void everySpellingOfAnOfficialImageIsTheSameImage(String name) throws Exception {
        String official = open.pushImage("library/postgres", "18", "amd64", SERVER);
        assertThat(mirrored("docker.io", open.host()).read(name + ":18", Optional.empty()).digest())
                .isEqualTo(official);
    }

    @Test
    void aRepositoryGetsTheLoginOfItsOwnPath() throws Exception {
        try (LocalRegistry closed = LocalRegistry.withTlsAndPassword(folder)) {
            String image = closed.host() + "/team/web:1";
            List<Path> ca = List.of(folder.resolve("tls.crt"));
            List<Path> foreign = login(closed.host() + "/other", BASIC);
            assertThatThrownBy(() -> registries(foreign, ca).read(image, Optional.empty()))
                    .hasMessageContaining("asks for credentials");
            assertThat(registries(login(closed.host() + "/team", BASIC), ca).read(image, Optional.empty()).digest())
                    .isEqualTo(digest);
        }
    }

    @Test
    void httpsGoesThroughItsProxy() throws Exception {
        try (LocalRegistry closed = LocalRegistry.withTlsAndPassword(folder);
                TestProxy proxy = proxyTo(closed)) {
            assertThat(readThrough(Map.of("HTTPS_PROXY", "http://me:p%40ss@" + proxy.address()), Set.of()).digest())
                    .isEqualTo(digest);
            assertThat(proxy.targets).containsOnly("registry.test:443");

            assertThatThrownBy(() -> readThrough(Map.of("https_proxy", "me:guess@" + proxy.address()), Set.of()))
                    .hasMessageContainingAll("through the proxy " + proxy.address(), "the proxy asks for credentials")
                    .hasMessageNotContaining("guess");
        }
    }

    @Test
    void plainHttpGoesThroughItsProxy() throws Exception {
        try (TestProxy first = proxyTo(open); TestProxy second = proxyTo(open)) {
            assertThat(readThrough(Map.of("HTTPS_PROXY", "me:p%40ss@" + first.address(), "HTTP_PROXY",
                    "me:p%40ss@" + second.address()), Set.of("registry.test")).digest()).isEqualTo(digest);
            assertThat(second.targets).contains("http://registry.test/v2/team/web/manifests/1");
        }
    }

    @Test
    void indexesMayBeNestedAndEntriesNeedNoPlatform() throws Exception {
        String arm = open.imageEntry("nested", "arm64", "{\"Entrypoint\": [\"/arm\"]}");
        String amd = open.imageEntry("nested", "amd64", SERVER);
        String named = LocalRegistry.withPlatform(open.imageEntry("nested", "amd64", "{\"Entrypoint\": [\"/named\"]}"),
                "amd64");
        String outer = open.indexEntry("nested", "outer", open.indexEntry("nested", "inner", arm, amd));
        open.indexEntry("nested", "mixed", amd, named);
        Registries registries = registries(List.of(), List.of());
        String image = open.host() + "/nested:";

        ImageConfig config = registries.read(image + "outer", Optional.of("amd64"));
        assertThat(config.entrypoint()).containsExactly("/start");
        assertThat(outer).contains(config.digest());
        assertThat(registries.read(image + "outer", Optional.of("arm64")).entrypoint()).containsExactly("/arm");
        assertThatThrownBy(() -> registries.read(image + "outer", Optional.of("s390x")))
                .hasMessageContaining("no image for linux/s390x");
        assertThat(read(image + "mixed").entrypoint()).containsExactly("/named");
    }

    @Test
    void aRedirectToPlainHttpIsRefused() throws Exception {
        HttpsServer front = front(exchange -> {
            exchange.getResponseHeaders().add("Location", "http://" + open.host() + exchange.getRequestURI());
            exchange.sendResponseHeaders(307, -1);
            exchange.close();
        });
        try {
            assertThatThrownBy(() -> registries(List.of(), List.of(folder.resolve("tls.crt")))
                    .read(host(front) + "/team/web:1", Optional.empty()))
                    .hasMessageContaining("serve its storage over HTTPS");
        } finally {
            front.stop(0);
        }
    }

    @Test
    void aMirrorCannotSwapTheImageOfAnIndex() throws Exception {
        open.pushIndex("swapped", "1", Map.of("amd64", SERVER));
        open.pushImage("swapped", "other", "amd64", "{\"Entrypoint\": [\"/other\"]}");
        HttpsServer front = front(exchange -> redirect(exchange,
                exchange.getRequestURI().getPath().replaceFirst("manifests/sha256:.*", "manifests/other")));
        try {
            assertThatThrownBy(() -> registries(List.of(), List.of(folder.resolve("tls.crt")))
                    .read(host(front) + "/swapped:1", Optional.empty())).hasMessageContaining("instead of sha256:");
        } finally {
            front.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /token | 120                           | 120   | after 2027-03-01T12:02:00Z
            /v2/   | Mon, 01 Mar 2027 12:02:00 GMT | 120   | after 2027-03-01T12:02:00Z
            /v2/   | 999999999                     | 21600 | after 2027-03-01T18:00:00Z
            /v2/   | soon                          | 0     | later
            """)
    void aRateLimitIsReportedAndWaitedOut(String limited, String retryAfter, long seconds, String when)
            throws Exception {
        Instant start = Instant.parse("2027-03-01T12:00:00Z");
        AtomicLong elapsed = new AtomicLong();
        AtomicBoolean throttles = new AtomicBoolean(true);
        HttpsServer front = front(exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (!throttles.get()) {
                redirect(exchange, path);
                return;
            }
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
            exchange.getResponseHeaders().add("WWW-Authenticate", "Bearer realm=\"https://127.0.0.1:"
                    + exchange.getLocalAddress().getPort() + "/token\",service=\"test\"");
            exchange.sendResponseHeaders(path.startsWith(limited) ? 429 : 401, -1);
            exchange.close();
        });
        try {
            Registries registries = new Registries(new RegistrySettings(Optional.empty(), List.of(),
                    List.of(folder.resolve("tls.crt")), Optional.empty(), Map.of(), Set.of()), REMEDIES,
                    () -> start.plusSeconds(elapsed.get()));
            String image = host(front) + "/team/web:1";
            assertThatThrownBy(() -> registries.read(image, Optional.empty()))
                    .hasMessage(host(front) + ": its rate limit is exceeded (HTTP 429); try again " + when);

            throttles.set(false);
            if (seconds > 0) {
                elapsed.set(seconds - 1);
                assertThatThrownBy(() -> registries.read(image, Optional.empty())).hasMessageEndingWith(when);
            }
            elapsed.set(seconds);
            assertThat(registries.read(image, Optional.empty()).digest()).isEqualTo(digest);
        } finally {
            front.stop(0);
        }
    }

    private static HttpsServer front(HttpHandler handler) throws Exception {
        HttpsServer front = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        front.setHttpsConfigurator(new HttpsConfigurator(LocalRegistry.serverTls(folder)));
        front.createContext("/", handler);
        front.start();
        return front;
    }

    private static String host(HttpsServer front) {
        return "127.0.0.1:" + front.getAddress().getPort();
    }

    private static void redirect(HttpExchange exchange, String path) throws IOException {
        exchange.getResponseHeaders().add("Location", "https://" + host(storage) + path);
        exchange.sendResponseHeaders(307, -1);
        exchange.close();
    }

    private static void relay(HttpExchange exchange) throws IOException {
        URLConnection source = URI.create("http://" + open.host() + exchange.getRequestURI()).toURL().openConnection();
        source.setRequestProperty("Accept", exchange.getRequestHeaders().getFirst("Accept"));
        try (exchange; InputStream content = source.getInputStream()) {
            exchange.getResponseHeaders().add("Content-Type", source.getContentType());
            exchange.sendResponseHeaders(200, source.getContentLengthLong());
            content.transferTo(exchange.getResponseBody());
        }
    }

    private static ImageConfig readThrough(Map<String, String> environment, Set<String> plainHttp) throws IOException {
        return new Registries(new RegistrySettings(Optional.empty(), login("registry.test", BASIC),
                List.of(folder.resolve("tls.crt")), Optional.empty(), Map.of(), plainHttp, new Proxies(environment)),
                REMEDIES).read("registry.test/team/web:1", Optional.empty());
    }

    private static Registries mirrored(String registry, String mirror) {
        return new Registries(new RegistrySettings(Optional.empty(), List.of(), List.of(), Optional.empty(),
                Map.of(registry, mirror), Set.of()), REMEDIES);
    }

    private static List<Path> login(String host, String auth) throws IOException {
        return List.of(folder.resolve("absent.json"), Files.writeString(Files.createTempFile(folder, "config", ".json"),
                "{\"auths\": {\"" + host + "\": {\"auth\": \"" + auth + "\"}}}"));
    }

    private static ImageConfig read(String image) throws IOException {
        return registries(List.of(), List.of()).read(image, Optional.empty());
    }

    private static Registries registries(List<Path> credentials, List<Path> authorities) {
        return new Registries(
                new RegistrySettings(Optional.empty(), credentials, authorities, Optional.empty(), Map.of(), Set.of()),
                REMEDIES);
    }

    private static TestProxy proxyTo(LocalRegistry registry) throws IOException {
        return new TestProxy(Integer.parseInt(registry.host().replaceFirst(".*:", "")), "me:p@ss");
    }
}
