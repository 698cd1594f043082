package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.runtime.ProgramResult;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures disk usage with {@code du}, which counts blocks. That matters because log files are sparse. */
final class DiskUse {
    private static final int KIBIBYTE = 1024;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /** The exit code if files were deleted during the scan, or could not be read. The sizes of the rest still count. */
    private static final int SOME_FILES_UNREAD = 1;

    private DiskUse() {}

    /** Returns the bytes used by each existing directory. Slow if there are many files. */
    static Map<Path, Long> of(Collection<Path> directories) throws IOException {
        List<String> command = new ArrayList<>(List.of("du", "-s", "-k"));
        directories.stream().filter(Files::isDirectory).map(Path::toString).forEach(command::add);
        Map<Path, Long> sizes = new HashMap<>();
        if (command.size() == 3) {
            return sizes;
        }
        for (String line : run(command).lines().toList()) {
            int tab = line.indexOf('\t');
            if (tab > 0) {
                sizes.put(Path.of(line.substring(tab + 1)), Long.parseLong(line.substring(0, tab)) * KIBIBYTE);
            }
        }
        return sizes;
    }

    /** {@link ProgramResult} reads the pipe on a platform thread. Here the read would block a carrier of virtual threads. */
    private static String run(List<String> command) throws IOException {
        ProcessBuilder du = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            ProgramResult result = ProgramResult.of(du, TIMEOUT);
            if (result.exitCode() > SOME_FILES_UNREAD) {
                throw new IOException("du ended with code " + result.exitCode() + ": " + result.output());
            }
            return result.output();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while du ran");
        }
    }
}
