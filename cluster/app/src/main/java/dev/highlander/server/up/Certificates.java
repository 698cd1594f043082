package dev.highlander.server.up;

import dev.highlander.controlplane.apiserver.http.HttpServer;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.pki.ClusterPki;
import dev.highlander.pki.Credential;
import dev.highlander.pki.Kubeconfig;
import dev.highlander.server.keys.Renewals;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Renews the API server's server and client certificates, and the administrator's kubeconfig, in their last month. */
final class Certificates implements AutoCloseable {
    private final ClusterPki pki;
    private final HttpServer server;
    private final List<HttpServer> otherServers = new CopyOnWriteArrayList<>();
    private final Path kubeconfig;
    private final Renewals renewals;
    /** Only used by one renewal at a time. */
    private @Nullable Credential administrator;

    private Certificates(ClusterPki pki, HttpServer server, Path kubeconfig, TimeSource time) {
        this.pki = pki;
        this.server = server;
        this.kubeconfig = kubeconfig;
        this.renewals = new Renewals(time);
    }

    /**
     * Writes the kubeconfig, exports the expiry metric and starts renewing.
     *
     * @param server presents the certificate of {@code pki}
     * @throws IOException if the kubeconfig cannot be written
     */
    static Certificates keep(ClusterPki pki, HttpServer server, Path kubeconfig, PrometheusRegistry metrics,
            TimeSource time) throws IOException {
        Certificates certificates = new Certificates(pki, server, kubeconfig, time);

        CertificateMetrics.register(metrics, pki::expiries);
        certificates.renewals.add(certificates::renew);
        return certificates;
    }

    /** Adds a server that presents the same certificate as the API server. */
    void include(HttpServer other) {
        otherServers.add(other);
    }

    private void renew() throws IOException {
        if (administrator == null) {
            writeKubeconfig();
        } else if (pki.authorityLasts()) {
            Credential shown = pki.server();
            try {
                pki.renew();
            } finally {
                if (!pki.server().equals(shown)) {
                    server.renew(pki.tls());
                    for (HttpServer other : otherServers) {
                        other.renew(pki.tls());
                    }
                }
            }
            writeKubeconfig();
        }
    }

    /** Does nothing if it already has the current certificate. */
    private void writeKubeconfig() throws IOException {
        Credential current = pki.client("admin", "highlander-admin", List.of("system:masters"));
        if (administrator != null && administrator.certificate().equals(current.certificate())) {
            return;
        }
        new Kubeconfig(URI.create("https://127.0.0.1:" + server.port()), pki.authority().certificate(), current)
                .write(kubeconfig);
        administrator = current;
    }

    @Override
    public void close() {
        renewals.close();
    }
}
