package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HomeDirectoryTest {
    @Test
    void homeWinsUnlessOnlyTheAccountHasData(@TempDir Path home, @TempDir Path account) throws IOException {
        HomeDirectory directory = HomeDirectory.of(Map.of("HOME", home.toString()), account);
        assertThat(directory.data()).isEqualTo(home.resolve(".highlander"));

        Path earlier = Files.createDirectory(account.resolve(".highlander"));
        assertThat(directory.data()).isEqualTo(earlier);

        Path own = Files.createDirectory(home.resolve(".highlander"));
        assertThat(directory.data()).isEqualTo(own);
        assertThat(HomeDirectory.of(Map.of("HOME", ""), account).data()).isEqualTo(earlier);
    }
}
