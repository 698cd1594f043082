package dev.highlander.app.connect;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClustersTest {
    @Test
    @Tag("long")
    void aFirstRequestOnADeadConnectionCountsAsRetryable() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                KubernetesClient client = KubernetesClients.open(new ConfigBuilder().withAutoConfigure(false)
                        .withMasterUrl("http://127.0.0.1:" + silent.getLocalPort()).withRequestTimeout(120_000)
                        .withRequestRetryBackoffLimit(0).build(), Duration.ofSeconds(3))) {
            assertThatExceptionOfType(KubernetesClientException.class).isThrownBy(client::getKubernetesVersion)
                    .withStackTraceContaining("reconnecting").matches(Clusters::isSlow);
        }
    }
}
