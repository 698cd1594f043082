package dev.highlander.app.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.highlander.pki.Pem;
import dev.highlander.reconcile.ApiRequests;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.reconcile.informer.Informer;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients against a real API server, over TLS and HTTP/2. */
@Tag("integration")
class KubernetesClientsTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    private final TestCluster cluster = TestCluster.start();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void watchesAndRequestsGoOnAfterThePacketsOfTheirConnectionAreDropped() throws Exception {
        try (TestProxy network = new TestProxy(cluster.url().getPort(), "");
                KubernetesClient client = KubernetesClients.open(
                        Kubeconfigs.read(kubeconfig("server: https://127.0.0.1:" + network.port())),
                        Duration.ofSeconds(3));
                Informers informers = new Informers();
                SharedIndexInformer<ConfigMap> overWebSocket = client.configMaps().inNamespace("default").inform()) {
            Informer<ConfigMap> overHttp2 = informers.watch(client, ConfigMap.class).start();
            create("before");
            await().atMost(LONG).until(() -> overHttp2.get("default/before") != null
                    && overWebSocket.getStore().getByKey("default/before") != null);

            network.dropPackets();
            create("after");

            await().atMost(LONG).until(() -> overHttp2.get("default/after") != null
                    && overWebSocket.getStore().getByKey("default/after") != null);
            assertThat(client.configMaps().inNamespace("default").withName("after").get()).isNotNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "socks5"})
    void anAuthenticatingProxyWorksTogetherWithATlsServerName(String scheme) throws Exception {
        try (TestProxy proxy = new TestProxy(cluster.url().getPort(), "me:p@ss")) {
            assertThat(user(kubeconfig("server: https://api.invalid:6443", "tls-server-name: localhost",
                    "proxy-url: " + scheme + "://me:p%40ss@127.0.0.1:" + proxy.port()))).isEqualTo("test-admin");
            assertThat(proxy.targets).containsOnly("api.invalid:6443");
        }
    }

    @Test
    void theCertificateMustHaveTheTlsServerNameEvenIfItHasTheHost() throws Exception {
        Path file = kubeconfig("server: https://localhost:" + cluster.url().getPort(),
                "tls-server-name: other.invalid");

        assertThatThrownBy(() -> user(file)).hasStackTraceContaining("other.invalid");
    }

    @Test
    void anEcKeyInPkcs8IsRead() throws Exception {
        Path file = kubeconfig("server: " + cluster.url());
        Files.writeString(folder.resolve("key.pem"), pkcs8Key());
        Files.writeString(file, Files.readString(file).replaceFirst("client-key-data: .*", "client-key: key.pem"));

        assertThat(user(file)).isEqualTo("test-admin");
    }

    @Test
    void aPluginMayGiveAClientCertificate() throws Exception {
        Path answer = Files.writeString(folder.resolve("answer"),
                new ObjectMapper().writeValueAsString(Map.of("apiVersion",
                        "client.authentication.k8s.io/v1", "status",
                        Map.of("clientKeyData", pkcs8Key(), "clientCertificateData",
                                decoded(Kubeconfigs.read(cluster.kubeconfig()).getClientCertData())))));
        Path file = kubeconfig("server: " + cluster.url());
        Files.writeString(file, Files.readString(file).replaceFirst("client-key-data: .*", "").replaceFirst(
                "client-certificate-data: .*",
                "exec: {apiVersion: client.authentication.k8s.io/v1, command: cat, args: ['" + answer + "']}"));

        assertThat(user(file)).isEqualTo("test-admin");
    }

    @Test
    void theKubeconfigsAsFieldImpersonatesThatUser() throws Exception {
        Path file = kubeconfig("server: " + cluster.url());
        Files.writeString(file, Files.readString(file).replaceFirst("( *)client-key-data:", "$1as: jane\n$0"));

        assertThat(user(file)).isEqualTo("jane");
    }

    private void create(String name) {
        cluster.client().resource(new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName(name)
                .endMetadata().build()).create();
    }

    /** The administrator's kubeconfig, with these lines in place of the server's. */
    private Path kubeconfig(String... lines) throws IOException {
        return Files.writeString(folder.resolve("kubeconfig"), Files.readString(cluster.kubeconfig()).replaceFirst(
                "( *)server: .*", Arrays.stream(lines).map(line -> "$1" + line).collect(Collectors.joining("\n"))));
    }

    private String pkcs8Key() throws Exception {
        PrivateKey key = Pem.privateKey("kubeconfig",
                decoded(Kubeconfigs.read(cluster.kubeconfig()).getClientKeyData()));
        assertThat(key.getAlgorithm()).startsWith("EC");
        return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key.getEncoded())
                + "\n-----END PRIVATE KEY-----\n";
    }

    private static String decoded(String data) {
        return new String(Base64.getDecoder().decode(data), StandardCharsets.UTF_8);
    }

    /** The user as whom the API server authenticates the client. */
    private static String user(Path kubeconfig) throws IOException {
        Config config = new ConfigBuilder(Kubeconfigs.read(kubeconfig)).withRequestRetryBackoffLimit(0).build();
        try (KubernetesClient client = KubernetesClients.open(config)) {
            return new ObjectMapper()
                    .readTree(new ApiRequests(client).post("/apis/authentication.k8s.io/v1/selfsubjectreviews",
                            Map.of("apiVersion", "authentication.k8s.io/v1", "kind", "SelfSubjectReview")))
                    .at("/status/userInfo/username").asText();
        }
    }
}
