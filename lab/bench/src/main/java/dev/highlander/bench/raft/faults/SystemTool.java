package dev.highlander.bench.raft.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs system commands such as {@code ip} and {@code mount}. */
final class SystemTool {
    private static final long LONGEST_SECONDS = 30;

    private SystemTool() {}

    /** Whether a program is on the PATH. */
    static boolean isInstalled(String name) {
        return Optional.ofNullable(System.getenv("PATH")).stream().flatMap(path -> Stream.of(path.split(":", -1)))
                .filter(folder -> !folder.isEmpty()).anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
    }

    /**
     * Runs a program and waits for it.
     *
     * @return its output
     * @throws IOException if it fails; the message includes its output
     */
    static String run(List<String> line) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(LONGEST_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IOException(String.join(" ", line) + ": not done within " + LONGEST_SECONDS + " s");
        }
        if (process.exitValue() != 0) {
            throw new IOException(String.join(" ", line) + ": " + printed.strip());
        }
        return printed;
    }

    static String run(String... line) throws IOException, InterruptedException {
        return run(List.of(line));
    }
}
