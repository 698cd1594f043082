package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manifest for who has neither Helm nor Kustomize is what the chart makes. */
@Tag("integration")
class PlainManifestTest {
    private static final Path FILE = Path.of("kubernetes", "deployment.yaml");
    private static final String HEAD = """
            # Three controllers that keep singletons running, for `kubectl apply -f`. In namespace k8-highlander, which must be there, with their
            # configuration in ConfigMap k8-highlander-config: docs/install.md.
            #
            # Generated from the chart in ../helm by:
            #   mvn -pl deploy -am test -Dtest=PlainManifestTest -Dsurefire.failIfNoSpecifiedTests=false -Dhighlander.deploy=write
            """;
    /** What only Helm has a use for. */
    private static final Pattern OF_HELM = Pattern.compile(
            "# Source: .*| +(helm.sh/chart|app.kubernetes.io/managed-by|app.kubernetes.io/version|checksum/settings): .*"
                    + "| +# Workloads are reloaded at run time.*|\\s*");
    /** It pins the chart's value {@code namespace}, which a file of the user's replaces here. */
    private static final Pattern NAMESPACE_PIN = Pattern.compile("(?s)# The controllers start only if.*?---\\n"
            + "| +# Nothing reads it\\..*?key: namespace\\.default\\n");

    @Test
    void plainManifestMatchesRenderedChart() throws Exception {
        try (TestCluster cluster = TestCluster.start()) {
            HelmRelease release = HelmRelease.installWithCrds(cluster, "k8-highlander", "k8-highlander",
                    Map.of("existingConfigMap", "k8-highlander-config", "console.bind", "127.0.0.1", "fencing.enabled",
                            "false", "guard.admissionPolicy", "false", "guard.flowSchema", "false",
                            "guard.label.enabled", "false", "rbac.keepStatusRole", "false"));
            String text = HEAD + NAMESPACE_PIN.matcher(release.manifestText()).replaceAll("").lines()
                    .filter(line -> !OF_HELM.matcher(line).matches())
                    .collect(Collectors.joining("\n", "", "\n"));
            if ("write".equals(System.getProperty("highlander.deploy"))) {
                Files.writeString(FILE, text);
            }
            assertThat(FILE).as("run scripts/generate").content().isEqualTo(text);
        }
    }
}
