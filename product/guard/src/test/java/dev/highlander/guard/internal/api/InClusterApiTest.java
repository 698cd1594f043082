package dev.highlander.guard.internal.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsServer;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against an HTTPS server whose tokens name the key that has signed them. */
@SuppressWarnings("NullAway.Init")
class InClusterApiTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String CHUNKS = "größer\n".repeat(5000);
    private static KeyStore keys;
    private static Certificate otherAuthority;

    @TempDir
    private Path folder;
    private final SystemTime time = new SystemTime("test-time");
    /** A resumed session has the creation time of the first. */
    private final Set<Long> sessions = ConcurrentHashMap.newKeySet();
    private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger hangs = new AtomicInteger();
    private final AtomicInteger drops = new AtomicInteger();
    private final List<String> tokensSeen = new CopyOnWriteArrayList<>();
    private volatile Set<String> acceptedKeys = Set.of("old");
    private volatile String signingKey = "old";
    private volatile boolean mayRequestTokens = true;
    private HttpsServer server;
    private InClusterApi api;

    @BeforeAll
    static void createKeys(@TempDir Path shared) throws Exception {
        Path file = shared.resolve("keys");
        for (String alias : List.of("server", "other")) {
            assertThat(ChildProcesses
                    .start(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                            "-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC", "-alias", alias, "-dname",
                            "CN=" + alias, "-ext", "san=ip:127.0.0.1", "-storetype", "JKS", "-keystore",
                            file.toString(),
                            "-storepass", "secret", "-keypass", "secret"))
                    .waitFor()).isZero();
        }
        keys = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
        otherAuthority = keys.getCertificate("other");
        keys.deleteEntry("other");
    }

    @BeforeEach
    void start() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        own.init(keys, "secret".toCharArray());
        tls.init(own.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::respond);
        server.start();
        trust(keys.getCertificate("server"));
        Files.writeString(folder.resolve("secret"), "old/secret\n");
        api = connect(LONG);
    }

    @AfterEach
    void stop() {
        api.close();
        server.stop(0);
        time.close();
    }

    @Test
    void theCallersTaskRunsOnItsThreadWhileARequestHangs() throws IOException {
        api.close();
        api = connect(Duration.ofMillis(500));
        hangs.set(1);
        List<Thread> runs = new ArrayList<>();
        assertThat(api.within(() -> LONG, () -> runs.add(Thread.currentThread())).send("GET", "/", "").status())
                .isEqualTo(200);
        assertThat(runs).containsOnly(Thread.currentThread());
    }

    @Test
    void aRequestWhoseTimeoutHasPassedIsNotSent() {
        assertThatThrownBy(() -> api.within(() -> Duration.ZERO).send("PUT", "/", "")).isInstanceOf(IOException.class)
                .hasMessageEndingWith("timed out before it was sent");
        assertThat(tokensSeen).isEmpty();
    }

    @Test
    void aNewConnectionResumesTheTlsSession() throws IOException {
        for (int i = 0; i < 4; i++) {
            assertThat(api.send("GET", "/close", "").status()).isEqualTo(200);
        }
        assertThat(connections).hasSize(4);
        assertThat(sessions).hasSize(1);
    }

    @Test
    void aRequestOnADeadConnectionIsRepeatedWithinItsTimeout() throws IOException {
        api.close();
        api = connect(Duration.ofMillis(500));
        hangs.set(1);
        assertThat(api.within(() -> LONG).send("GET", "/", "").status()).isEqualTo(200);
        hangs.set(2);
        assertThatThrownBy(() -> api.send("GET", "/", "")).hasMessageContaining("no response");
    }

    @Test
    void aConnectionServesRequestsAndWatchesInTurnAndChunksAreJoined() throws IOException {
        List<String> lines = new ArrayList<>();
        assertThat(api.send("PATCH", "/chunks", "{\"é\":1}").body()).isEqualTo(CHUNKS + "{\"é\":1}");
        api.watch("/chunks?watch=true", lines::add);
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
        assertThat(lines).isEqualTo(CHUNKS.lines().toList());
        assertThat(connections).hasSize(1);
    }

    @Test
    void aRequestOnAConnectionThatTheServerHasClosedIsSentAgain() throws IOException {
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
        drops.set(1);
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
        drops.set(2);
        assertThatThrownBy(() -> api.send("GET", "/", "")).hasMessageContaining("cannot reach");
    }

    @Test
    void aServerWhoseCertificateIsForAnotherNameIsRejected() throws IOException {
        api.close();
        api = new InClusterApi("localhost", Integer.toString(server.getAddress().getPort()), folder.resolve("ca.crt"),
                new AgentTokens(folder.resolve("secret"), folder.resolve("pod"), "default", "guard.process.p", time),
                LONG, time);
        assertThatThrownBy(() -> api.send("GET", "/", "")).hasMessageContaining("SSLHandshakeException");
        assertThat(tokensSeen).isEmpty();
    }

    @Test
    void aPathCannotAddAHeader() {
        assertThatThrownBy(() -> api.send("GET", "/ HTTP/1.1\r\nImpersonate-User: x", ""))
                .hasMessageContaining("a character that a URL cannot have");
    }

    @Test
    void aRejectionSaysWhenToRetry() {
        assertThatThrownBy(() -> api.send("GET", "/busy", "").succeeded()).isInstanceOfSatisfying(
                KubernetesApi.RejectedException.class, e -> assertThat(e.retryAfter()).hasSeconds(3));
    }

    @Test
    void anAgentThatHasRefreshedItsTokenOutlastsTheOldKey() throws IOException {
        acceptedKeys = Set.of("old", "new");
        signingKey = "new";
        api.refreshToken();
        acceptedKeys = Set.of("new");
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
        assertThat(tokensSeen).containsExactly("old/secret", "new/requested");
    }

    @Test
    void thePodsTokenReplacesASecretThatIsNoLongerValid() throws IOException {
        acceptedKeys = Set.of("new");
        signingKey = "new";
        assertThatThrownBy(() -> api.send("GET", "/", "")).hasMessageContaining("delete the Secret guard.process.p");
        Files.writeString(folder.resolve("pod"), "new/pod");
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
        assertThat(tokensSeen).endsWith("old/secret", "new/pod", "new/requested");
    }

    @Test
    void withoutASecretATokenIsRequestedBeforeTheFirstRequestOrWatch() throws IOException {
        Files.move(Files.writeString(folder.resolve("secret"), "old/pod"), folder.resolve("pod"));
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
        api.close();
        api = connect(LONG);
        api.watch("/?watch=true", line -> assertThat(line).isNotEmpty());
        assertThat(tokensSeen).containsExactly("old/pod", "old/requested", "old/pod", "old/requested");
    }

    @Test
    void withoutTheRightToRequestTokensTheSecretIsUsed() throws IOException {
        mayRequestTokens = false;
        api.refreshToken();
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
        assertThat(tokensSeen).containsOnly("old/secret");
    }

    @Test
    void aNewCaIsTrustedOnceItsFileHasIt() throws Exception {
        trust(otherAuthority);
        api.close();
        api = connect(LONG);
        trust(keys.getCertificate("server"));
        assertThatThrownBy(() -> api.send("GET", "/", "")).hasMessageContaining("SSLHandshakeException");
        assertThat(api.send("GET", "/", "").status()).isEqualTo(200);
    }

    private InClusterApi connect(Duration lease) throws IOException {
        return new InClusterApi("127.0.0.1", Integer.toString(server.getAddress().getPort()), folder.resolve("ca.crt"),
                new AgentTokens(folder.resolve("secret"), folder.resolve("pod"), "default", "guard.process.p", time),
                lease, time);
    }

    private void trust(Certificate authority) throws Exception {
        Files.writeString(folder.resolve("ca.crt"), "-----BEGIN CERTIFICATE-----\n"
                + Base64.getMimeEncoder().encodeToString(authority.getEncoded()) + "\n-----END CERTIFICATE-----\n");
    }

    private void respond(HttpExchange exchange) throws IOException {
        if (hangs.getAndDecrement() > 0) {
            return;
        }
        if (drops.getAndDecrement() > 0) {
            throw new IOException("the server closes the connection");
        }
        try (exchange) {
            String token = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")).replace("Bearer ",
                    "");
            tokensSeen.add(token);
            connections.add(exchange.getRemoteAddress());
            sessions.add(((HttpsExchange) exchange).getSSLSession().getCreationTime());
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/chunks")) {
                byte[] request = exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(CHUNKS.getBytes(UTF_8));
                exchange.getResponseBody().write(request);
                return;
            }
            int status = path.equals("/busy") ? 429 : path.endsWith("/token") && !mayRequestTokens ? 403 : 200;
            byte[] body = ("{\"status\": {\"token\": \"" + signingKey + "/requested\"}}").getBytes(UTF_8);
            exchange.getResponseHeaders().set("Retry-After", "3");
            exchange.getResponseHeaders().set("Connection", path.equals("/close") ? "close" : "keep-alive");
            exchange.sendResponseHeaders(acceptedKeys.contains(token.split("/", -1)[0]) ? status : 401, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
