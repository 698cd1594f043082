package dev.highlander.resources.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.document.Problems;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExamplesTest {
    private static final Path EXAMPLES = Path.of("..", "..", "examples");

    @ParameterizedTest
    @CsvSource({"quickstart.yaml", "quickstart-containers.yaml"})
    void theQuickstartIsSound(String file) throws InvalidConfigException {
        LoadedConfig loaded = ConfigReader
                .load(new ConfigSources(Optional.of(EXAMPLES.resolve(file)), Map.of(), Map.of(), "host"));
        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.config().storageType()).isEqualTo(StorageType.MEMORY);
        assertThat(loaded.config().workloads()).extracting(w -> w.key().name()).containsExactly("heartbeat",
                "now-and-then", "disk-report");
    }

    @Test
    void oneFileHasAllKinds() throws InvalidConfigException {
        LoadedConfig loaded = ConfigReader
                .load(new ConfigSources(Optional.of(EXAMPLES.resolve("all-kinds.yaml")), Map.of(), Map.of(), "host"));
        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.config().workloads()).extracting(w -> w.key().kind()).containsExactly(WorkloadKind.values());
    }

    @ParameterizedTest
    @CsvSource({"process.yaml, PROCESS", "cronjob.yaml, CRON_JOB", "service.yaml, SERVICE",
        "persistent.yaml, PERSISTENT"})
    void theCustomResourceOfEachKindIsSound(String file, WorkloadKind kind) throws IOException {
        WorkloadResource resource = new KubernetesSerialization().unmarshal(Files.readString(EXAMPLES.resolve(file)),
                CustomResources.type(kind));
        resource.getMetadata().setNamespace("default");
        Problems problems = new Problems();
        assertThat(resource.getSpec()).isInstanceOf(ObjectNode.class);
        assertThat(resource.read(problems)).isPresent();
        assertThat(problems.list()).isEmpty();
    }

    @Test
    void theSampleConfigurationNeedsNoOtherServer() throws InvalidConfigException {
        LoadedConfig loaded = ConfigReader.load(new ConfigSources(
                Optional.of(EXAMPLES.resolveSibling("config/config.yaml")), Map.of(), Map.of(), "host"));

        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.config().storageType()).isEqualTo(StorageType.LEASE);
        assertThat(loaded.config().workloads()).hasSize(1);
    }
}
