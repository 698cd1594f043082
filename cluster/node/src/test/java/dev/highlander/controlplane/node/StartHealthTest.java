package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.UnmappableCharacterException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartHealthTest {
    @Test
    void onlyAForkOrAWriteInTheNodesFoldersCountsAgainstTheMachine(@TempDir Path directory) {
        StartHealth health = new StartHealth(directory, () -> "", InstantSource.fixed(Instant.EPOCH), () -> {});
        PodState work = new PodState();
        health.failed(work, new AccessDeniedException("/srv/host-path"));
        health.failed(work, new UnmappableCharacterException(1));
        assertThat(health.problem()).isEmpty();
        assertThat(work.machineFault).isEmpty();

        health.failed(work, new AccessDeniedException(directory.resolve("pods").toString()));
        assertThat(health.problem()).contains("AccessDenied").isEqualTo(work.machineFault);
        health.failed(work, new IOException("Cannot run program"));
        assertThat(health.problem()).isEqualTo("Cannot run program");
    }
}
