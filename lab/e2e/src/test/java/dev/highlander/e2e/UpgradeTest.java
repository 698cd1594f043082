package dev.highlander.e2e;

import static dev.highlander.e2e.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of docs/upgrade.md. */
@ExtendWith(EndToEnd.class)
@Order(EndToEnd.AFTER_SHARED)
class UpgradeTest {
    /** Holds the checkout {@code released-COMMIT} of the latest release. Its image is in the cluster, with that name as its tag. */
    static final Path RELEASED = Path.of(System.getProperty("e2e.released", ""));
    private static final String OLD_TAG = "released-07576f75";
    static final String APPLY_CRDS = "apply --server-side --force-conflicts -f deploy/crds";
    private static final String GO_ACCOUNT = "get serviceaccount k8-highlander -n k8-highlander -o jsonpath={.metadata.uid},{.metadata.annotations.cloud-identity}";

    private final Cluster cluster;

    UpgradeTest(Cluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void emptyCluster() {
        cluster.reset();
    }

    @Test
    void helmUpgradeFromAReleaseRestartsNoPod() {
        cluster.addVolumes(2);
        Release release = Release.install(cluster, RELEASED.resolve(OLD_TAG).resolve(Release.CHART).toString(), "old",
                "image: {tag: " + OLD_TAG + "}\nworkloads:\n" + Workloads.fileEntries("file").indent(2));

        assertUpgradeRestartsNoPod(release.controllers(), () -> {
            cluster.kubectl(APPLY_CRDS);
            cluster.helm(
                    "upgrade old " + Release.CHART + " -n old-system --reuse-values --set image.tag=" + Release.TAG,
                    "{}");
            cluster.kubectl("get -f deploy/guard");
        });
    }

    /** Without the guide's first step: the new controllers install the CRDs themselves. */
    @Test
    void kustomizeUpgradeFromAReleaseRestartsNoPod() {
        cluster.addVolumes(2);
        String config = "storageType: lease\nworkloads:\n" + Workloads.fileEntries("file").indent(2);
        cluster.kubectl("apply -k " + overlay(RELEASED.resolve(OLD_TAG), OLD_TAG, config));
        cluster.kubectl("apply -f " + RELEASED.resolve(OLD_TAG).resolve("deploy/fencing"));

        assertUpgradeRestartsNoPod(defaultControllers(),
                () -> cluster.kubectl("apply -k " + overlay(Path.of("").toAbsolutePath(), Release.TAG, config)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"helm", "kubectl"})
    void theObjectsOfTheGoControllerMayStay(String tool) throws IOException {
        try (StoreServer _ = StoreServer.redis(cluster)) {
            cluster.addVolumes(1);
            cluster.kubectl("apply -f lab/e2e/src/test/resources/go-installation.yaml");
            cluster.kubectl("create configmap k8-highlander-config -n k8-highlander", "--from-literal=config.yaml="
                    + "redis: {addr: '%s', password: %s}\nworkloads:\n%s".formatted(StoreServer.REDIS_ADDRESS,
                            StoreServer.PASSWORD, Workloads.fileEntries("file").indent(2)));
            cluster.kubectl("wait crds --all --for=condition=Established");
            cluster.apply("default", Workloads.process("resource"));
            String account = cluster.kubectl(GO_ACCOUNT);

            cluster.kubectl(APPLY_CRDS);
            cluster.kubectl("delete deployment k8-highlander -n k8-highlander");
            if (tool.equals("helm")) {
                assertThat(cluster.helm("install k8-highlander " + Release.CHART + " -n k8-highlander",
                        "existingConfigMap: k8-highlander-config"))
                        .contains("ServiceAccount k8-highlander was there already");
            } else {
                cluster.kubectl("annotate serviceaccount k8-highlander -n k8-highlander"
                        + " kubectl.kubernetes.io/last-applied-configuration-");
                cluster.kubectl("apply -f deploy/kubernetes/deployment.yaml -f deploy/fencing/");
            }

            Controllers controllers = defaultControllers();
            controllers.awaitHealthy(Workloads.names("file"));
            controllers.awaitHealthy("resource");
            controllers.assertNoCrashOrDenial();
            assertThat(cluster.kubectl(GO_ACCOUNT)).isEqualTo(account);
        }
    }

    private void assertUpgradeRestartsNoPod(Controllers controllers, Runnable upgrade) {
        String namespace = controllers.workloadNamespace();
        cluster.apply(namespace, Workloads.resources("resource"));
        controllers.awaitHealthy(Workloads.names("file", "resource"));
        Map<String, String> uids = cluster.workloadPodUids(namespace);
        assertThat(uids).hasSize(6);
        long epoch = controllers.epoch();

        upgrade.run();

        controllers.awaitReady();
        await("only new controllers")
                .untilAsserted(() -> assertThat(cluster.pods(controllers.namespace(), "app=k8-highlander"))
                        .extracting(pod -> pod.getSpec().getContainers().getFirst().getImage())
                        .containsOnly(Release.IMAGE));
        controllers.awaitHealthy(Workloads.names("file", "resource"));
        assertThat(controllers.epoch()).isGreaterThan(epoch);
        Workloads.assertCronJobRuns(controllers, "file-cron");
        // A second new leader finds what the first has written, and must leave it alone, too.
        controllers.handOver();
        controllers.awaitHealthy(Workloads.names("file", "resource"));
        await("unchanged pods").during(Duration.ofSeconds(10))
                .untilAsserted(() -> assertThat(cluster.workloadPodUids(namespace)).containsAllEntriesOf(uids));
        assertThat(cluster.pods(namespace, "managed-by=k8-highlander"))
                .filteredOn(pod -> pod.isMarkedForDeletion() || Cluster.restarts(pod) > 0).extracting(Cluster::name)
                .as("stopping or restarted pods").isEmpty();
        controllers.assertNoCrashOrDenial();
    }

    private Controllers defaultControllers() {
        return new Controllers(cluster, "k8-highlander", "deployment/k8-highlander", "default", "default").awaitReady();
    }

    /** A user's own kustomization on top of deploy/kubernetes of a checkout. */
    private Path overlay(Path checkout, String tag, String config) {
        Path folder = cluster.newDirectory("overlay-");
        try {
            Files.writeString(folder.resolve("config.yaml"), config);
            Files.writeString(folder.resolve("kustomization.yaml"),
                    """
                            resources: [%s]
                            images: [{name: k8-highlander, newTag: %s}]
                            configMapGenerator: [{name: k8-highlander-config, namespace: k8-highlander, behavior: replace, files: [config.yaml]}]
                            """
                            .formatted(folder.relativize(checkout.resolve("deploy/kubernetes")), tag));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return folder;
    }
}
