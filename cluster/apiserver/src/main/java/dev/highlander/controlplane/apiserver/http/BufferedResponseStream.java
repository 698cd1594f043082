package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A response stream that coalesces small writes. */
final class BufferedResponseStream implements Exchange.Stream {
    /**
     * The flush threshold: three TLS records, which leaves room for the last write in Jetty's pooled 64 KiB buffers.
     */
    private static final int HELD_BYTES = 48 << 10;

    /** A blocking destination for response bytes. */
    @FunctionalInterface
    interface Sink {
        /** Sends the buffers in one write, and returns when they may be reused. {@code last} completes the response. */
        void write(boolean last, List<ByteBuffer> pieces) throws IOException;

        /** The total number of remaining bytes. */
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

    BufferedResponseStream(Sink sink) {
        this.sink = sink;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        if (closed) {
            throw new IOException("the response has ended");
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
            throw new IOException("the response has ended");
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
