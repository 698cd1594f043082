package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.ChildProcesses;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.FieldValidateable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The folders for {@code kubectl apply -k}, as Kustomize renders them.
 *
 * <p>Kustomize is a program that not every machine has. So what it made is kept under {@code src/test/resources/kustomized}, with a digest of
 * the files that it was made of: everywhere the test sees that nothing has changed since and that an API server takes it, and where
 * {@code kubectl} is installed, that Kustomize still makes the same.
 */
@Tag("integration")
class KustomizeTest {
    private static final Path RECORDED = Path.of("src", "test", "resources", "kustomized");
    private static final String HEAD = "# Rendered by `kubectl kustomize` from files with this digest; with -Dhighlander.deploy=write the test does it anew.\n# ";

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes", "kustomize/redis", "kustomize/postgres", "kustomize/multi-tenant",
        "kustomize/two-cluster/west", "kustomize/two-cluster/east", "raft/self-signed", "raft/self-signed-disk",
        "raft/cert-manager", "raft/cert-manager-disk"})
    void apiServerAcceptsKustomizeOutput(String variant) throws Exception {
        Path file = RECORDED.resolve(variant.replace('/', '-') + ".yaml");
        Optional<String> rendered = kustomize(variant);
        if ("write".equals(System.getProperty("highlander.deploy"))) {
            Files.createDirectories(RECORDED);
            Files.writeString(file, HEAD + digest() + "\n" + rendered.orElseThrow());
        }
        String text = Files.readString(file);
        assertThat(text).as(
                "a file has changed since: render it anew with -Dhighlander.deploy=write, where kubectl is installed")
                .startsWith(HEAD + digest() + "\n");
        rendered.ifPresent(now -> assertThat(HelmRelease.objects(now)).as("what Kustomize makes today")
                .isEqualTo(HelmRelease.objects(text)));
        take(HelmRelease.objects(text));
    }

    private static void take(List<GenericKubernetesResource> objects) {
        Set<String> names = new HashSet<>();
        try (TestCluster cluster = TestCluster.start()) {
            for (GenericKubernetesResource object : objects) {
                String namespace = object.getMetadata().getNamespace();
                assertThat(names.add(object.getKind() + " " + namespace + "/" + object.getMetadata().getName()))
                        .isTrue();
                // cert-manager's kinds are not there.
                if (!object.getApiVersion().startsWith("cert-manager.io/")) {
                    HasMetadata made = cluster.client().resource(object)
                            .fieldValidation(FieldValidateable.Validation.STRICT).serverSideApply();
                    assertThat(made.getMetadata().getUid()).isNotBlank();
                }
            }
        }
        assertThat(objects).extracting(GenericKubernetesResource::getKind).contains("Namespace", "ConfigMap",
                "ServiceAccount", "ClusterRole", "PodDisruptionBudget").containsAnyOf("Deployment", "StatefulSet");
    }

    /** Nothing where there is no kubectl. */
    private Optional<String> kustomize(String variant) throws Exception {
        Path answer = folder.resolve("kustomized.yaml");
        Process process;
        try {
            process = ChildProcesses
                    .start(new ProcessBuilder("kubectl", "kustomize", variant).redirectOutput(answer.toFile())
                            .redirectError(ProcessBuilder.Redirect.INHERIT));
        } catch (IOException e) {
            System.err.println("kubectl is not installed: " + variant + " is tried as it was rendered last");
            return Optional.empty();
        }
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isZero();
        return Optional.of(Files.readString(answer));
    }

    /** Of all files that any variant is made of. */
    private static String digest() throws Exception {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        for (String root : List.of("kubernetes", "kustomize", "raft")) {
            try (Stream<Path> files = Files.walk(Path.of(root))) {
                for (Path file : files.filter(each -> each.toString().endsWith(".yaml")).sorted().toList()) {
                    digest.update(file.toString().getBytes(StandardCharsets.UTF_8));
                    digest.update(Files.readAllBytes(file));
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
