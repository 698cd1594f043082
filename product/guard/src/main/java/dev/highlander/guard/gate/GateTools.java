package dev.highlander.guard.gate;

import dev.highlander.guard.internal.NativeGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folder that holds the gate. The gate is a static program, so it takes nothing from the image that it runs in. */
public record GateTools(Path folder) {
    /** The shell of Highlander's image. The gate does not need it. */
    public static final Path BASH = Path.of("/bin/bash");

    /** The gate, after {@link #install}. */
    public Path program() {
        return folder.resolve("highlander-gate");
    }

    /** Copies the gate into the folder. */
    public void install() throws IOException {
        NativeGate.install(program());
    }

    /** Lets the gate of a container run where it is not PID 1. For a runtime that ends all of a container's processes with the gate. */
    public void installSubreaper() throws IOException {
        link("subreaper");
    }

    private void link(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
        Files.createSymbolicLink(folder.resolve(name), program().getFileName());
    }
}
