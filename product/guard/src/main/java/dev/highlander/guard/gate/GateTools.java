package dev.highlander.guard.gate;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A folder with everything that the gate needs, so that it takes nothing from the image that it runs in: its scripts, Bash, and Bash's libraries. */
public record GateTools(Path folder) {
    /** The shell that the gate runs in. */
    public static final Path BASH = Path.of("/bin/bash");
    /** A line of the dynamic loader's listing; the loader itself has no name before its path. */
    private static final Pattern LIBRARY = Pattern.compile("(?m)^\\s*(?:(\\S+) => )?(/\\S+) \\(");

    /** The command that runs the gate in any image; {@link GateFiles#arguments} follow. */
    public List<String> gate() {
        return run("gate.sh");
    }

    /** The command that runs {@code probe.sh} in any image. */
    public List<String> probe() {
        return run("probe.sh");
    }

    /** The command that runs the gate on this machine, after {@link #installScripts}. It executes no file of the folder, which may forbid that. */
    public List<String> localGate() throws IOException {
        return Stream.concat(Subreaper.command().stream(),
                Stream.of(BASH.toString(), "-p", folder.resolve("gate.sh").toString(), "--subreaper")).toList();
    }

    /** Writes the scripts. */
    public void installScripts() throws IOException {
        for (String script : List.of("gate.sh", "probe.sh")) {
            try (InputStream text = requireNonNull(GateTools.class.getResourceAsStream(script))) {
                Files.copy(text, folder.resolve(script), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Copies Bash with its libraries and its dynamic loader. */
    public void installBash() throws IOException {
        ProcessBuilder listing = new ProcessBuilder(BASH.toString()).redirectErrorStream(true);
        listing.environment().put("LD_TRACE_LOADED_OBJECTS", "1");
        Process process = listing.start();
        process.getOutputStream().close();
        Matcher library = LIBRARY.matcher(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        while (library.find()) {
            copy(Path.of(library.group(2)),
                    library.group(1) == null || library.group(1).startsWith("/") ? "ld.so" : library.group(1));
        }
        if (!Files.exists(folder.resolve("ld.so"))) {
            throw new IOException(
                    BASH + " does not list its libraries; the gate needs a Bash that is linked against glibc");
        }
        copy(BASH, "bash");
    }

    /** Lets the gate run where it is not PID 1. For a gate on this very machine, as it names this JVM. */
    public void installSubreaper() throws IOException {
        Path script = folder.resolve("subreaper");
        Files.writeString(script,
                "#!" + BASH + " -p\nexec "
                        + Stream.concat(Subreaper.command().stream(), Stream.of(BASH.toString(), "-p"))
                                .map(GateTools::quote).collect(Collectors.joining(" "))
                        + " \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** A word for a shell script. */
    public static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** With {@code -p} Bash ignores {@code BASH_ENV} and the like, which are meant for the program. */
    private List<String> run(String script) {
        return List.of(folder + "/ld.so", "--library-path", folder.toString(), folder + "/bash", "-p",
                folder + "/" + script);
    }

    private void copy(Path file, String name) throws IOException {
        Path copy = Files.copy(file, folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
