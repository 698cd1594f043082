package dev.highlander.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How a program that a test has run to its end exited.
 *
 * @param output its standard output and, unless the test has redirected that, its standard error
 */
public record ProcessResult(int exitCode, String output) {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** Runs a command in the test's own directory and environment. */
    public static ProcessResult of(String... command) throws IOException, InterruptedException {
        return of(new ProcessBuilder(command));
    }

    /** Runs a program with empty input. One that hangs is killed, and fails the test with what it has printed. */
    public static ProcessResult of(ProcessBuilder program) throws IOException, InterruptedException {
        Path log = Files.createTempFile("process", ".log");
        try {
            Process process = ChildProcesses
                    .start(program.redirectErrorStream(program.redirectError().equals(ProcessBuilder.Redirect.PIPE))
                            .redirectOutput(log.toFile()));
            try {
                process.getOutputStream().close();
                boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                String output = new String(Files.readAllBytes(log), UTF_8);
                if (!ended) {
                    throw new AssertionError(program.command() + " did not end within " + TIMEOUT + ":\n" + output);
                }
                return new ProcessResult(process.exitValue(), output);
            } finally {
                process.destroyForcibly();
            }
        } finally {
            Files.delete(log);
        }
    }

    /** The output. Fails the test unless the exit code is 0. */
    public String successfulOutput() {
        if (exitCode != 0) {
            throw new AssertionError("exit code " + exitCode + ":\n" + output);
        }
        return output;
    }
}
