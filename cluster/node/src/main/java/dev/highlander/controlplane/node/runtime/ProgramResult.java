package dev.highlander.controlplane.node.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The result of a short-lived host command, such as {@code ip}.
 *
 * @param exitCode the exit code; as in a shell, 127 if it could not start and 137 if it was killed on timeout
 * @param output its stdout or, in those two cases, the error
 */
public record ProgramResult(int exitCode, String output) {
    private static final int NOT_STARTED = 127;
    private static final int KILLED = 137;

    /**
     * Runs a command without input, and kills it and its descendants on timeout.
     *
     * @param program must discard stderr or merge it into stdout
     * @param timeout the timeout
     * @throws InterruptedException only after the command has ended, so that no system change is left half done
     */
    public static ProgramResult of(ProcessBuilder program, Duration timeout) throws InterruptedException {
        Process process;
        CompletableFuture<ProgramResult> end = new CompletableFuture<>();
        try {
            process = program.start();
            // Read on another thread, because a pipe read has no timeout.
            Thread.ofPlatform().name("program-output").daemon().start(() -> end.complete(awaitEnd(process)));
        } catch (IOException | OutOfMemoryError e) {
            // That error means that no PID is free for a thread.
            return new ProgramResult(NOT_STARTED, String.valueOf(e.getMessage()));
        }
        ProgramResult late = new ProgramResult(KILLED, "it did not end within " + timeout.toMillis() + " ms");
        ProgramResult result = end.completeOnTimeout(late, timeout.toNanos(), TimeUnit.NANOSECONDS).join();
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.toHandle().destroyForcibly();
        }
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted while " + program.command().getFirst() + " ran");
        }
        return result;
    }

    private static ProgramResult awaitEnd(Process process) {
        try (InputStream output = process.getInputStream()) {
            process.getOutputStream().close();
            String said = new String(output.readAllBytes(), StandardCharsets.UTF_8);
            return new ProgramResult(process.waitFor(), said);
        } catch (IOException | InterruptedException e) {
            return new ProgramResult(KILLED, "its output can't be read: " + e);
        }
    }
}
