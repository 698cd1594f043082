package dev.highlander.app.controller;

import dev.highlander.resources.config.HighlanderConfig;
import dev.highlander.resources.config.StorageType;
import dev.highlander.tls.PemCertificates;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A certificate file that the configuration names.
 *
 * @param setting the key that names it
 * @param bundle whether it holds alternative CAs, of which the last to expire counts; otherwise a chain, of which the first does
 */
public record ConfiguredCertificate(String setting, Path file, boolean bundle) {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredCertificate.class);

    /** The certificate files that the configuration uses. */
    public static List<ConfiguredCertificate> of(HighlanderConfig config) {
        List<ConfiguredCertificate> all = new ArrayList<>();
        config.console().tlsDir()
                .ifPresent(dir -> all.add(new ConfiguredCertificate("console.tlsDir", dir.resolve("tls.crt"), false)));
        config.console().clientCa().ifPresent(ca -> all.add(new ConfiguredCertificate("console.clientCA", ca, true)));
        if (config.storageType() == StorageType.REDIS) {
            config.redis().caFile().ifPresent(ca -> all.add(new ConfiguredCertificate("redis.caFile", ca, true)));
            config.redis().certFile()
                    .ifPresent(own -> all.add(new ConfiguredCertificate("redis.certFile", own, false)));
        }
        config.raft().tlsDir().filter(_ -> config.storageType() == StorageType.RAFT).ifPresent(dir -> {
            all.add(new ConfiguredCertificate("raft.tlsDir", dir.resolve("ca.crt"), true));
            all.add(new ConfiguredCertificate("raft.tlsDir", dir.resolve("tls.crt"), false));
        });
        return all;
    }

    /** The files are read at each scrape, so a renewal shows. */
    public static void exportExpiry(List<ConfiguredCertificate> certificates, PrometheusRegistry registry) {
        GaugeWithCallback.builder().name("k8_highlander_certificate_expiry_timestamp_seconds")
                .help("When a certificate that the configuration names expires, in seconds since 1970.")
                .labelNames("setting", "file").callback(gauge -> {
                    for (ConfiguredCertificate each : certificates) {
                        try {
                            gauge.call((double) each.expiry(), each.setting, each.file.toString());
                        } catch (IOException e) {
                            LOG.warn("event=certificate-unreadable setting={} reason=\"{}\"", each.setting,
                                    e.getMessage());
                        }
                    }
                }).register(registry);
    }

    private long expiry() throws IOException {
        LongStream ends = PemCertificates.read(file).stream()
                .mapToLong(certificate -> certificate.getNotAfter().toInstant().getEpochSecond());
        return (bundle ? ends.max() : ends.min()).orElseThrow();
    }
}
