package dev.highlander.ownership.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Highlander;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.RunOutcome;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.server.RedisServer;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SetArgs;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.StatusOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Users, passwords and certificates. */
@Tag("integration")
class RedisAccessTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration TTL = Duration.ofSeconds(20);

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    private final SystemTime time = new SystemTime("test-time");
    private final LeaseName lease = LeaseName.of("highlander-leader-lock:default");
    private final HolderId ann = HolderId.of("ann", "1");

    @AfterEach
    void close() {
        time.close();
    }

    @Test
    void aUserWithTheDocumentedRightsCanDoEverythingAndNothingElse() throws IOException {
        String rules = documentedRules();
        try (RedisServer server = RedisServer.start(folder)) {
            server.raw(raw -> raw.dispatch(CommandType.ACL,
                    new StatusOutput<>(StringCodec.UTF8),
                    new CommandArgs<>(StringCodec.UTF8).add("SETUSER")
                            .add("highlander").addValues(List.of(rules.split(" ", -1)))));
            RedisLeaseStoreConfig config = RedisLeaseStoreConfig.builder(server.uri())
                    .credentials("highlander", "hidden-word").commandTimeout(Duration.ofSeconds(20)).build();
            try (RedisLeaseStore store = RedisLeaseStore.open(config, time)) {
                AtomicInteger woken = new AtomicInteger();
                store.changes(List.of(lease), ignored -> woken.incrementAndGet());
                await().atMost(LONG).until(store::isSubscribed);
                int before = woken.get();

                assertThat(Waiting.get(store.acquire(lease, ann, TTL)))
                        .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
                assertThat(Waiting.get(store.renew(lease, ann, new Epoch(1), TTL)))
                        .isEqualTo(new LeaseAnswer.Renewed());
                assertThat(Waiting.get(store.read(lease)).holder()).isEqualTo(ann);
                assertThat(Waiting.get(
                        store.submit(new LeaseRequest.Release(lease, ann, new Epoch(1), "bob", Duration.ofSeconds(1)))))
                        .isEqualTo(new LeaseAnswer.Released(true));
                assertThat(Waiting.get(store.advance(lease, new Epoch(9))).epoch()).isEqualTo(new Epoch(9));
                await().atMost(LONG).until(() -> woken.get() >= before + 2);

                for (String other : List.of("highlander-active-cluster:default", "highlander-cluster-claim:default",
                        "highlander-active-cluster:default:invitation")) {
                    assertThat(Waiting.get(store.acquire(LeaseName.of(other), ann, TTL)))
                            .isInstanceOf(LeaseAnswer.Granted.class);
                }

                server.raw(raw -> raw.set("foreign", "x", SetArgs.Builder.px(60_000)));
                CompletionStage<?> elsewhere = store.read(LeaseName.of("foreign"));
                assertThatThrownBy(() -> Waiting.getOrThrow(elsewhere)).hasMessageContaining("NOPERM");
            }
        }
    }

    @Test
    void aUserWithoutChannelsWhoIsConfinedToItsKeysLocksAndUnlocks() throws InterruptedException {
        try (RedisServer server = RedisServer.start(folder, "--user", "shop", "on", ">secret", "~shop*", "~{shop*",
                "resetchannels", "+@all")) {
            String uri = "redis://shop:secret@127.0.0.1:" + server.port();
            try (Highlander plain = Highlander.connect(uri);
                    Highlander prefixed = Highlander.connect(uri.replace("redis:", "valkey:"), "shop:")) {
                assertThat(plain.tryRun("shop:job", ownership -> {})).isTrue();
                assertThat(prefixed.runOnce("job", Instant.ofEpochSecond(1), ownership -> {}))
                        .isEqualTo(RunOutcome.RAN);
                assertThat(plain.leases().lastRun("shop:job").orElseThrow().epoch()).isEqualTo(new Epoch(2));
            }
        }
    }

    @Test
    void connectingToAPortWithoutAServerFailsWithTheCause() {
        try (RedisServer server = RedisServer.start(folder)) {
            server.kill();
            assertThatThrownBy(() -> Highlander.builder().connectTimeout(Duration.ofSeconds(2)).connect(server.uri()))
                    .isInstanceOf(LeaseStoreException.class).hasMessageStartingWith("cannot use the lease store")
                    .message().containsOnlyOnce("Unable to connect");
        }
    }

    @Test
    void connectingFailsIfTheServerRefusesWritesOrTheKeysOfThePrefix() {
        try (RedisServer server = RedisServer.start(folder, "--min-replicas-to-write", "1", "--user", "shop", "on",
                ">secret", "~shop:*", "+@all")) {
            assertConnectFails(server.uri(), "NOREPLICAS");
            assertConnectFails("redis://shop:secret@127.0.0.1:" + server.port(), "needs ~shop:* and ~{shop:*");
        }
    }

    @Test
    void aWrongPasswordIsSaidClearlyAndNotRepeated() {
        try (RedisServer server = RedisServer.start(folder, "--requirepass", "right")) {
            RedisLeaseStoreConfig wrong = RedisLeaseStoreConfig
                    .of("redis://:hidden-word@127.0.0.1:" + server.port());
            try (RedisLeaseStore store = RedisLeaseStore.open(wrong, time)) {
                CompletionStage<?> answer = store.read(lease);

                assertThatThrownBy(() -> Waiting.getOrThrow(answer)).satisfies(failure -> {
                    assertThat(failure).hasMessageContaining("redis 'redis://:***@127.0.0.1:" + server.port() + "'")
                            .hasMessageContaining("WRONGPASS");
                    StringWriter trace = new StringWriter();
                    failure.printStackTrace(new PrintWriter(trace));
                    assertThat(trace.toString()).doesNotContain("hidden-word");
                });
                assertThat(store.isConnected()).isFalse();
            }
            try (RedisLeaseStore store = RedisLeaseStore
                    .open(RedisLeaseStoreConfig.ofHighlander("127.0.0.1:" + server.port(), "right", 3).build(), time)) {
                assertThat(Waiting.get(store.acquire(lease, ann, TTL))).isInstanceOf(LeaseAnswer.Granted.class);
                assertThat(store.isConnected()).isTrue();
            }
        }
    }

    @Test
    void aPasswordThatIsMissingIsSaid() {
        try (RedisServer server = RedisServer.start(folder, "--requirepass", "right");
                RedisLeaseStore store = RedisLeaseStore.open(RedisLeaseStoreConfig.of(server.uri()), time)) {
            CompletionStage<?> answer = store.read(lease);
            assertThatThrownBy(() -> Waiting.getOrThrow(answer)).hasMessageContaining("NOAUTH");
        }
    }

    @Test
    void connectionsAreEncryptedAndBothSidesShowCertificates() throws Exception {
        Path certificate = folder.resolve("cert.pem");
        Path key = folder.resolve("key.pem");
        makeCertificate(certificate, key, "ip:127.0.0.1");
        int port = Ports.next();
        try (RedisServer ignored = serverWithTls(port, certificate, key)) {
            String uri = "rediss://127.0.0.1:" + port;
            try (RedisLeaseStore store = RedisLeaseStore.open(forSlowHandshake(uri)
                    .trustedCertificates(certificate).clientCertificate(certificate, key).build(), time)) {
                assertThat(Waiting.get(store.acquire(lease, ann, TTL))).isInstanceOf(LeaseAnswer.Granted.class);
                await().atMost(LONG).until(store::isSubscribed);
            }
            refused(RedisLeaseStoreConfig.builder(uri).clientCertificate(certificate, key).build());
            refused(RedisLeaseStoreConfig.builder(uri).trustedCertificates(certificate).build());
        }
    }

    @Test
    void rejectsCertificateOfAnotherHostUnlessVerificationIsOff() throws Exception {
        Path certificate = folder.resolve("cert.pem");
        Path key = folder.resolve("key.pem");
        makeCertificate(certificate, key, "dns:elsewhere.example");
        int port = Ports.next();
        try (RedisServer ignored = serverWithTls(port, certificate, key)) {
            RedisLeaseStoreConfig.Builder config = forSlowHandshake("rediss://127.0.0.1:" + port)
                    .trustedCertificates(certificate).clientCertificate(certificate, key);
            refused(RedisLeaseStoreConfig.builder("rediss://127.0.0.1:" + port).trustedCertificates(certificate)
                    .clientCertificate(certificate, key).build());
            try (RedisLeaseStore store = RedisLeaseStore.open(config.verifyHostName(false).build(), time)) {
                assertThat(Waiting.get(store.acquire(lease, ann, TTL))).isInstanceOf(LeaseAnswer.Granted.class);
            }
        }
    }

    @Test
    void streamedCredentialsRenewTheLoginOfAnOpenConnection() {
        Sinks.Many<RedisCredentials> tokens = Sinks.many().replay().latest();
        tokens.tryEmitNext(RedisCredentials.just("first", "one")).orThrow();
        RedisCredentialsProvider provider = new RedisCredentialsProvider() {
            @Override
            public Mono<RedisCredentials> resolveCredentials() {
                return tokens.asFlux().next();
            }

            @Override
            public boolean supportsStreaming() {
                return true;
            }

            @Override
            public Flux<RedisCredentials> credentials() {
                return tokens.asFlux();
            }
        };
        try (RedisServer server = RedisServer.start(folder, "--user", "first", "on", ">one", "~*", "+@all", "--user",
                "second", "on", ">two", "~*", "+@all");
                RedisLeaseStore store = RedisLeaseStore
                        .open(forSlowHandshake(server.uri()).credentialsProvider(provider).build(), time)) {
            assertThat(Waiting.get(store.acquire(lease, ann, TTL))).isInstanceOf(LeaseAnswer.Granted.class);

            tokens.tryEmitNext(RedisCredentials.just("second", "two")).orThrow();

            await().until(() -> server.raw(raw -> raw.clientList()).contains("user=second"));
        }
    }

    @Test
    void aCertificateThatCannotBeReadIsRefusedByName() {
        assertThatThrownBy(() -> RedisLeaseStore.open(RedisLeaseStoreConfig.builder("rediss://h")
                .trustedCertificates(folder.resolve("none.pem")).build(), time))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("trustedCertificates: ")
                .hasMessageContaining("none.pem");
    }

    /** On a loaded machine, so short a timeout may end before the first response. */
    private static void assertConnectFails(String uri, String cause) {
        Highlander.Builder builder = Highlander.builder().keyPrefix("shop:").connectTimeout(Duration.ofMillis(300));
        await().atMost(LONG).untilAsserted(
                () -> assertThatThrownBy(() -> builder.connect(uri).close()).hasMessageContaining(cause));
    }

    private static String documentedRules() throws IOException {
        String command = "ACL SETUSER highlander ";
        return Files.readAllLines(Path.of("..", "..", "docs", "libraries", "ownership-redis.md")).stream()
                .filter(line -> line.startsWith(command)).findFirst().orElseThrow().substring(command.length())
                .replace("PASSWORD", "hidden-word");
    }

    /** The first TLS handshake of a JVM can take longer than the default timeouts, which these tests are not about. */
    private static RedisLeaseStoreConfig.Builder forSlowHandshake(String uri) {
        return RedisLeaseStoreConfig.builder(uri).connectTimeout(Duration.ofSeconds(20))
                .commandTimeout(Duration.ofSeconds(20));
    }

    private void refused(RedisLeaseStoreConfig config) {
        try (RedisLeaseStore store = RedisLeaseStore.open(config, time)) {
            CompletionStage<?> answer = store.read(lease);
            assertThatThrownBy(() -> Waiting.getOrThrow(answer)).hasMessageContaining("redis 'rediss://127.0.0.1:");
            assertThat(store.isConnected()).isFalse();
        }
    }

    private RedisServer serverWithTls(int port, Path certificate, Path key) {
        assumeTrue(RedisServer.knowsTls(folder), "this redis-server is built without TLS");
        return RedisServer.startEncrypted(port, folder, "--tls-cert-file", certificate.toString(), "--tls-key-file",
                key.toString(), "--tls-ca-cert-file", certificate.toString());
    }

    /** One that signs itself, and so is its own authority. */
    private void makeCertificate(Path certificate, Path key, String name) throws Exception {
        Path store = folder.resolve("keys.p12");
        Process keytool = ChildProcesses.start(new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-alias", "redis", "-keyalg", "EC", "-groupname", "secp256r1", "-dname", "CN=redis",
                "-ext", "san=" + name, "-ext", "bc=ca:true", "-validity", "2", "-storetype", "PKCS12", "-keystore",
                store.toString(), "-storepass", "changeit").redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
        assertThat(keytool.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(keytool.exitValue()).isZero();
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = new FileInputStream(store.toFile())) {
            keys.load(in, "changeit".toCharArray());
        }
        Files.writeString(certificate, pem("CERTIFICATE", keys.getCertificate("redis").getEncoded()));
        Files.writeString(key, pem("PRIVATE KEY", keys.getKey("redis", "changeit".toCharArray()).getEncoded()));
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(content)
                + "\n-----END " + kind + "-----\n";
    }
}
