package dev.highlander.guard.agent;

import dev.highlander.guard.gate.GateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where an agent finds its pod's volumes. */
record PodFiles(Path grantVolume, Path statusVolume, Path credentials, Path podCredentials) {
    /** Those of a process that runs one pod's agent. */
    static final PodFiles OWN = new PodFiles(PodLayout.GRANT_VOLUME, PodLayout.STATUS_VOLUME, PodLayout.CREDENTIALS,
            PodLayout.POD_CREDENTIALS);

    /** Follows a folder's links to the volumes once, so that no renewal waits for the disk that has those links. */
    static PodFiles linkedFrom(Path folder) throws IOException {
        return new PodFiles(follow(folder, OWN.grantVolume), follow(folder, OWN.statusVolume),
                follow(folder, OWN.credentials), follow(folder, OWN.podCredentials));
    }

    GateFiles mainGate() {
        return new GateFiles(grantVolume.resolve(PodLayout.FILES.grantFile().getFileName()),
                statusVolume.resolve(PodLayout.FILES.statusFile().getFileName()));
    }

    Path started() {
        return grantVolume.resolve(PodLayout.AGENT_STARTED.getFileName());
    }

    Path warning() {
        return grantVolume.resolve(PodLayout.AGENT_WARNING.getFileName());
    }

    Path authorities() {
        Path ofPod = podCredentials.resolve("ca.crt");
        return Files.exists(ofPod) ? ofPod : credentials.resolve("ca.crt");
    }

    private static Path follow(Path folder, Path volume) throws IOException {
        return folder.resolve(volume.getFileName()).toRealPath();
    }
}
