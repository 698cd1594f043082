package dev.highlander.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code --out} option: the file for a benchmark's JSON result. */
final class ResultFile {
    @Option(names = "--out", paramLabel = "FILE", description = "Also write the result as JSON.")
    @Nullable
    Path path;

    /**
     * Checks, before a long run starts, that the file can be written.
     *
     * @throws ParameterException if it cannot
     */
    void check(CommandSpec command) {
        if (path != null && !isWritable(path)) {
            throw new ParameterException(command.commandLine(),
                    "--out " + path + ": expected a file in a directory that exists");
        }
    }

    static boolean isWritable(Path file) {
        Path folder = file.toAbsolutePath().getParent();
        return folder != null && Files.isWritable(folder) && !Files.isDirectory(file);
    }
}
