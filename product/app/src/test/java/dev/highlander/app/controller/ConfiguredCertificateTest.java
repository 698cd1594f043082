package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.pki.ClusterPki;
import dev.highlander.testkit.ManualTime;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfiguredCertificateTest {
    @Test
    void theMetricFollowsARenewalAndLeavesOutAMissingFile(@TempDir Path folder) throws IOException {
        ManualTime time = new ManualTime();
        ClusterPki pki = ClusterPki.open(folder.resolve("pki"), List.of(), time.clock());
        PrometheusRegistry registry = new PrometheusRegistry();
        ConfiguredCertificate.exportExpiry(
                List.of(new ConfiguredCertificate("raft.tlsDir", folder.resolve("tls.crt"), false),
                        new ConfiguredCertificate("redis.caFile", folder.resolve("missing"), true)),
                registry);

        for (int year = 0; year < 2; year++) {
            pki.peer(folder, "a", List.of("127.0.0.1"));

            assertThat(((GaugeSnapshot) registry.scrape().get(0)).getDataPoints())
                    .extracting(point -> (long) point.getValue())
                    .containsExactly(time.clock().instant().plus(Duration.ofDays(365)).getEpochSecond());
            time.stepWallClock(Duration.ofDays(340));
        }
    }
}
