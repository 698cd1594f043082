package dev.highlander.controlplane.node.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.controlplane.node.files.MemoryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class MemoryDirectoryTest {
    @Test
    void aDirectoryThatAnotherUserHasPutInItsPlaceIsNeitherUsedNorDeleted(@TempDir Path volumes) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
        Path first = MemoryDirectory.open(volumes);
        try {
            assertThat(MemoryDirectory.open(volumes)).isEqualTo(first);
            Files.setAttribute(first, "unix:uid", 1);

            MemoryDirectory.delete(volumes);
            assertThat(first).exists();
            assertThat(MemoryDirectory.open(volumes)).isNotEqualTo(first);
        } finally {
            MemoryDirectory.delete(volumes);
            Files.deleteIfExists(first);
        }
    }
}
