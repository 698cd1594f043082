package dev.highlander.resources.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IncludeTest {
    private static final String WORKER = "workloads: {processes: [{name: worker, image: app}]}";

    @TempDir
    Path folder;

    @BeforeEach
    void createFolder() throws IOException {
        chmod(Files.createDirectory(folder.resolve("up.d")), "rwxr-xr-x");
        write("up.yaml", "namespace: apps\ninclude: up.d");
    }

    @Test
    void onlyVisibleYamlFilesAreIncluded() throws Exception {
        write("up.d/a.yaml", WORKER);
        write("up.d/b.yml", "x-image: &image app\nworkloads: {processes: [{name: other, image: *image}]}");
        write("up.d/.a.yaml", "{");
        write("up.d/a.yaml.dpkg-old", "{");
        HighlanderConfig config = load().config();
        assertThat(config.workloads()).map(workload -> workload.key().toString()).containsExactly("process apps/worker",
                "process apps/other");
        assertThat(config.removesUnlisted()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"''|b.yaml: this file is empty",
        "workloads: {processes: }|b.yaml:1:13: workloads.processes: has no value",
        "{port: 1, workloads: {}}|b.yaml:1:2: port: an included file has only", "workloads: []|expected a mapping",
        WORKER + "|up.d/a.yaml:1:25"})
    void oneInvalidFileRejectsAll(String text, String problem) throws IOException {
        write("up.d/a.yaml", WORKER);
        write("up.d/b.yaml", text);
        assertThatThrownBy(this::load).hasMessageContaining(problem);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "", "[up.d]", "up.d/*.yaml", "up.yaml"})
    void includeMustNameAFolder(String value) throws IOException {
        write("up.yaml", "include: " + value + "\nworkloads: {}");
        assertThatThrownBy(this::load).hasMessageContainingAll("up.yaml:1:", "folder");
    }

    @ParameterizedTest
    @ValueSource(strings = {"up.d", "links", "release", "release/app.yaml"})
    void rejectsFileWhosePathOthersCanWrite(String writable) throws Exception {
        chmod(Files.createDirectory(folder.resolve("links")), "rwxr-xr-x");
        chmod(Files.createDirectory(folder.resolve("release")), "rwxr-xr-x");
        write("release/app.yaml", WORKER);
        Files.createSymbolicLink(folder.resolve("links/current"), folder.resolve("release"));
        Files.createSymbolicLink(folder.resolve("up.d/a.yaml"), Path.of("../links/current/app.yaml"));
        assertThat(load().config().workloads()).hasSize(1);

        chmod(folder.resolve(writable), "rwxrwxr-x");
        assertThatThrownBy(this::load).hasMessageContaining("chmod go-w " + folder.resolve(writable).toRealPath());
    }

    @Test
    void theLimitsCountForAllFilesTogether() throws Exception {
        String values = "x-a: &a [" + "1,".repeat(400) + "]\nx-b: [" + "*a ,".repeat(300) + "]\n";
        for (String half : List.of("#".repeat(600_000) + "\n", values)) {
            write("up.d/a.yaml", half + WORKER);
            write("up.d/b.yaml", "workloads: {}");
            assertThat(load().config().workloads()).hasSize(1);
            write("up.d/b.yaml", half + "workloads: {}");
            assertThatThrownBy(this::load).hasMessageContainingAll("b.yaml", "in all files together");
        }
    }

    private LoadedConfig load() throws InvalidConfigException {
        return ConfigReader.load(new ConfigSources(Optional.of(folder.resolve("up.yaml")), Map.of(), Map.of(), "host"));
    }

    private void write(String name, String text) throws IOException {
        chmod(Files.writeString(folder.resolve(name), text), "rw-r--r--");
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }
}
