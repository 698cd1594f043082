package dev.highlander.resources.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.Workload;
import dev.highlander.resources.document.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as users of the Go controller have them, and files that must not prune. */
class GoFilesTest {
    private static final String ONE = "workloads:\n  processes:\n    - name: a\n      image: b\n";

    @Test
    void theGoControllersTopLevelKeysAreAccepted() throws InvalidConfigException {
        LoadedConfig loaded = read("""
                remainsFollower: yes
                allNamespaces: on
                terminationGracePeriod: 30s
                spanner: {projectID: "", instanceID: "", databaseID: ""}
                cluster: {kubeconfig: ~/.kube/config}
                """);
        assertThat(loaded.config().remainsFollower()).isTrue();
        assertThat(loaded.config().allNamespaces()).isTrue();
        assertThat(loaded.config().cluster().kubeconfig()).contains(Path.of("/home/me/.kube/config"));
        assertThat(loaded.warnings()).extracting(Problem::path).containsExactly("terminationGracePeriod");
    }

    @Test
    void rejectsUnsupportedOrInvalidSettingWithReason() {
        assertThatThrownBy(() -> read("storageType: spanner")).hasMessageContaining("Cloud Spanner is not supported");
        assertThatThrownBy(() -> read("terminationGracePeriod: soon")).hasMessageContaining("found `soon`");
        assertThatThrownBy(() -> read("{storageType: raft, raft: {members: 'a=h:1'}, remainsFollower: true}"))
                .hasMessageContaining("remainsFollower: found `true`, expected false with storageType `raft`");
    }

    @Test
    void fieldsBesideAReferenceAreTheFallbackIfTheyAreComplete() throws InvalidConfigException {
        LoadedConfig loaded = read("""
                workloads:
                  processes:
                    - {name: a, image: b, replicas: 1, workloadCRDRef: {kind: WorkloadProcess, name: c}}
                  cronJobs:
                    - {name: a, image: b, workloadCRDRef: {kind: WorkloadCronJob, name: c}}
                """);
        Workload process = loaded.config().workloads().getFirst();
        assertThat(process.spec().orElseThrow().template().image()).isEqualTo("b");
        assertThat(process.reference().orElseThrow().name()).isEqualTo("c");
        assertThat(loaded.config().workloads().getLast().spec()).isEmpty();
        assertThat(loaded.warnings()).singleElement().asString().endsWith("as a fallback they need schedule");
        assertThatThrownBy(() -> read(
                "workloads: {processes: [{name: a, imaeg: b, workloadCRDRef: {kind: WorkloadProcess, name: c}}]}"))
                .hasMessageContaining("workloads.processes[0].imaeg: unknown field");
    }

    @Test
    void theFileAtHomeIsFoundWithoutAFlag(@TempDir Path home) throws IOException, InvalidConfigException {
        Path file = Files.writeString(Files.createDirectory(home.resolve(".k8-highlander")).resolve("config.yaml"),
                ONE);
        LoadedConfig loaded = ConfigReader
                .load(new ConfigSources(Optional.empty(), Map.of("HOME", home.toString()), Map.of(), "host"));
        assertThat(loaded.file()).contains(file);
        assertThat(loaded.fileDigest()).isNotEmpty().isEqualTo(ConfigReader.digest(file));
    }

    @Test
    void anchorsLiveUnderKeysThatBeginWithX() throws InvalidConfigException {
        String text = "x-base: &b {image: b}\nworkloads: {processes: [{<<: *b, name: a}]}";
        assertThat(read(text).config().workloads().getFirst().spec().orElseThrow().template().image()).isEqualTo("b");
        assertThatThrownBy(() -> read(text.replace("x-base", "shared"))).hasMessageContaining("must begin with `x-`");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# ours\n", "---\n", "tenant: t\n", "workloads:\n", "workloads: null",
        "workloads:\n  processes:\n", "workloads:\n  processes:\n  services: []\n", ONE + "      env:\n",
        ONE + "      args:\n        -", ONE + "namespace:"})
    void anEmptyOrCutFileStartsAControllerThatDoesNotPrune(String text) throws InvalidConfigException {
        LoadedConfig loaded = read(text);
        assertThat(loaded.truncation()).isPresent();
        assertThat(loaded.config().removesUnlisted()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"workloads: {}", "workloads: {processes: []}", ONE, ONE + "---\n", "databaseURL:\n" + ONE,
        ONE + "      env:\n      args: [x]\n", ONE + "      env: null\n"})
    void completeFilePrunesUnlessDisabled(String text) throws InvalidConfigException {
        assertThat(read(text).config().removesUnlisted()).isTrue();
        assertThat(read("prune: false\n" + text).config().removesUnlisted()).isFalse();
    }

    @Test
    void theDigestOfWorkloadsIgnoresLayoutButNoValue() throws InvalidConfigException {
        String digest = read(ONE + "    - {name: c, image: b}").workloadsDigest();
        assertThat(read(
                "id: x # other\nworkloads: {services: [], processes: [{image: 'b', name: c}, {name: a, image: b}]}")
                .workloadsDigest()).isEqualTo(digest);
        assertThat(read(ONE + "    - {name: c, image: d}").workloadsDigest()).isNotEqualTo(digest);
        assertThat(read("id: x").workloadsDigest()).isNotEqualTo(read("workloads: {}").workloadsDigest());
    }

    private static LoadedConfig read(String text) throws InvalidConfigException {
        return ConfigReader.read("c.yaml", text,
                new ConfigSources(Optional.empty(), Map.of("HOME", "/home/me"), Map.of(), "host"));
    }
}
