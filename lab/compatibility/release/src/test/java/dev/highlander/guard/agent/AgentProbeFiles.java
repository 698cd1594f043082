package dev.highlander.guard.agent;

import java.io.IOException;
import java.nio.file.Path;

/** Opens the package-private {@link ProbeFiles} to the compatibility tests. */
public record AgentProbeFiles(Path grantVolume, Path statusVolume) {
    public boolean hasBeenReady(String gate) throws IOException {
        return new ProbeFiles(grantVolume, statusVolume).hasBeenReady(gate);
    }

    public void failLiveness(String gate) throws IOException {
        new ProbeFiles(grantVolume, statusVolume).failLiveness(gate);
    }
}
