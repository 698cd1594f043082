package dev.highlander.ownership.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.postgres.Connections;
import dev.highlander.testsupport.ProcessResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates and keys as OpenSSL makes them and libpq takes them. */
@SuppressWarnings("NullAway.Init") // set before all tests
@Tag("integration")
class TlsTest {
    @TempDir
    static Path folder;
    private static Server server;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "needs the package openssl");
        for (String name : List.of("ca", "other-ca", "server", "ec")) {
            openssl("ecparam -name prime256v1 -genkey -out " + name + ".key");
        }
        openssl("genrsa -traditional -out rsa.key 2048");
        openssl("req -x509 -key ca.key -subj /CN=ca -out ca.crt");
        openssl("req -x509 -key other-ca.key -subj /CN=ca -out other-ca.crt");
        openssl("req -x509 -CA ca.crt -CAkey ca.key -key server.key -subj /CN=localhost -out server.crt");
        for (String name : List.of("ec", "rsa")) {
            openssl("req -x509 -CA ca.crt -CAkey ca.key -key " + name + ".key -subj /CN=ann -out " + name + ".crt");
            openssl("pkcs8 -topk8 -nocrypt -in " + name + ".key -out " + name + "-pkcs8.key");
        }
        openssl("pkcs8 -topk8 -passout pass:sesame -in ec.key -out ec-encrypted.key");
        openssl("pkcs8 -topk8 -nocrypt -outform DER -in rsa.key -out rsa.pk8");
        server = Server.in(folder);
        server.execute("postgres",
                "create role ann login superuser; create role bob login superuser password 'sesame'");
        Files.writeString(folder.resolve("data/pg_hba.conf"), """
                hostssl all ann 127.0.0.1/32 cert
                host all bob 127.0.0.1/32 scram-sha-256
                host all all 127.0.0.1/32 trust
                local all all trust
                """);
        Files.writeString(folder.resolve("data/postgresql.auto.conf"), """
                ssl = on
                ssl_ca_file = '%1$s/ca.crt'
                ssl_cert_file = '%1$s/server.crt'
                ssl_key_file = '%1$s/server.key'
                unix_socket_directories = '%1$s'
                """.formatted(folder));
        server.stop();
        server.startAgain();
    }

    private static void openssl(String arguments) throws Exception {
        ProcessResult.of(new ProcessBuilder(("/usr/bin/openssl " + arguments).split(" ", -1))
                .directory(folder.toFile())).successfulOutput();
    }

    @AfterAll
    static void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    private static String settings(String more) {
        return "host=127.0.0.1 port=" + server.port() + " dbname=postgres " + more.replace("@", folder + "/");
    }

    private static PostgresDoctor.Finding connect(String more) {
        return PostgresDoctor.examine(PostgresLeaseStoreConfig.builder(settings(more))
                .responseTimeout(Duration.ofMinutes(1)).build()).getFirst();
    }

    private static void assertConnects(String more) {
        PostgresDoctor.Finding found = connect(more);
        assertThat(found.severity()).as("%s: %s", more, found).isEqualTo(PostgresDoctor.Severity.OK);
    }

    @Test
    void requireWithARootCertificateVerifiesTheServer() {
        assertConnects("user=postgres sslmode=require");
        assertConnects("user=postgres sslmode=require sslrootcert=@ca.crt");
        assertThat(connect("user=postgres sslmode=require sslrootcert=@other-ca.crt").message()).contains("SSL error");
        assertThat(
                connect("user=ann sslmode=require sslrootcert=@other-ca.crt sslcert=@ec.crt sslkey=@ec.key").message())
                .contains("SSL error");
        assertThat(connect("user=postgres sslrootcert=system").message()).contains("SSL error");
    }

    @Test
    void verifyFullChecksTheNameAlsoWithAClientKey() {
        String client = "user=ann sslmode=verify-full sslrootcert=@ca.crt sslcert=@ec.crt sslkey=@ec.key";
        assertThat(connect(client).message()).contains("could not be verified");
        assertConnects(client + " host=localhost");
    }

    @Test
    void clientKeysMayHaveEveryUsualForm() {
        for (String key : List.of("rsa.key", "rsa-pkcs8.key", "rsa.pk8", "ec.key", "ec-pkcs8.key",
                "ec-encrypted.key sslpassword=sesame")) {
            assertConnects("user=ann sslmode=require sslrootcert=@ca.crt sslcert=@" + key.split("[.-]", 2)[0]
                    + ".crt sslkey=@" + key);
        }
        assertThat(connect("user=ann sslmode=require sslcert=@ec.crt sslkey=@ec-encrypted.key").message())
                .contains("ec-encrypted.key is encrypted; give sslpassword");
        assertThat(connect("user=ann sslmode=require sslcert=@ec.crt sslkey=@rsa.key").message())
                .contains("rsa.key is not the EC key of sslcert");
    }

    @Test
    void thePasswordMayComeFromTheEnvironment() throws SQLException {
        PostgresUrl url = PostgresUrl.parse(settings("user=bob"), Map.of("PGPASSWORD", "sesame"));

        try (Connection connection = Connections.source(url.jdbcUrl(), url.properties(), Duration.ofMinutes(1))
                .getConnection()) {
            assertThat(connection.getMetaData().getUserName()).isEqualTo("bob");
        }
        assertThat(connect("user=bob password=wrong").message()).contains("login refused").doesNotContain("wrong");
    }

    @Test
    void aStoreWorksOverAUnixSocket() {
        PostgresLeaseStoreConfig config = PostgresLeaseStoreConfig.builder(settings("user=postgres host=" + folder))
                .sessionWatch(true).responseTimeout(Duration.ofSeconds(20)).build();
        try (PostgresLeaseStore store = PostgresLeaseStore.open(config, Server.TIME)) {
            assertThat(Server.call(store.acquire(LeaseName.of("a"), HolderId.of("ann", "1"), Duration.ofMinutes(1))))
                    .isEqualTo(new LeaseAnswer.Granted(new Epoch(1)));
            await().atMost(Duration.ofSeconds(60)).until(() -> !server.query("postgres",
                    "select pid from leader_sessions join pg_stat_activity using (pid) where client_port = -1")
                    .isEmpty());
        }
        assertThat(connect("user=postgres host=/nowhere").message()).contains("socket /nowhere/.s.PGSQL.");
    }
}
