package dev.highlander.controlplane.apiserver.streams;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;

/** A bounded pipe between two threads. The writer blocks while more than 1 MiB is unread. */
final class BytePipe extends InputStream {
    private static final long MAX_BUFFERED = 1 << 20;

    // All fields are guarded by this.
    private final Queue<byte[]> pieces = new ArrayDeque<>();
    private long waiting;
    private byte[] piece = {};
    private int position;
    private boolean ended;

    /** Appends bytes without copying them. They are dropped if the pipe has ended. */
    synchronized void put(byte[] bytes) throws InterruptedException {
        while (waiting > MAX_BUFFERED && !ended) {
            wait();
        }
        if (!ended && bytes.length > 0) {
            pieces.add(bytes);
            waiting += bytes.length;
            notifyAll();
        }
    }

    /** Signals the end of the stream. */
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

    /** Waits once. The caller rechecks its condition in a loop. */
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
