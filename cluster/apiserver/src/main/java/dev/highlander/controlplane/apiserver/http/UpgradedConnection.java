package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/** A Jetty connection after an HTTP upgrade, exposed as blocking streams. */
final class UpgradedConnection extends AbstractConnection implements Connection.UpgradeTo, Duplex {
    private static final int BUFFER = 32 << 10;
    /** Reads have no effective timeout. TCP keep-alive detects a dead peer. */
    private static final Duration NO_LIMIT = Duration.ofDays(10_000);

    private final HttpLimits limits;
    private final Departure departure;
    private final BlockingCallback open = new BlockingCallback();
    private final InputStream input = new Input();
    private final OutputStream output = new Output();
    /** Used by the reader alone, once the connection is open. */
    private ByteBuffer ahead = BufferUtil.EMPTY_BUFFER;

    UpgradedConnection(EndPoint endPoint, Executor executor, HttpLimits limits, Departure departure) {
        super(endPoint, executor);
        this.limits = limits;
        this.departure = departure;
    }

    void awaitOpen() throws IOException {
        open.await("changing the protocol", limits.writeTime());
    }

    /** Receives the bytes that the client sent directly after its upgrade request. */
    @Override
    public void onUpgradeTo(ByteBuffer buffer) {
        ahead = buffer;
    }

    @Override
    public void onOpen() {
        super.onOpen();
        getEndPoint().setIdleTimeout(0);
        open.succeeded();
    }

    @Override
    public void onFillable() {
        // Never called: readers register their own callbacks.
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        super.onClose(cause);
        departure.happen();
    }

    @Override
    public InputStream input() {
        return input;
    }

    @Override
    public OutputStream output() {
        return output;
    }

    private final class Input extends InputStream {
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
            while (!ahead.hasRemaining()) {
                if (!fill()) {
                    departure.happen();
                    return -1;
                }
            }
            int count = Math.min(length, ahead.remaining());
            ahead.get(target, from, count);
            return count;
        }

        /** Reads once, after waiting if need be; false at the end. */
        private boolean fill() throws IOException {
            if (ahead.capacity() < BUFFER) {
                ahead = BufferUtil.allocate(BUFFER);
            }
            BufferUtil.clear(ahead);
            int count = getEndPoint().fill(ahead);
            if (count == 0) {
                BlockingCallback readable = new BlockingCallback();
                getEndPoint().fillInterested(readable);
                readable.await("waiting for the other side", NO_LIMIT);
            }
            return count >= 0;
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[]{(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            BlockingCallback taken = new BlockingCallback();
            getEndPoint().write(taken, ByteBuffer.wrap(bytes, from, length));
            try {
                taken.await("sending", limits.writeTime());
            } catch (IOException e) {
                UpgradedConnection.this.close();
                throw e;
            }
        }

        @Override
        public void close() {
            getEndPoint().shutdownOutput();
        }
    }
}
