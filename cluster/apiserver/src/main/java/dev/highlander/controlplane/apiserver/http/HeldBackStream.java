package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Gathers small pieces of an answer into one write. */
final class HeldBackStream implements Exchange.Stream {
    /** So many bytes are sent at once: three TLS records, which leaves room for the last piece in the 64 KiB that Jetty pools. */
    private static final int HELD_BYTES = 48 << 10;

    /** Sends bytes and waits until they are taken. */
    @FunctionalInterface
    interface Sink {
        /** Sends the pieces as one, and returns once nobody needs them; {@code last}: and ends the answer. */
        void write(boolean last, List<ByteBuffer> pieces) throws IOException;

        /** How many bytes they have together. */
        static int size(List<ByteBuffer> pieces) {
            int size = 0;
            for (ByteBuffer piece : pieces) {
                size += piece.remaining();
            }
            return size;
        }
    }

    private final Sink sink;
    private final List<ByteBuffer> held = new ArrayList<>(4);
    private int heldBytes;
    private boolean closed;

    /** Sends what is flushed there. */
    HeldBackStream(Sink sink) {
        this.sink = sink;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        if (closed) {
            throw new IOException("the answer has ended");
        }
        if (bytes.length == 0) {
            return;
        }
        held.add(ByteBuffer.wrap(bytes));
        heldBytes += bytes.length;
        if (heldBytes >= HELD_BYTES) {
            flush();
        }
    }

    @Override
    public void send(byte[] bytes, int length) throws IOException {
        if (closed) {
            throw new IOException("the answer has ended");
        }
        flush();
        sink.write(false, List.of(ByteBuffer.wrap(bytes, 0, length)));
    }

    @Override
    public void flush() throws IOException {
        if (!held.isEmpty()) {
            sendHeld(false);
        }
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        sendHeld(true);
    }

    private void sendHeld(boolean last) throws IOException {
        try {
            sink.write(last, held);
        } finally {
            held.clear();
            heldBytes = 0;
        }
    }
}
