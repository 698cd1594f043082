package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a WebSocket to a byte stream, ignoring message boundaries. WebSocket has no half-close, so an empty message
 * signals one if both sides support that.
 */
public final class MessageDuplex implements Duplex {
    private final Exchange.WebSocket socket;
    private final boolean halves;
    private final InputStream input = new Input();
    private final OutputStream output = new Output();

    /**
     * Takes ownership of the socket.
     *
     * @param halves whether the peer treats an empty message as a half-close
     */
    public MessageDuplex(Exchange.WebSocket socket, boolean halves) {
        this.socket = socket;
        this.halves = halves;
    }

    @Override
    public InputStream input() {
        return input;
    }

    @Override
    public OutputStream output() {
        return output;
    }

    @Override
    public void close() {
        socket.close();
    }

    private final class Input extends InputStream {
        private byte[] message = {};
        private int position;
        private boolean ended;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, target.length);
            while (position == message.length && length > 0) {
                byte[] next = ended ? null : next();
                ended |= next == null || (halves && next.length == 0);
                if (next == null || ended) {
                    return -1;
                }
                message = next;
                position = 0;
            }
            int count = Math.min(length, message.length - position);
            System.arraycopy(message, position, target, from, count);
            position += count;
            return count;
        }

        private byte @Nullable [] next() throws IOException {
            try {
                return socket.receive();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the client");
            }
        }
    }

    private final class Output extends OutputStream {
        private boolean ended;

        @Override
        public void write(int b) throws IOException {
            socket.sendBinary(new byte[]{(byte) b});
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            if (length == 0) {
                return;
            }
            socket.sendBinary(from == 0 && length == bytes.length
                    ? bytes
                    : Arrays.copyOfRange(bytes, from, from + length));
        }

        @Override
        public void close() throws IOException {
            if (halves && !ended) {
                ended = true;
                socket.sendBinary(new byte[0]);
            }
        }
    }
}
