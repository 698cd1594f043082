package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Helm reads only the chart's own folder, and Git may check out a symbolic link as a text file. So the chart has copies of the manifests that it
 * shares with kubectl users, which {@code scripts/generate} writes.
 */
@Tag("integration")
class ChartFilesTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"crds", "fencing", "guard",
        "../product/workloads/src/main/resources/dev/highlander/workloads/guard/storage",
        "../product/app/src/main/resources/dev/highlander/app/controller/admission",
        "../product/app/src/main/resources/dev/highlander/app/doctor/rights"})
    void theChartHasCurrentCopies(Path originals) throws IOException {
        Path copies = HelmRelease.CHART.resolve(String.valueOf(originals.getFileName()));
        List<Path> manifests = files(originals).stream().filter(file -> file.toString().endsWith(".yaml")).toList();
        if ("write".equals(System.getProperty("highlander.deploy"))) {
            for (Path file : files(Files.createDirectories(copies))) {
                Files.delete(copies.resolve(file));
            }
            copy(originals, manifests, copies);
        }

        assertThat(files(copies)).as("%s; run scripts/generate", copies).isNotEmpty().isEqualTo(manifests);
        assertThat(manifests).allSatisfy(file -> assertThat(copies.resolve(file))
                .as("a copy of deploy/%s; edit that, and run scripts/generate", originals.resolve(file))
                .hasSameTextualContentAs(originals.resolve(file)));
    }

    @Test
    void theChartHasNoSymbolicLink() throws IOException {
        try (Stream<Path> all = Files.walk(HelmRelease.CHART)) {
            assertThat(all.filter(Files::isSymbolicLink)).isEmpty();
        }
    }

    @Test
    void templatesReadFilesOnlyThroughTheHelperThatChecksThem() throws IOException {
        Path templates = HelmRelease.CHART.resolve("templates");
        for (Path file : files(templates)) {
            if (!file.endsWith("_helpers.tpl")) {
                assertThat(templates.resolve(file)).content().doesNotContain(".Files");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"guard/agent-policy.yaml", "guard/flow-schema.yaml", "fencing/epoch-policy.yaml",
        "fencing/fence-policy.yaml", "monitoring/alerts.yaml", "monitoring/dashboard.json"})
    void aMissingOrEmptyFileFailsTheRendering(String file) throws IOException {
        HelmRelease.copyWithoutCrds(folder);
        Map<String, String> values = Map.of("monitoring.prometheusRule.enabled", "true", "monitoring.dashboard.enabled",
                "true");
        try (TestCluster cluster = TestCluster.start()) {
            Files.writeString(folder.resolve(file), "\n");
            assertThatThrownBy(() -> HelmRelease.install(cluster, folder, "empty", "empty", values))
                    .hasMessageContaining(file + " is missing or empty");

            Files.delete(folder.resolve(file));
            assertThatThrownBy(() -> HelmRelease.install(cluster, folder, "missing", "missing", values))
                    .hasMessageContaining(file + " is missing or empty");
        }
    }

    @Test
    @Tag("long")
    void aPackageInstallsTheDefinitionsThePoliciesAndTheFlowSchema() throws IOException {
        new Helm(HelmRelease.CHART).packageIt().withDestination(folder).call();

        try (TestCluster cluster = TestCluster.start()) {
            HelmRelease release = HelmRelease.install(cluster, folder.resolve(files(folder).getFirst()), "packaged",
                    "packaged", Map.of());

            assertThat(release.manifest()).filteredOn(object -> object.getKind().equals("ValidatingAdmissionPolicy"))
                    .extracting(object -> object.getMetadata().getName().replace(".highlander.plexobject.io", ""))
                    .containsExactlyInAnyOrder("epoch", "fence", "agent.guard", "token.guard", "renewal.guard",
                            "lease.guard", "label.guard", "packaged-k8-highlander.packaged.volumes",
                            "packaged-k8-highlander-webhook.packaged",
                            "packaged-k8-highlander.packaged.ca-bundle");
            assertThat(release.manifest()).extracting(GenericKubernetesResource::getKind).contains("FlowSchema",
                    "PriorityLevelConfiguration");
            assertThat(cluster.client().apiextensions().v1().customResourceDefinitions().list().getItems())
                    .hasSameSizeAs(CustomResources.definitions());
        }
    }

    /** Relative to the folder. */
    private static List<Path> files(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).map(root::relativize).sorted().toList();
        }
    }

    private static void copy(Path from, List<Path> files, Path to) throws IOException {
        for (Path file : files) {
            Files.createDirectories(to.resolve(file).resolveSibling(""));
            Files.copy(from.resolve(file), to.resolve(file));
        }
    }
}
