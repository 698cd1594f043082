package dev.highlander.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Manifests that the {@code inject} of a release wrote. */
@ExtendWith(EndToEnd.class)
class ReleasedInjectTest {
    private static final Path MANIFEST = Path.of("lab/e2e/src/test/resources/injected-by-0.2.0.yaml");
    private static final String IMAGE_0_3_0 = "k8-highlander:released-5f4ff3f0";

    /** Uses a 0.2.0 manifest with probes and a hook, changing only its image. */
    @Test
    @Tag(EndToEnd.CORE)
    void holderServesAndHandsOverToStandby(Cluster cluster) throws IOException {
        try (TestNamespace namespace = new TestNamespace(cluster, "released-inject")) {
            assertHandOver(namespace, Files.readString(MANIFEST).replace("PRODUCT_IMAGE", Release.IMAGE));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {IMAGE_0_3_0, Release.IMAGE})
    void aManifestOf030WorksUnderTheChartsPolicies(String agentImage, Release release) {
        Cluster cluster = release.cluster();
        long denials = cluster.guardPolicyDenials();
        Witness witness = new Witness(cluster);
        try (TestNamespace namespace = new TestNamespace(cluster, "released-inject")) {
            assertHandOver(namespace,
                    namespace.injectWith(IMAGE_0_3_0, EpochService.deployment("web", witness, false), "--keep-replicas")
                            .replace(IMAGE_0_3_0, agentImage));
        }
        assertThat(witness.overlaps()).isZero();
        assertThat(cluster.guardPolicyDenials()).isEqualTo(denials);
    }

    private static void assertHandOver(TestNamespace namespace, String manifest) {
        Cluster cluster = namespace.cluster();
        cluster.apply(namespace.name(), manifest);
        cluster.kubectl("rollout status deployment/web --timeout=3m -n " + namespace.name());
        long first = namespace.awaitServedEpochAbove(0);
        List<Pod> holders = cluster.pods(namespace.name(), "highlander.plexobject.io/role=holder");
        assertThat(holders).hasSize(1);

        cluster.client().resource(holders.getFirst()).delete();

        namespace.awaitServedEpochAbove(first);
        assertThat(namespace.pods("web")).allMatch(pod -> Cluster.restarts(pod) == 0, "never restarted");
    }
}
