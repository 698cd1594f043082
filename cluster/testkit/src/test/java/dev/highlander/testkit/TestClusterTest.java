package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testsupport.ProcessResult;
import dev.highlander.testsupport.Tools;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@HighlanderTest
class TestClusterTest {
    @Test
    void aTestGetsAClusterWithItsNamespaces(TestCluster cluster, KubernetesClient client) {
        client.resource(ClientContract.map("shared", "1")).create();

        assertThat(cluster.client().configMaps().withName("shared").get()).isNotNull();
        assertThat(client.namespaces().list().getItems())
                .extracting(namespace -> namespace.getMetadata().getName())
                .containsExactlyInAnyOrder("default", "kube-system", "kube-public", "kube-node-lease");
    }

    @Test
    void clustersKnowNothingOfEachOther(TestCluster cluster) {
        try (TestCluster other = TestCluster.start()) {
            other.client().resource(ClientContract.map("only-there", "1")).create();
            assertThat(cluster.client().configMaps().inNamespace("default").withName("only-there").get()).isNull();
        }
    }

    @Test
    void aUserWithoutPermissionIsRefused(TestCluster cluster) {
        assertThatThrownBy(() -> cluster.client("nobody").configMaps().inNamespace("default").list())
                .isInstanceOfSatisfying(KubernetesClientException.class,
                        refusal -> assertThat(refusal.getCode()).isEqualTo(403));
    }

    @Test
    void anImpersonatedUserHasOnlyItsOwnRights(KubernetesClient client) {
        KubernetesClient nobody = client
                .newClient(new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                        .withImpersonateUsername("nobody").build())
                .adapt(KubernetesClient.class);

        assertThatThrownBy(() -> nobody.secrets().list()).isInstanceOfSatisfying(KubernetesClientException.class,
                refusal -> assertThat(refusal.getCode()).isEqualTo(403));
        assertThat(client.secrets().list().getItems()).isEmpty();
    }

    @Test
    void aClosedClientLeavesTheOthersOpenUntilTheClusterCloses() {
        KubernetesClient left;
        try (TestCluster cluster = TestCluster.start()) {
            left = cluster.client();
            cluster.client().close();
            assertThat(left.getHttpClient().isClosed()).isFalse();
        }
        assertThat(left.getHttpClient().isClosed()).isTrue();
    }

    @Test
    void objectsCarryTheTimeOfTheTest() {
        ManualTime time = new ManualTime();
        time.advance(Duration.ofDays(31));
        try (TestCluster cluster = TestCluster.start(TestCluster.Options.defaults().in(time))) {
            assertThat(cluster.client().resource(ClientContract.map("timed", "1")).create().getMetadata()
                    .getCreationTimestamp()).isEqualTo("2026-02-01T12:00:00Z");
        }
    }

    @Test
    @Tag("integration")
    void kubectlReachesItByItsKubeconfig(TestCluster cluster) throws Exception {
        String program = Tools.require("kubectl").toString();
        cluster.client().resource(ClientContract.map("seen-by-kubectl", "1")).create();
        String output = ProcessResult.of(program, "--kubeconfig", cluster.kubeconfig().toString(),
                "get", "--raw", "/api/v1/namespaces/default/configmaps/seen-by-kubectl").successfulOutput();
        assertThat(output).contains("\"name\":\"seen-by-kubectl\"");
    }

    @Test
    void closingRemovesItsFiles() throws Exception {
        TestCluster cluster = TestCluster.start();
        Path kubeconfig = cluster.kubeconfig();
        assertThat(kubeconfig).exists();
        cluster.close();
        cluster.close();
        assertThat(kubeconfig.getParent()).doesNotExist();
    }

    @Test
    void askingForControllersNamesTheMissingDependency() {
        assertThatThrownBy(() -> TestCluster.withControllers(1)).hasMessageContaining("highlander-testkit-controllers");
    }
}
