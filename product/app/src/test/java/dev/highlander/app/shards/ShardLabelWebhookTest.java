package dev.highlander.app.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.app.controller.admission.WebhookServer;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.pki.CertificateAuthority;
import dev.highlander.pki.Credential;
import dev.highlander.pki.OwnKey;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardNames;
import dev.highlander.sharding.labels.LabelSharder;
import dev.highlander.testkit.TestCluster;
import dev.highlander.tls.PemCertificates;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;

class ShardLabelWebhookTest {
    private static ConfigMap create(KubernetesClient client, String name, Map<String, String> labels) {
        return client.resource(new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace("default")
                .withLabels(labels).endMetadata().build()).create();
    }

    @Test
    void aRequestThatIsNoReviewIsRejectedAndTheServerGoesOn() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("test", InstantSource.system());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[]{PemCertificates.trusting(List.of(authority.certificate()))}, null);
        ObjectMapper json = new ObjectMapper();
        Credential own = authority.server(List.of("127.0.0.1"));
        try (WebhookServer server = WebhookServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new OwnKey(own.key(), List.of(own.certificate())), true,
                body -> json.writeValueAsBytes(json.readTree(body)));
                HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port()));
            assertThat(client.send(request.POST(BodyPublishers.ofString("{")).build(), BodyHandlers.discarding())
                    .statusCode()).isEqualTo(400);
            String large = "\"" + "x".repeat(1 << 20) + "\"";
            assertThat(client.send(request.POST(BodyPublishers.ofString(large)).build(), BodyHandlers.ofString())
                    .body()).isEqualTo(large);
        }
    }

    @Test
    void anObjectIsLabelledAtCreation() {
        ShardConfigSpec spec = Serialization.unmarshal("""
                metadata: {name: sites, namespace: default}
                spec: {sharded: [{apiVersion: v1, kind: ConfigMap, labelSelector: {matchLabels: {app: site}}}]}
                """, ShardConfig.class).read(new Problems()).orElseThrow();
        try (TestCluster cluster = TestCluster.start(); SystemTime time = new SystemTime("test-time")) {
            KubernetesClient client = cluster.client();
            client.resource(new LeaseBuilder().withNewMetadata().withName("a").withNamespace("default")
                    .withLabels(Map.of(ShardNames.CONFIG, "sites")).endMetadata().withNewSpec()
                    .withHolderIdentity("a").withLeaseDurationSeconds(3600).endSpec().build()).create();
            try (LabelSharder sharder = LabelSharder.start(client, "default", "sites", spec, time);
                    ShardLabelWebhook _ = ShardLabelWebhook.start(client, sharder,
                            new ShardLabelWebhook.Place("default", "sites", spec.sharded(), "127.0.0.1", 0),
                            InstantSource.system())) {
                ConfigMap first = create(client, "first", Map.of("app", "site"));
                await().until(() -> client.resource(first).get().getMetadata()
                        .getLabels().containsKey(sharder.names().shard()));

                ConfigMap second = create(client, "second", Map.of("app", "site"));
                assertThat(second.getMetadata().getLabels()).containsEntry(sharder.names().shard(), "a");
                assertThat(second.getMetadata().getAnnotations()).containsEntry(sharder.names().epoch(), "1");
                ConfigMap other = create(client, "other", Map.of("app", "other"));
                assertThat(other.getMetadata().getLabels()).doesNotContainKey(sharder.names().shard());
            }
            assertThat(client.admissionRegistration().v1().mutatingWebhookConfigurations().list().getItems())
                    .as("nobody is asked any more").isEmpty();
        }
    }
}
