package dev.highlander.server.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.Syncs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFolderTest {
    @Test
    void restoredKeysReplaceTheOldOnesAndSurviveAPowerCut(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("old.key"), "old");
        KeyFolder keys = new KeyFolder(folder);

        List<Path> synced = Syncs.during(() -> keys.replaceWith(Map.of("ca.key", "restored")));

        assertThat(keys.read()).isEqualTo(Map.of("ca.key", "restored"));
        assertThat(synced).contains(folder);
    }
}
