package dev.highlander.server.roles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.app.cli.Periodic;
import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Tls;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.testkit.ManualTime;
import dev.highlander.tls.PemCertificates;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeCertificateTest {
    @Test
    void theNodesServerPresentsACertificateThatIsWrittenWhileItRuns(@TempDir Path folder) throws Exception {
        ManualTime time = new ManualTime();
        ClusterPki pki = ClusterPki.open(folder.resolve("pki"), List.of(), InstantSource.system());
        Path kubeconfig = folder.resolve("kubeconfig");
        Credential first = write(pki, kubeconfig);
        Tls tls = NodeCertificate.read(Kubeconfigs.read(kubeconfig), kubeconfig);
        try (HttpServer server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls,
                HttpLimits.defaults(), exchange -> exchange.respond(200, Map.of(), new byte[0]));
                Periodic _ = NodeCertificate.follow(kubeconfig, () -> Kubeconfigs.read(kubeconfig), tls, server,
                        time)) {
            assertThat(presented(pki, server)).isEqualTo(first.certificate());

            Credential second = write(pki, kubeconfig);
            time.advance(Duration.ofMinutes(1));

            await().atMost(Duration.ofSeconds(60)).until(() -> presented(pki, server).equals(second.certificate()));
        }
    }

    private static Credential write(ClusterPki pki, Path kubeconfig) throws Exception {
        return Access.of("node:w1", List.of()).write(pki, List.of("127.0.0.1"), URI.create("https://127.0.0.1:1"),
                kubeconfig);
    }

    private static Certificate presented(ClusterPki pki, HttpServer server) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[]{PemCertificates.trusting(List.of(pki.authority().certificate()))}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(),
                server.port())) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
