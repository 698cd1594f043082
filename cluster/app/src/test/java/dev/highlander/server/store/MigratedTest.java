package dev.highlander.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.Syncs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigratedTest {
    @Test
    void theMarkOfAJournalIsSynced(@TempDir Path folder) throws IOException {
        assertThat(Syncs.during(() -> Migrated.mark(folder.resolve("store"), "a database"))).contains(folder);
    }
}
