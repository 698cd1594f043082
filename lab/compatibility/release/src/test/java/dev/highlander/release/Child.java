package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A child process whose output goes to a file. */
final class Child implements AutoCloseable {
    /** Generous, for a machine that is busy with other work. */
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Process process;
    private final Path log;

    private Child(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    static Child start(ProcessBuilder builder, Path log) throws IOException {
        return new Child(ChildProcesses.start(builder.redirectErrorStream(true).redirectOutput(log.toFile())), log);
    }

    String output() {
        try {
            return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the output has a match of the expression, and returns its first group. */
    String awaitOutput(String regex) {
        Pattern pattern = Pattern.compile(regex);
        await().atMost(TIMEOUT).until(() -> !process.isAlive() || pattern.matcher(output()).find());
        Matcher match = pattern.matcher(output());
        assertThat(match.find()).as("%s in:%n%s", regex, output()).isTrue();
        return match.group(1);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    int awaitExit() throws InterruptedException {
        return awaitExit(TIMEOUT);
    }

    private int awaitExit(Duration timeout) throws InterruptedException {
        assertThat(process.waitFor(timeout)).as("the process ends; its output:%n%s", output()).isTrue();
        return process.exitValue();
    }

    void awaitSuccess() throws InterruptedException {
        awaitSuccess(TIMEOUT);
    }

    void awaitSuccess(Duration timeout) throws InterruptedException {
        assertThat(awaitExit(timeout)).as("exit code; the output:%n%s", output()).isZero();
    }

    /** Sends SIGKILL. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends SIGTERM, and SIGKILL after the timeout. */
    @Override
    public void close() {
        process.destroy();
        try {
            process.waitFor(TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}
