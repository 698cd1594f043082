package dev.highlander.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageTest {
    @Test
    void onlyTheVolumesOfAClusterInMemoryAreEmptiedAtAStart(@TempDir Path home) throws IOException {
        try (DataDirectory directory = DataDirectory.take(home)) {
            Path kept = Files.createDirectories(new Storage.Journal().volumes(directory).resolve("claim"));
            Path forgotten = Files.createDirectories(new Storage.Memory().volumes(directory).resolve("claim"));

            assertThat(new Storage.Memory().volumes(directory)).isEqualTo(forgotten.getParent());
            assertThat(new Storage.Journal().volumes(directory)).isEqualTo(kept.getParent());
            assertThat(kept).exists();
            assertThat(forgotten).doesNotExist();
        }
    }
}
