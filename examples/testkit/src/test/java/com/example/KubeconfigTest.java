package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.HighlanderTest;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

@HighlanderTest
class KubeconfigTest {
    @Test
    void anotherClientConnectsOverTls(TestCluster cluster) throws Exception {
        Config config = Config.fromKubeconfig(cluster.kubeconfig().toFile());
        SSLContext tls = SSLUtils.sslContext(SSLUtils.keyManagers(config), SSLUtils.trustManagers(config));
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
            HttpRequest request = HttpRequest.newBuilder(cluster.url().resolve("/api/v1/namespaces/default")).build();
            assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(200);
        }
    }
}
