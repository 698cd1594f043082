package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.apiserver.http.HttpLimits;
import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.testkit.ManualTime;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process may outlive its one-year certificates. */
class CertificatesTest {
    private static final Duration HALF_A_DAY = Duration.ofHours(12);

    @TempDir
    Path folder;

    private final ManualTime time = new ManualTime();
    private final PrometheusRegistry metrics = new PrometheusRegistry();
    private ClusterPki pki;
    private HttpServer server;
    private Certificates certificates;

    @BeforeEach
    void start() throws IOException {
        pki = ClusterPki.open(folder.resolve("pki"), List.of(), time.clock());
        server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), pki.tls(),
                HttpLimits.defaults(), exchange -> exchange.respond(200, Map.of(), new byte[0]));
        certificates = Certificates.keep(pki, server, folder.resolve("kubeconfig"), metrics, time);
    }

    @AfterEach
    void close() {
        certificates.close();
        server.close();
    }

    @Test
    void keepsCertificatesUntilTheirLastMonth() throws Exception {
        X509Certificate shown = shown();
        String kubeconfig = kubeconfig();

        time.stepWallClock(Duration.ofDays(330));
        time.advance(HALF_A_DAY);

        await().during(Duration.ofMillis(200)).until(() -> shown().equals(shown) && kubeconfig().equals(kubeconfig));
    }

    @Test
    void renewsCertificatesInLastMonthWithoutRestart() throws Exception {
        X509Certificate shown = shown();
        String kubeconfig = kubeconfig();

        time.stepWallClock(Duration.ofDays(340));
        time.advance(HALF_A_DAY);

        await().until(() -> !shown().equals(shown) && !kubeconfig().equals(kubeconfig));
        assertThat(shown().getNotAfter()).isAfter(shown.getNotAfter());
        assertThat(shown().getSubjectX500Principal()).isEqualTo(shown.getSubjectX500Principal());
        assertThat(shown().getSubjectAlternativeNames()).hasSameElementsAs(shown.getSubjectAlternativeNames());
    }

    @Test
    void theKubeletPortPresentsTheRenewedCertificateToo() throws Exception {
        try (HttpServer _ = server) {
            server = HttpServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), pki.tls(),
                    HttpLimits.defaults(), exchange -> exchange.respond(200, Map.of(), new byte[0]));
            certificates.include(server);
            X509Certificate shown = shown();

            time.stepWallClock(Duration.ofDays(340));
            time.advance(HALF_A_DAY);

            await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> !shown().equals(shown));
        }
    }

    @Test
    void soAreTheServersOwnClientCertificatesAndTheMetricShowsIt() throws Exception {
        Supplier<Credential> proxy = pki.renewedClient("front-proxy-client", "front-proxy-client", List.of());
        long before = proxy.get().certificate().getNotAfter().toInstant().getEpochSecond();
        assertThat(expiries()).containsOnlyKeys("ca", "server", "admin", "front-proxy-client")
                .containsEntry("front-proxy-client", before);

        time.stepWallClock(Duration.ofDays(340));
        time.advance(HALF_A_DAY);

        await().atMost(Duration.ofSeconds(60)).until(() -> expiries().values().stream().allMatch(end -> end > before));
        assertThat(expiries()).containsEntry("front-proxy-client",
                proxy.get().certificate().getNotAfter().toInstant().getEpochSecond());
    }

    private Map<String, Long> expiries() {
        return ((GaugeSnapshot) metrics.scrape().get(0)).getDataPoints().stream()
                .collect(Collectors.toMap(point -> point.getLabels().getValue(0), point -> (long) point.getValue()));
    }

    @Test
    void andTheYearAfterAgain() throws Exception {
        for (int year = 0; year < 2; year++) {
            X509Certificate shown = shown();
            time.stepWallClock(Duration.ofDays(340));
            await().until(() -> {
                time.advance(HALF_A_DAY);
                return !shown().equals(shown);
            });
        }
    }

    private String kubeconfig() throws IOException {
        return Files.readString(folder.resolve("kubeconfig"));
    }

    /** The certificate that the server presents, unverified. */
    private X509Certificate shown() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[]{new Credulous()}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(),
                server.port())) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static final class Credulous implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
