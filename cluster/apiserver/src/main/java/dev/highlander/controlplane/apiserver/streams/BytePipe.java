package dev.highlander.controlplane.apiserver.streams;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;

/** Bytes from one thread to another; the writer waits when the reader is far behind. */
final class BytePipe extends InputStream {
    private static final long BEHIND = 1 << 20;

    // Guarded by this: all.
    private final Queue<byte[]> pieces = new ArrayDeque<>();
    private long waiting;
    private byte[] piece = {};
    private int position;
    private boolean ended;

    /** Adds bytes, which nobody changes afterwards; those that come after the end are dropped. */
    synchronized void put(byte[] bytes) throws InterruptedException {
        while (waiting > BEHIND && !ended) {
            wait();
        }
        if (!ended && bytes.length > 0) {
            pieces.add(bytes);
            waiting += bytes.length;
            notifyAll();
        }
    }

    /** Nothing more comes. */
    synchronized void end() {
        ended = true;
        notifyAll();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public synchronized int read(byte[] target, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        while (position == piece.length) {
            byte[] next = pieces.poll();
            if (next != null) {
                piece = next;
                position = 0;
            } else if (ended) {
                return -1;
            } else {
                await();
            }
        }
        int count = Math.min(length, piece.length - position);
        System.arraycopy(piece, position, target, from, count);
        position += count;
        waiting -= count;
        notifyAll();
        return count;
    }

    /** Whoever waits looks again whether it was for that. */
    @SuppressWarnings("WaitNotInLoop")
    private void await() throws IOException {
        try {
            wait();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while waiting for bytes").initCause(e);
        }
    }

    @Override
    public synchronized void close() {
        pieces.clear();
        end();
    }
}
