package dev.highlander.server.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.app.cli.Printable;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;

/** Writes to a stream from a thread of its own, and drops what a slow reader leaves no room for. Thread-safe. */
final class NonBlockingStream extends OutputStream {
    static final int PROGRAM_BYTES = 4 << 20;
    /** Programs cannot crowd out the messages of {@code up}. */
    private static final int ALL_BYTES = PROGRAM_BYTES + (256 << 10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final PrintStream target;
    private final Thread writer;
    // Guarded by this.
    private ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private long dropped;
    private boolean closed;

    NonBlockingStream(String name, PrintStream target) {
        this.target = target;
        writer = Thread.ofPlatform().name("up-" + name).daemon().start(this::writeUntilClosed);
    }

    /** Prints a line of a program. */
    void printLine(String line) {
        byte[] bytes = (Printable.text(line.stripTrailing()) + "\n").getBytes(UTF_8);
        add(bytes, 0, bytes.length, PROGRAM_BYTES);
    }

    @Override
    public void write(int oneByte) {
        write(new byte[]{(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        add(bytes, offset, length, ALL_BYTES);
    }

    /** Gives the reader a moment for the rest. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        try {
            writer.join(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void add(byte[] bytes, int offset, int length, int limit) {
        if (pending.size() + length > limit) {
            dropped++;
        } else {
            pending.write(bytes, offset, length);
            notifyAll();
        }
    }

    private void writeUntilClosed() {
        try {
            for (byte[] bytes = take(); bytes.length > 0; bytes = take()) {
                target.writeBytes(bytes);
                target.flush();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns no bytes once the stream is closed. */
    private synchronized byte[] take() throws InterruptedException {
        while (pending.size() == 0 && !closed) {
            wait();
        }
        if (dropped > 0) {
            pending.writeBytes(
                    ("highlander: " + dropped + " lines were not printed, because this output is read too slowly;"
                            + " `highlander logs` has those of programs\n").getBytes(UTF_8));
            dropped = 0;
        }
        byte[] bytes = pending.toByteArray();
        pending = new ByteArrayOutputStream();
        return bytes;
    }
}
