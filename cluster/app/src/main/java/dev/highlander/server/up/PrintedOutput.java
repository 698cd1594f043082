package dev.highlander.server.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.io.PrintWriter;

/**
 * The standard streams under {@code --print-output}. Programs can fill a pipe at once, and the controller logs from its
 * reconciliations. So no write of this process may wait for the reader, or runs would no longer start.
 */
final class PrintedOutput implements AutoCloseable {
    private final PrintStream originalError = System.err;
    private final NonBlockingStream out = new NonBlockingStream("stdout", System.out);
    private final NonBlockingStream error = new NonBlockingStream("stderr", originalError);

    PrintedOutput() {
        System.setErr(new PrintStream(error, true, UTF_8));
    }

    /** For the messages of {@code up}. */
    PrintWriter messages() {
        return new PrintWriter(out, true, UTF_8);
    }

    void printLine(String line) {
        out.printLine(line);
    }

    @Override
    public void close() {
        out.close();
        error.close();
        System.setErr(originalError);
    }
}
