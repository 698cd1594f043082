package dev.highlander.e2e;

import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The result of a finished program.
 *
 * @param output its standard output
 * @param errors its standard error
 */
public record Command(List<String> words, int exitCode, String output, String errors) {
    private static final int TIMEOUT_MINUTES = 5;

    /** Runs a program with the given standard input. */
    public static Command run(String input, List<String> words) {
        try {
            Path in = Files.writeString(Files.createTempFile("e2e", ".in"), input);
            Path out = Files.createTempFile("e2e", ".out");
            Path err = Files.createTempFile("e2e", ".err");
            Process process = ChildProcesses.start(new ProcessBuilder(words).redirectInput(in.toFile())
                    .redirectOutput(out.toFile()).redirectError(err.toFile()));
            try {
                if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
                    throw new AssertionError(words + " did not end in " + TIMEOUT_MINUTES + " minutes");
                }
                return new Command(words, process.exitValue(), Files.readString(out), Files.readString(err));
            } finally {
                process.destroyForcibly();
                for (Path file : List.of(in, out, err)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + words, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running " + words, e);
        }
    }

    /** The standard output; fails the test unless the exit code is 0. */
    public String succeeded() {
        if (exitCode != 0) {
            throw new AssertionError(String.join(" ", words) + " exited with " + exitCode + ":\n" + errors + output);
        }
        return output;
    }
}
