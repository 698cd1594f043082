package dev.highlander.server.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.connect.KubernetesClients;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Pem;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.server.keys.ComponentKubeconfig;
import dev.highlander.server.keys.Renewals;
import dev.highlander.server.roles.Access;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The processes that {@code up} starts outlive their first certificates. */
@Tag("integration")
class ComponentCertificatesTest {
    private static final Duration ALMOST_A_YEAR = Duration.ofDays(340);
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path folder;
    /** TLS checks dates by the real clock, so the test's clock catches up with it. */
    private final ManualTime time = new ManualTime(Instant.now().minus(ALMOST_A_YEAR).minus(Duration.ofDays(2)));
    private final Renewals renewals = new Renewals(time);
    private final ClusterPki pki;
    /** Responds with the expiry of the client's certificate. */
    private final HttpServer server;

    ComponentCertificatesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        pki = ClusterPki.open(folder.resolve("pki"), List.of(), time.clock());
        server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), pki.tls(),
                HttpLimits.defaults(),
                exchange -> exchange.respond(200, Map.of(), Objects.requireNonNull(exchange.peer().certificate())
                        .getNotAfter().toInstant().toString().getBytes(StandardCharsets.UTF_8)));
    }

    @AfterEach
    void close() {
        renewals.close();
        server.close();
    }

    @Test
    void aRunningClientPresentsTheRenewedCertificate() throws IOException {
        Path kubeconfig = folder.resolve("scheduler.kubeconfig");
        renewals.add(new ComponentKubeconfig(Access.of("scheduler", List.of()), pki, url(), kubeconfig));
        try (KubernetesClient client = open(kubeconfig)) {
            Instant first = presented(client);

            reachTheLastMonth();

            awaitLater(client, first);
        }
    }

    @Test
    void aClientFollowsCertificateFilesAndNeverPresentsHalfOfARenewal() throws IOException {
        Path tls = folder.resolve("tls");
        pki.peer(tls, "client", List.of("127.0.0.1"));
        Path kubeconfig = Files.writeString(folder.resolve("kubeconfig"), """
                clusters: [{name: c, cluster: {server: "%s", certificate-authority: tls/ca.crt}}]
                users: [{name: u, user: {client-certificate: tls/tls.crt, client-key: tls/tls.key}}]
                contexts: [{name: c, context: {cluster: c, user: u}}]
                current-context: c
                """.formatted(url()));
        try (KubernetesClient client = open(kubeconfig)) {
            Instant first = presented(client);
            String oldKey = Files.readString(tls.resolve("tls.key"));
            reachTheLastMonth();
            pki.peer(tls, "client", List.of("127.0.0.1"));
            String newKey = Files.readString(tls.resolve("tls.key"));

            Files.writeString(tls.resolve("tls.key"), oldKey);
            assertThat(presented(client)).isEqualTo(first);
            try (KubernetesClient another = KubernetesClients.open(client.getConfiguration())) {
                assertThat(presented(another)).as("on a new connection").isEqualTo(first);
            }

            Files.writeString(tls.resolve("tls.key"), newKey);
            awaitLater(client, first);
        }
    }

    @Test
    void raftPeersAndTheirAdministratorGetNewCertificates() throws Exception {
        Path raft = folder.resolve("raft");
        assertThat(new ControllerParts(
                ConfigReader.read("c.yaml", "port: 0", new ConfigSources(Optional.empty(), Map.of(), Map.of(), "host"))
                        .config(),
                Optional.empty(),
                folder.resolve("kubeconfig"), ControllerGroup.of(3)).of(raft, renewals, time.clock())).hasSize(3);

        reachTheLastMonth();

        Instant renewed = time.clock().instant().plus(ALMOST_A_YEAR);
        for (String tls : List.of("controller-1/tls", "controller-2/tls", "controller-3/tls", "admin")) {
            await().atMost(LONG).ignoreExceptions().until(() -> Pem.certificates(raft.resolve(tls + "/tls.crt"))
                    .getFirst().getNotAfter().toInstant().isAfter(renewed));
        }
    }

    @Test
    void aRenewalThatFailsHoldsUpNoOtherAndIsTriedAgain() throws IOException {
        AtomicInteger failing = new AtomicInteger();
        AtomicInteger working = new AtomicInteger();
        renewals.add(() -> {
            if (failing.incrementAndGet() > 1) {
                throw new IOException("the disk is full");
            }
        });
        renewals.add(working::incrementAndGet);

        for (int runs : List.of(2, 3)) {
            int timers = time.timers();
            time.advance(Duration.ofHours(12));
            // A run sets the next timer only after its last renewal.
            await().atMost(LONG).until(() -> working.get() == runs && time.timers() >= timers);
        }
        assertThat(failing).hasValue(3);
    }

    private void reachTheLastMonth() {
        time.stepWallClock(ALMOST_A_YEAR);
        time.advance(Duration.ofHours(12));
    }

    /** Requests fail while the connection is replaced. */
    private void awaitLater(KubernetesClient client, Instant first) {
        await().atMost(LONG).ignoreExceptions().until(() -> {
            time.advance(Duration.ofMinutes(1));
            return presented(client).isAfter(first.plus(Duration.ofDays(300)));
        });
    }

    private URI url() {
        return URI.create("https://127.0.0.1:" + server.port());
    }

    private KubernetesClient open(Path kubeconfig) {
        return KubernetesClients.open(Kubeconfigs.read(kubeconfig, time.clock()), Duration.ofSeconds(6));
    }

    private static Instant presented(KubernetesClient client) {
        return Instant.parse(client.raw("/expiry"));
    }
}
