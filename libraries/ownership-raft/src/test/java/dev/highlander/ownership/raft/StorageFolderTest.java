package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageFolderTest {
    @Test
    void aRelativeDirectoryIsResolvedAsTheSystemDoes(@TempDir Path folder) throws IOException {
        Path volume = Files.createDirectories(folder.resolve("disk/volume")).toRealPath();
        Path link = Files.createSymbolicLink(folder.resolve("link"), volume);
        Path relative = Path.of("").toRealPath().relativize(link).resolve("../raft");
        RaftConfig config = RaftConfig.builder("a", List.of(RaftMember.parse("a=127.0.0.1:7070"))).insecure()
                .dataDir(relative).build();

        assertThat(StorageFolder.of(config)).isDirectory().isEqualTo(volume.resolveSibling("raft"));
    }
}
