package dev.highlander.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupCacheTest {
    @Test
    void aControllerIsTrainedInACheckoutWhoseLabIsNotBuilt(@TempDir Path home) throws IOException {
        Path jars = Files.createDirectories(home.resolve("cluster/app/target/highlander/lib"));
        Path jar = Files.createFile(jars.resolve("cluster.jar"));

        assertThat(StartupCache.clusterCommand(new Checkout(home), home.resolve("data")))
                .containsSequence("-cp", jar.toString());
    }
}
