package dev.highlander.controlplane.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.internal.LogFiles.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {
    @Test
    void aTailCountsLinesAcrossBlocksAndFiles(@TempDir Path log) throws IOException {
        Files.writeString(LogFiles.path(log, 3), "a\n" + "b".repeat(200_000) + "\n");
        Files.writeString(LogFiles.path(log, 4), "");
        Files.writeString(LogFiles.path(log, 5), "c\n\nunfinished");

        assertThat(LogFiles.tail(log, 0)).isEqualTo(new Position(5, 13));
        assertThat(LogFiles.tail(log, 1)).isEqualTo(new Position(5, 3));
        assertThat(LogFiles.tail(log, 2)).isEqualTo(new Position(5, 2));
        assertThat(LogFiles.tail(log, 3)).isEqualTo(new Position(5, 0));
        assertThat(LogFiles.tail(log, 4)).isEqualTo(new Position(3, 2));
        assertThat(LogFiles.tail(log, 5)).isEqualTo(new Position(3, 0));
        assertThat(LogFiles.tail(log, 6)).isEqualTo(new Position(3, 0));
    }
}
