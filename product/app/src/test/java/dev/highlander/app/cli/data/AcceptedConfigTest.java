package dev.highlander.app.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.ConfigOptions;
import dev.highlander.app.cli.UserError;
import dev.highlander.resources.config.LoadedConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AcceptedConfigTest {
    private static final String VALID = "workloads: {processes: [{name: worker, image: app}]}";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"workloads: {procesess: []}", "workloads: {", "", "workloads:\n  processes:\n"})
    void aFileThatAReloadWouldRejectIsReplacedByTheCopy(String broken) throws IOException {
        start(VALID);
        start(broken);
        LoadedConfig loaded = start(broken);

        assertThat(loaded.config().workloads()).hasSize(1);
        assertThat(loaded.config().removesUnlisted()).isFalse();
        assertThat(loaded.file()).contains(folder.resolve("up.yaml"));
        assertThat(start("workloads: {}").config().workloads()).isEmpty();
        assertThat(start(broken).config().workloads()).isEmpty();
    }

    @Test
    void withoutACopyTheFilesProblemIsThrown() {
        assertThatThrownBy(() -> start("workloads: {procesess: []}")).isInstanceOf(UserError.class)
                .hasMessageContainingAll("up.yaml", "procesess");
    }

    @Test
    void onlyItsOwnerCanReadTheCopy() throws IOException {
        start(VALID);
        assertThat(Files.getPosixFilePermissions(new AcceptedConfig(folder).path()))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    private LoadedConfig start(String text) throws IOException {
        AcceptedConfig accepted = new AcceptedConfig(folder);
        LoadedConfig loaded = accepted.loadOrFallBack(Files.writeString(folder.resolve("up.yaml"), text),
                new ConfigOptions(), Map.of());
        accepted.save(loaded);
        return loaded;
    }
}
