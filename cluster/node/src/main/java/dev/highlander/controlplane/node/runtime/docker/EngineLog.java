package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** Adapts Docker's log callbacks to an InputStream, with backpressure. */
final class EngineLog extends InputStream implements ResultCallback<Frame> {
    private static final int AHEAD = 64;
    private static final byte[] END = {};

    private final BlockingQueue<byte[]> pieces = new ArrayBlockingQueue<>(AHEAD);
    private long left;
    private byte[] piece = END;
    private int position;
    private volatile boolean closed;
    private volatile @Nullable Closeable source;

    /** Creates a stream that ends after {@code limit} bytes. */
    EngineLog(long limit) {
        this.left = limit;
    }

    @Override
    public void onStart(Closeable closeable) {
        source = closeable;
    }

    @Override
    public void onNext(Frame frame) {
        if (frame.getPayload() != null && frame.getPayload().length > 0) {
            put(frame.getPayload());
        }
    }

    @Override
    public void onError(Throwable throwable) {
        put(END);
    }

    @Override
    public void onComplete() {
        put(END);
    }

    private void put(byte[] bytes) {
        try {
            if (!closed) {
                pieces.put(bytes);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        if (left == 0 || closed) {
            return -1;
        }
        if (position == piece.length) {
            piece = next();
            position = 0;
            if (piece.length == 0) {
                left = 0;
                return -1;
            }
        }
        int count = (int) Math.min(Math.min(length, piece.length - position), left);
        System.arraycopy(piece, position, target, from, count);
        position += count;
        left -= count;
        return count;
    }

    @Override
    public int available() {
        return (int) Math.min(left, piece.length - position);
    }

    private byte[] next() throws IOException {
        try {
            return pieces.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while reading a log").initCause(e);
        }
    }

    /** Closes the stream, unblocking both the reader and Docker's callback. */
    @Override
    public void close() throws IOException {
        closed = true;
        pieces.clear();
        pieces.add(END);
        Closeable open = source;
        if (open != null) {
            open.close();
        }
    }
}
