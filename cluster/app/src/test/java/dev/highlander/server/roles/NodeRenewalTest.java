package dev.highlander.server.roles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.cli.Closing;
import dev.highlander.app.connect.KubernetesClients;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Kubeconfig;
import dev.highlander.reconcile.connection.Kubeconfigs;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class NodeRenewalTest {
    private static final InstantSource NOW = InstantSource.system();
    private static final List<String> NODES = List.of("system:nodes");
    private static final List<String> ADDRESSES = List.of("192.0.2.7", "w1.example.com");

    private final Closing closing = new Closing();
    private final Path folder;
    /** Its certificates are 300 days old. */
    private final CertificateAuthority earlier;
    private final URI url;

    NodeRenewalTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        earlier = ClusterPki.open(folder.resolve("pki"), List.of(), InstantSource.offset(NOW, Duration.ofDays(-300)))
                .authority();
        ClusterPki pki = ClusterPki.open(folder.resolve("pki"), List.of(), NOW);
        SystemTime time = closing.add("time", new SystemTime("renewal"));
        ApiServer api = closing.add("api",
                ApiServer.over(closing.add("store", MemoryStore.open(StoreOptions.defaults())),
                        ApiServerOptions.defaults(time).withAuthority(pki.authority())));
        url = URI.create("https://127.0.0.1:"
                + closing.add("http", HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        pki.tls(), HttpLimits.defaults(), api.handler())).port());
    }

    @AfterEach
    void close() {
        closing.close();
    }

    @Test
    void aNodeGetsAnotherYearAndKeyForTheSameNames() throws Exception {
        Credential old = earlier.member("system:node:w1", NODES, ADDRESSES);
        Path file = kubeconfig(old);
        NodeRenewal renewal = renewal(file, file, NOW);

        X509Certificate renewed = await().atMost(Duration.ofSeconds(60)).until(() -> {
            renewal.run();
            return NodeCertificate.read(Kubeconfigs.read(file), file).chain().getFirst();
        }, certificate -> !certificate.equals(old.certificate()));
        renewal.run();

        assertThat(renewed.getNotAfter().toInstant()).isAfter(NOW.instant().plus(Duration.ofDays(364)));
        assertThat(renewed.getPublicKey()).isNotEqualTo(old.certificate().getPublicKey());
        assertThat(renewed.getSubjectAlternativeNames())
                .containsExactlyElementsOf(old.certificate().getSubjectAlternativeNames());
        assertThat(renewed.getExtendedKeyUsage()).isEqualTo(old.certificate().getExtendedKeyUsage());
        assertThat(client(file).certificates().v1().certificateSigningRequests().list().getItems()).hasSize(1);
    }

    @Test
    void noOtherCertificateIsRenewed() throws Exception {
        Path own = kubeconfig(earlier.member("system:node:w1", NODES, ADDRESSES));
        for (String node : List.of("system:node:w1", "system:node:w2")) {
            assertRefused(own, kubeconfig(earlier.member(node, NODES, List.of("kubernetes"))), "was sent with");
        }
        Path superuser = kubeconfig(
                earlier.member("system:node:w1", List.of("system:nodes", "system:masters"), ADDRESSES));
        assertRefused(superuser, superuser, "only the node certificate");
        Path clientOnly = kubeconfig(earlier.client("system:node:w1", NODES));
        assertRefused(clientOnly, clientOnly, "not both a server and a client");
    }

    @Test
    void anExpiredCertificateIsNamed() throws Exception {
        Path file = kubeconfig(earlier.member("system:node:w1", NODES, ADDRESSES));

        assertThatThrownBy(renewal(file, file, InstantSource.offset(NOW, Duration.ofDays(70)))::run)
                .hasMessageContainingAll(file + " expired at", "highlander kubeconfig node:");
    }

    private void assertRefused(Path sender, Path renewed, String reason) {
        NodeRenewal renewal = renewal(sender, renewed, NOW);
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThatThrownBy(renewal::run).hasMessageContaining(reason));
    }

    private NodeRenewal renewal(Path sender, Path renewed, InstantSource clock) {
        return new NodeRenewal(client(sender), renewed, () -> Kubeconfigs.read(renewed), clock);
    }

    private KubernetesClient client(Path file) {
        return closing.add("client", KubernetesClients.open(Kubeconfigs.read(file)));
    }

    private Path kubeconfig(Credential credential) throws IOException {
        Path file = Files.createTempFile(folder, "node", ".kubeconfig");
        new Kubeconfig(url, earlier.certificate(), credential).write(file);
        return file;
    }
}
