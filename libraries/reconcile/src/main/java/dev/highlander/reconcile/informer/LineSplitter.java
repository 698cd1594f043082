package dev.highlander.reconcile.informer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Splits a byte stream into lines. A line within a single buffer is not copied. */
final class LineSplitter {
    /** The maximum line length in bytes, far above the size of any API object. */
    private static final int LIMIT = 64 << 20;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final long ONES = 0x0101_0101_0101_0101L;

    /** Receives a line without its terminator. */
    @FunctionalInterface
    interface Sink {
        void line(byte[] bytes, int offset, int length) throws IOException;
    }

    private final Sink sink;
    private final ByteArrayOutputStream begun = new ByteArrayOutputStream();

    LineSplitter(Sink sink) {
        this.sink = sink;
    }

    /** Consumes the next bytes of the stream. */
    void take(ByteBuffer piece) throws IOException {
        byte[] bytes;
        int from;
        if (piece.hasArray()) {
            bytes = piece.array();
            from = piece.arrayOffset() + piece.position();
        } else {
            bytes = new byte[piece.remaining()];
            piece.duplicate().get(bytes);
            from = 0;
        }
        int end = from + piece.remaining();
        for (int i = lineEnd(bytes, from, end); i < end; i = lineEnd(bytes, from, end)) {
            line(bytes, from, i - from);
            from = i + 1;
        }
        if (begun.size() + end - from > LIMIT) {
            throw new IOException("a line of more than " + LIMIT + " bytes");
        }
        begun.write(bytes, from, end - from);
    }

    private void line(byte[] bytes, int offset, int length) throws IOException {
        if (begun.size() == 0) {
            sink.line(bytes, offset, length);
            return;
        }
        begun.write(bytes, offset, length);
        byte[] whole = begun.toByteArray();
        begun.reset();
        sink.line(whole, 0, whole.length);
    }

    /**
     * Returns the index of the next line feed, or {@code end}. Scans eight bytes at a time (Warren, Hacker's Delight,
     * 6-1).
     */
    private static int lineEnd(byte[] bytes, int from, int end) {
        int i = from;
        for (; i + Long.BYTES <= end; i += Long.BYTES) {
            long word = (long) WORDS.get(bytes, i) ^ (ONES * '\n');
            if (((word - ONES) & ~word & (ONES << 7)) != 0) {
                break;
            }
        }
        while (i < end && bytes[i] != '\n') {
            i++;
        }
        return i;
    }
}
