package dev.highlander.guard.agent;

import dev.highlander.guard.gate.GateFiles;
import java.nio.file.Files;
import java.nio.file.Path;

/** Where an agent finds its pod's volumes. */
record PodFiles(Path grantVolume, Path statusVolume, Path credentials, Path podCredentials) {
    /** Those of a process that runs one pod's agent. */
    static final PodFiles OWN = new PodFiles(PodLayout.GRANT_VOLUME, PodLayout.STATUS_VOLUME, PodLayout.CREDENTIALS,
            PodLayout.POD_CREDENTIALS);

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
}
