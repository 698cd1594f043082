package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.ownership.LeaseManager;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.server.PostgresServer;
import dev.highlander.testsupport.server.RedisServer;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SslOptions;
import io.lettuce.core.SslVerifyMode;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.redisson.config.Config;
import org.redisson.config.Credentials;
import org.redisson.config.SslVerificationMode;
import org.redisson.spring.data.connection.RedissonConnectionFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.RedisCredentialsProviderFactory;
import redis.clients.jedis.DefaultRedisCredentials;

/** The starter on real servers: how it logs in, and what it says when it cannot work. */
@Tag("integration")
class RealStoresTest {
    private static final String HOST = "127.0.0.1";
    private static final String KEY_PASSWORD = "changeit";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HighlanderAutoConfiguration.class))
            .withPropertyValues("spring.application.name=shop", "highlander.leadership.enabled=false");
    private final AtomicReference<String> token = new AtomicReference<>("first");

    @Test
    void eachClientsTokenIsUsedAlsoAfterItHasChanged(@TempDir Path folder) {
        // The default user administers, and has no keys.
        try (RedisServer server = RedisServer.start(folder, "--user", "default", "on", "nopass", "resetkeys",
                "+@all")) {
            RedisStandaloneConfiguration address = new RedisStandaloneConfiguration(HOST, server.port());
            RedisCredentialsProviderFactory tokens = new RedisCredentialsProviderFactory() {
                @Override
                public RedisCredentialsProvider createCredentialsProvider(RedisConfiguration ignored) {
                    return RedisCredentialsProvider.from(() -> RedisCredentials.just("shop", token.get()));
                }
            };
            Config redisson = redisson(server.uri())
                    .setCredentialsResolver(
                            ignored -> CompletableFuture.completedFuture(new Credentials("shop", token.get())));

            for (RedisConnectionFactory factory : List.<RedisConnectionFactory>of(
                    new LettuceConnectionFactory(address,
                            LettuceClientConfiguration.builder().redisCredentialsProviderFactory(tokens).build()),
                    new JedisConnectionFactory(address, JedisClientConfiguration.builder()
                            .customize(client -> client
                                    .credentialsProvider(() -> new DefaultRedisCredentials("shop", token.get())))
                            .build()),
                    new RedissonConnectionFactory(redisson))) {
                issue(server, "first");
                with(factory).run(context -> {
                    assertLocks(context);
                    issue(server, "second");
                    assertLocks(context);
                });
            }
        }
    }

    @Test
    void theClientsCertificatesAndVerificationModeAreUsed(@TempDir Path folder) throws Exception {
        URL keys = certificateOfAnotherHost(folder);
        String pem = folder.resolve("redis.pem").toString();
        int port = Ports.next();
        assumeTrue(RedisServer.knowsTls(folder), "this redis-server is built without TLS");
        try (RedisServer ignored = RedisServer.startEncrypted(port, folder, "--tls-cert-file", pem, "--tls-key-file",
                pem, "--tls-ca-cert-file", pem)) {
            SslOptions tls = SslOptions.builder().truststore(keys, KEY_PASSWORD)
                    .keystore(keys, KEY_PASSWORD.toCharArray()).build();
            with(new LettuceConnectionFactory(new RedisStandaloneConfiguration(HOST, port),
                    LettuceClientConfiguration.builder()
                            .clientOptions(ClientOptions.builder().sslOptions(tls).build()).useSsl()
                            .verifyPeer(SslVerifyMode.CA).build()))
                    .run(RealStoresTest::assertLocks);
            with(new RedissonConnectionFactory(redisson("rediss://" + HOST + ":" + port).setSslTruststore(keys)
                    .setSslTruststorePassword(KEY_PASSWORD).setSslKeystore(keys).setSslKeystorePassword(KEY_PASSWORD)
                    .setSslVerificationMode(SslVerificationMode.CA_ONLY))).run(RealStoresTest::assertLocks);
        }
    }

    @Test
    void healthIsNotUpWhileTheServerRespondsButGrantsNothing(@TempDir Path folder) {
        try (RedisServer server = RedisServer.start(folder)) {
            with(new LettuceConnectionFactory(HOST, server.port()))
                    .withPropertyValues("highlander.restart-wait=true", "highlander.ttl=5m")
                    .run(context -> assertThat(health(context)).isEqualTo("WAITING"));
            with(new LettuceConnectionFactory(HOST, server.port())).run(context -> {
                assertThat(health(context)).isEqualTo("UP");
                server.raw(raw -> raw.configSet("min-replicas-to-write", "1"));
                assertThat(health(context)).isEqualTo("DOWN");
            });
        }
    }

    @Test
    void theNumberOfRedisReplicasCanBeSet(@TempDir Path folder) {
        try (RedisServer server = RedisServer.start(folder)) {
            // As a primary that has lost its only replica stores it.
            server.raw(raw -> raw.set("highlander:highlander-replicas", "1 earlier"));
            with(new LettuceConnectionFactory(HOST, server.port())).withPropertyValues("highlander.redis.replicas=0")
                    .run(context -> assertThat(health(context)).isEqualTo("UP"));
        }
    }

    @Test
    void aRoleThatMayNotCreateTheTablesStopsTheStart() {
        PostgresServer server = PostgresServer.shared();
        String database = server.emptyDatabase();
        server.execute(database, "create role unprivileged login; revoke create on schema public from public");
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(server.jdbcUrl(database));
        source.setUser("unprivileged");

        application.withBean(DataSource.class, () -> source).withPropertyValues("highlander.startup-timeout=3s")
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("permission denied",
                        "highlander.startup-timeout=0"));
    }

    private ApplicationContextRunner with(RedisConnectionFactory factory) {
        return application.withBean(RedisConnectionFactory.class, () -> factory);
    }

    private static Config redisson(String address) {
        Config config = new Config().setLazyInitialization(true).setNettyThreads(1);
        config.useSingleServer().setAddress(address);
        return config;
    }

    private void issue(RedisServer server, String next) {
        token.set(next);
        server.raw(raw -> {
            raw.aclSetuser("shop",
                    AclSetuserArgs.Builder.reset().on().addPassword(next).allKeys().allChannels().allCommands());
            return raw.clientKill(KillArgs.Builder.user("shop"));
        });
    }

    private static void assertLocks(ApplicationContext context) throws InterruptedException {
        assertThat(context.getBean(LeaseManager.class).tryRun("lock", ownership -> {})).isTrue();
    }

    private static String health(ApplicationContext context) {
        return context.getBean(StoreCheck.class).run().status();
    }

    /** A key store with a self-signed certificate, which is also written with its key to {@code redis.pem}. */
    private static URL certificateOfAnotherHost(Path folder) throws Exception {
        Path file = folder.resolve("keys.p12");
        assertThat(
                ChildProcesses.start(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair",
                        "-alias", "redis", "-keyalg", "EC", "-dname", "CN=elsewhere.example", "-ext", "bc=ca:true",
                        "-keystore", file.toString(),
                        "-storepass", KEY_PASSWORD)).waitFor())
                .isZero();
        KeyStore keys = KeyStore.getInstance(file.toFile(), KEY_PASSWORD.toCharArray());
        Files.writeString(folder.resolve("redis.pem"), pem("CERTIFICATE", keys.getCertificate("redis").getEncoded())
                + pem("PRIVATE KEY", keys.getKey("redis", KEY_PASSWORD.toCharArray()).getEncoded()));
        return file.toUri().toURL();
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + kind
                + "-----\n";
    }
}
