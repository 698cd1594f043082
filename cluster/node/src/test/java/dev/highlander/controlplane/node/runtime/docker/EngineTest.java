package dev.highlander.controlplane.node.runtime.docker;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineTest {
    /** It also shows that docker-java works with our version of its HTTP client, without the long tests' engine. */
    @Test
    void aMissingEngineIsReportedWithItsSocket(@TempDir Path folder) {
        Path socket = folder.resolve("docker.sock");

        assertThatIOException().isThrownBy(() -> Engine.connect(socket))
                .withMessageContaining("no Docker engine answers at " + socket);
    }
}
