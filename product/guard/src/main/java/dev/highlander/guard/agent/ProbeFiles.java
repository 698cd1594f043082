package dev.highlander.guard.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The files through which the agent and the probes that {@code probe.c} wraps tell each other about readiness and hand-overs. */
record ProbeFiles(Path grantVolume, Path statusVolume) {
    /** Whether the readiness probe has passed under this gate. */
    boolean hasBeenReady(String gate) throws IOException {
        Path file = statusVolume.resolve("ready");
        if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file, NOFOLLOW_LINKS)) {
            return new String(in.readNBytes(gate.length()), StandardCharsets.ISO_8859_1).equals(gate);
        }
    }

    /** Whether an agent of this pod has let the readiness probe go ahead. */
    boolean hasStarted() {
        return Files.exists(grantVolume.resolve("started"));
    }

    Optional<String> unready() throws IOException {
        Path file = grantVolume.resolve("unready");
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    /** Makes the readiness probe fail with a message, or stops doing so. */
    void setUnready(Optional<String> reason) throws IOException {
        if (reason.isPresent()) {
            new MemoryFile(grantVolume.resolve("unready")).save(reason.get());
        } else {
            Files.deleteIfExists(grantVolume.resolve("unready"));
        }
    }

    /** Makes the liveness probe fail under this gate, so that the kubelet stops its container. */
    void failLiveness(String gate) throws IOException {
        Files.writeString(grantVolume.resolve("hand-over"), gate);
    }

    /** Whether the pod's revision has served. It outlasts a restart of the agent. */
    boolean isProven() {
        return Files.exists(grantVolume.resolve("proven"));
    }

    void setProven() throws IOException {
        Files.writeString(grantVolume.resolve("proven"), "");
    }
}
