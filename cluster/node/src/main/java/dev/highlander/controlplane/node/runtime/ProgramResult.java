package dev.highlander.controlplane.node.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * What came of a short-lived program of the machine, such as {@code ip}.
 *
 * @param exitCode its own; as in a shell, 127 if it could not be started, and 137 if it was killed for taking too long
 * @param output its standard output; in those two cases what went wrong
 */
public record ProgramResult(int exitCode, String output) {
    private static final int NOT_STARTED = 127;
    private static final int KILLED = 137;

    /**
     * Runs a program without input. It is killed, with its descendants, when the time is over.
     *
     * @param program whose standard error is discarded or joined with its output
     * @throws InterruptedException only once it has ended, so that no change to the machine is left half done
     */
    public static ProgramResult of(ProcessBuilder program, Duration patience) throws InterruptedException {
        Process process;
        try {
            process = program.start();
        } catch (IOException e) {
            return new ProgramResult(NOT_STARTED, String.valueOf(e.getMessage()));
        }
        // On another thread, as reading a pipe knows no time limit.
        CompletableFuture<ProgramResult> end = new CompletableFuture<>();
        Thread.ofPlatform().name("program-output").daemon().start(() -> end.complete(awaitEnd(process)));
        ProgramResult late = new ProgramResult(KILLED, "it did not end within " + patience.toMillis() + " ms");
        ProgramResult result = end.completeOnTimeout(late, patience.toNanos(), TimeUnit.NANOSECONDS).join();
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
