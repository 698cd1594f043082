package dev.highlander.guard.gate;

import dev.highlander.guard.internal.NativeGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The folder that holds the gate. The gate is a static program, so it takes nothing from the image that it runs in. */
public record GateTools(Path folder) {
    /** The shell of Highlander's image. The gate does not need it. */
    public static final Path BASH = Path.of("/bin/bash");

    /** The gate, after {@link #install}. */
    public Path program() {
        return folder.resolve("highlander-gate");
    }

    /** Copies the gate into the folder, also under the name by which version 0.2.0's commands run it. */
    public void install() throws IOException {
        NativeGate.install(program());
        link("ld.so");
    }

    /** Lets the gate of a container run where it is not PID 1. For a runtime that ends all of a container's processes with the gate. */
    public void installSubreaper() throws IOException {
        link("subreaper");
    }

    /** The gate of a container, as version 0.2.0 wrote its command; {@link GateFiles#arguments} follow. */
    public List<String> gate() {
        return legacyCommand("gate.sh");
    }

    /** A probe, as version 0.2.0 wrote its command. */
    public List<String> probe() {
        return legacyCommand("probe.sh");
    }

    /** The command that runs the gate outside a container; {@link GateFiles#arguments} follow. */
    public List<String> localGate() throws IOException {
        return List.of(program().toString(), "--library-path", folder.toString(), "bash", "-p", folder + "/gate.sh",
                "--subreaper");
    }

    /** A word for a shell script. */
    public static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private List<String> legacyCommand(String script) {
        return List.of(folder + "/ld.so", "--library-path", folder.toString(), folder + "/bash", "-p",
                folder + "/" + script);
    }

    private void link(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
        Files.createSymbolicLink(folder.resolve(name), program().getFileName());
    }
}
