package dev.highlander.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.InstallCommand;
import com.marcnuri.helm.Release;
import com.marcnuri.helm.UpgradeCommand;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * The chart as Helm has installed it in a cluster: the real Helm, by its Go library, on a real connection.
 *
 * @param cluster where
 * @param name the release's name
 * @param namespace the release's namespace
 */
record HelmRelease(TestCluster cluster, String name, String namespace) {
    static final Path CHART = Path.of("helm", "k8-highlander");
    /** The CRDs are most of the chart's bytes, and Helm compresses the whole chart whenever it records a release, even with {@code --skip-crds}. */
    private static final Path WITHOUT_CRDS = temporaryCopyWithoutCrds();

    /**
     * As {@code helm install NAME CHART -n NAMESPACE --create-namespace --skip-crds --set …}.
     *
     * @throws IllegalStateException with what Helm has to say, if it refuses
     */
    static HelmRelease install(TestCluster cluster, String name, String namespace, Map<String, String> values) {
        return install(cluster, WITHOUT_CRDS, name, namespace, values);
    }

    /** The same with the chart's CRDs, which is slower. */
    static HelmRelease installWithCrds(TestCluster cluster, String name, String namespace, Map<String, String> values) {
        return install(cluster, CHART, name, namespace, values);
    }

    /** The same for another chart, in a folder or a package. */
    static HelmRelease install(TestCluster cluster, Path chart, String name, String namespace,
            Map<String, String> values) {
        InstallCommand command = new Helm(chart).install().withName(name).withNamespace(namespace).createNamespace()
                .withKubeConfig(kubeconfig(cluster));
        values.forEach(command::set);
        Release release = command.call();
        if (!"deployed".equals(release.getStatus())) {
            throw new IllegalStateException("release " + name + " is " + release.getStatus());
        }
        return new HelmRelease(cluster, name, namespace);
    }

    /** As {@code helm upgrade NAME CHART -n NAMESPACE --reuse-values --set …}. */
    void upgrade(Map<String, String> values) {
        UpgradeCommand command = new Helm(WITHOUT_CRDS).upgrade().withName(name).withNamespace(namespace).reuseValues()
                .withKubeConfig(kubeconfig(cluster));
        values.forEach(command::set);
        command.call();
    }

    /** As {@code helm uninstall NAME -n NAMESPACE}. */
    void uninstall() {
        Helm.uninstall(name).withNamespace(namespace).withKubeConfig(kubeconfig(cluster)).call();
    }

    /** The objects that were rendered last. */
    List<GenericKubernetesResource> manifest() {
        return objects(manifestText());
    }

    /** What was rendered last, from the Secret in which Helm keeps it. */
    String manifestText() {
        Secret kept = cluster.client().secrets().inNamespace(namespace).withLabel("owner", "helm")
                .withLabel("name", name).withLabel("status", "deployed").list().getItems().getFirst();
        byte[] zipped = Base64.getDecoder().decode(Base64.getDecoder().decode(kept.getData().get("release")));
        try (GZIPInputStream text = new GZIPInputStream(new ByteArrayInputStream(zipped))) {
            JsonNode release = new ObjectMapper().readTree(text);
            return release.get("manifest").asText();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The objects in a YAML stream. */
    static List<GenericKubernetesResource> objects(String text) {
        KubernetesSerialization yaml = new KubernetesSerialization();
        return Arrays.stream(text.split("(?m)^---$", -1))
                .filter(document -> document.lines().anyMatch(line -> !line.isBlank() && !line.startsWith("#")))
                .map(document -> yaml.unmarshal(document, GenericKubernetesResource.class)).toList();
    }

    /** Copies the chart, except for its CRDs, into an empty folder. */
    static void copyWithoutCrds(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(CHART)) {
            for (Path file : all.filter(Files::isRegularFile).map(CHART::relativize).toList()) {
                if (!file.startsWith("crds")) {
                    Files.createDirectories(folder.resolve(file).resolveSibling(""));
                    Files.copy(CHART.resolve(file), folder.resolve(file));
                }
            }
        }
    }

    private static Path temporaryCopyWithoutCrds() {
        try {
            Path folder = Files.createTempDirectory(Path.of("target"), "chart");
            copyWithoutCrds(folder);
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path kubeconfig(TestCluster cluster) {
        try {
            return cluster.kubeconfig();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
