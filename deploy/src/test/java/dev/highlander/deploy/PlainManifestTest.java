package dev.highlander.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The manifest for who has neither Helm nor Kustomize is what the chart makes. */
class PlainManifestTest {
    private static final Path FILE = Path.of("kubernetes", "deployment.yaml");
    private static final String HEAD = """
            # Three controllers that keep singletons running, for `kubectl apply -f`. In namespace k8-highlander, which must be there, with their
            # configuration in ConfigMap k8-highlander-config: docs/install.md.
            #
            # Made of the chart in ../helm; to write it anew:
            #   mvn -pl deploy -am test -Dtest=PlainManifestTest -Dsurefire.failIfNoSpecifiedTests=false -Dhighlander.deploy=write
            """;
    /** What only Helm has a use for. */
    private static final Pattern OF_HELM = Pattern.compile(
            "# Source: .*| +(helm.sh/chart|app.kubernetes.io/managed-by|app.kubernetes.io/version|checksum/settings): .*"
                    + "| +# Workloads are followed while running.*| +annotations:|\\s*");

    @Test
    void thePlainManifestIsWhatTheChartMakes() throws Exception {
        try (TestCluster cluster = TestCluster.start()) {
            HelmRelease release = HelmRelease.installWithCrds(cluster, "k8-highlander", "k8-highlander",
                    Map.of("existingConfigMap", "k8-highlander-config", "console.bind", "127.0.0.1", "fencing.enabled",
                            "false", "guard.admissionPolicy", "false", "guard.flowSchema", "false",
                            "guard.label.enabled", "false"));
            String text = HEAD + release.manifestText().lines().filter(line -> !OF_HELM.matcher(line).matches())
                    .collect(Collectors.joining("\n", "", "\n"));
            if ("write".equals(System.getProperty("highlander.deploy"))) {
                Files.writeString(FILE, text);
            }
            assertThat(FILE).as("write it anew as its head says").content().isEqualTo(text);
            assertThatTheManualShowsTheRoles(text);
        }
    }

    private static void assertThatTheManualShowsTheRoles(String manifest) throws IOException {
        StringBuilder roles = new StringBuilder();
        for (GenericKubernetesResource role : HelmRelease.objects(manifest)) {
            if (role.getKind().endsWith("Role")) {
                String namespace = role.getMetadata().getNamespace();
                roles.append("---\napiVersion: %s\nkind: %s\nmetadata: {name: \"%s\"%s}\nrules:\n".formatted(
                        role.getApiVersion(), role.getKind(), role.getMetadata().getName(),
                        namespace == null ? "" : ", namespace: " + namespace));
                for (Object rule : role.<List<Object>>get("rules")) {
                    roles.append("  - ").append(new KubernetesSerialization().asJson(rule)
                            .replaceAll("\"([a-zA-Z][\\w./-]*)\"", "$1").replace(",", ", ").replace(":[", ": ["))
                            .append('\n');
                }
            }
        }
        Path page = Path.of("..", "docs", "install.md");
        String start = "<!-- The roles are written by scripts/generate. -->\n```yaml\n";
        if ("write".equals(System.getProperty("highlander.deploy"))) {
            Files.writeString(page, Files.readString(page).replaceFirst(Pattern.quote(start) + "[^`]*",
                    Matcher.quoteReplacement(start + roles)));
        }

        assertThat(page).as("run scripts/generate").content(StandardCharsets.UTF_8).contains(start + roles + "```");
    }
}
