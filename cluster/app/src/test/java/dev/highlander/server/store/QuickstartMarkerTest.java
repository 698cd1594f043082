package dev.highlander.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuickstartMarkerTest {
    @Test
    void onlyANewOrMarkedDirectoryHoldsNothingElse(@TempDir Path directory) throws IOException {
        assertThat(QuickstartMarker.holdsNothingElse(directory.resolve("new"))).isTrue();
        assertThat(QuickstartMarker.holdsNothingElse(directory)).isTrue();
        QuickstartMarker.set(directory, true);
        Files.writeString(directory.resolve("up.lock"), "1");
        assertThat(QuickstartMarker.holdsNothingElse(directory)).isTrue();
        QuickstartMarker.set(directory, false);
        assertThat(QuickstartMarker.holdsNothingElse(directory)).isFalse();
    }
}
