package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code helm upgrade --reuse-values} renders the new templates with the old chart's defaults, so every value that was added since is missing. Of the
 * old chart only those defaults matter; {@code released-values} has those of the latest release, and those of the first, which such upgrades pass on for ever.
 */
@Tag("integration")
class ChartUpgradeTest {
    private static final Path RELEASED = Path.of("src", "test", "resources", "released-values");
    private static final List<Map<String, String>> USER_VALUES = List.of(Map.of(),
            Map.of("redis.addr", "redis:6379", "redis.password", "secret", "monitoring.dashboard.enabled", "true"),
            Map.of("storageType", "raft", "raft.tls.existingSecret", "certificates", "rbac.namespaces[0]", "default"));

    /** A fresh install depends only on the user's values, so all releases are compared with the same one. */
    private static final Map<Map<String, String>, String> freshManifests = new HashMap<>();

    @SuppressWarnings("NullAway.Init") // filled before all tests
    private static TestCluster cluster;

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path oldChart;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static List<Arguments> releasesAndValues() throws IOException {
        try (Stream<Path> releases = Files.list(RELEASED)) {
            return releases.sorted()
                    .flatMap(defaults -> USER_VALUES.stream().map(values -> Arguments.of(defaults, values))).toList();
        }
    }

    @ParameterizedTest
    @Tag("long")
    @MethodSource("releasesAndValues")
    void anUpgradeThatReusesValuesEqualsAFreshInstall(Path oldDefaults, Map<String, String> userValues)
            throws IOException {
        Files.copy(oldDefaults, oldChart.resolve("values.yaml"));
        Files.writeString(oldChart.resolve("Chart.yaml"), "{apiVersion: v2, name: k8-highlander, version: 0.0.1}");
        Map<String, String> values = new HashMap<>(userValues);
        values.put("console.existingSecret", "tokens"); // generated ones are random

        HelmRelease release = HelmRelease.install(cluster, oldChart, "release", "system", values);
        release.upgrade(Map.of());
        String upgraded = release.manifestText();
        release.uninstall();
        String fresh = freshManifests.computeIfAbsent(values, ChartUpgradeTest::freshManifest);

        assertThat(upgraded).contains("serviceaccounts/token", "agent.guard.highlander", "kind: FlowSchema")
                .isEqualTo(fresh);
    }

    @Test
    void anUpgradeFailsIfItMovesATenantToAnotherNamespace() {
        HelmRelease release = HelmRelease.install(cluster, "moved", "moved", Map.of("tenant", "shop"));
        try {
            assertThatThrownBy(() -> release.upgrade(Map.of("namespace", "moved")))
                    .hasMessageContainingAll("namespace is moved", "tenant shop run with default", "uninstall");
            assertThatThrownBy(() -> release.upgrade(Map.of("tenants[0].name", "shop")))
                    .hasMessageContaining("namespace is shop");

            release.upgrade(Map.of("tenants[0].name", "shop", "tenants[0].namespace", "default", "tenants[1].name",
                    "moved"));
            assertThat(release.manifestText()).contains("namespace: \"moved\"");
        } finally {
            release.uninstall();
        }
    }

    /** {@code helm template} and Argo CD apply a rendering that has looked nothing up. */
    @Test
    void controllersThatAreRenderedForAnotherNamespaceCannotStart() {
        Map<String, String> values = Map.of("tenant", "shop", "namespace", "system");
        List<GenericKubernetesResource> moved = HelmRelease.objects(freshManifest(values));
        HelmRelease release = HelmRelease.install(cluster, "release", "system", Map.of("tenant", "shop"));
        try {
            Map<String, String> needed = requiredKey(moved);
            var pin = cluster.client().configMaps().inNamespace("system").withName(needed.get("name"));
            assertThat(pin.require().getData()).containsKey(requiredKey(release.manifest()).get("key"));

            assertThat(moved).filteredOn(object -> object.getMetadata().getName().equals(needed.get("name")))
                    .singleElement().satisfies(object -> assertThatThrownBy(
                            () -> cluster.client().resource(object).forceConflicts().serverSideApply())
                            .hasMessageContaining("immutable"));
            assertThat(pin.require().getData()).doesNotContainKey(needed.get("key"));
        } finally {
            release.uninstall();
        }
    }

    /** The name and key of the ConfigMap's entry without which the controllers' container does not start. */
    private static Map<String, String> requiredKey(List<GenericKubernetesResource> manifest) {
        GenericKubernetesResource controllers = manifest.stream()
                .filter(object -> object.getKind().equals("Deployment")).findFirst().orElseThrow();
        return controllers.get("spec", "template", "spec", "containers", 0, "env", 1, "valueFrom", "configMapKeyRef");
    }

    private static String freshManifest(Map<String, String> values) {
        HelmRelease release = HelmRelease.install(cluster, "release", "system", values);
        String manifest = release.manifestText();
        release.uninstall();
        return manifest;
    }
}
