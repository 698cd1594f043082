package dev.highlander.guard.internal.witness;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Carries {@link Datagrams} over TCP, each after its length in two bytes. No method blocks. Not thread-safe. */
final class FramedConnection {
    private final SocketChannel channel;
    private final ByteBuffer header = ByteBuffer.allocate(Short.BYTES);
    /** Null between messages, so that an idle connection has no buffer. */
    private @Nullable ByteBuffer body;

    /** Takes ownership of the channel, also if it throws. */
    FramedConnection(SocketChannel channel) throws IOException {
        this.channel = channel;
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            // Closing resets the connection, so the kernel does not deliver an abandoned request when a partition heals.
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    SocketChannel channel() {
        return channel;
    }

    /** The next message, or empty if it has not arrived completely. */
    Optional<byte[]> read() throws IOException {
        if (body == null) {
            if (!fill(header)) {
                return Optional.empty();
            }
            int length = header.clear().getShort(0);
            if (length <= 0 || length > Datagrams.LONGEST) {
                throw new ProtocolException("message length " + length + ", expected 1 to " + Datagrams.LONGEST);
            }
            body = ByteBuffer.allocate(length);
        }
        if (!fill(body)) {
            return Optional.empty();
        }
        byte[] message = body.array();
        body = null;
        return Optional.of(message);
    }

    /** Only one request is in flight at a time, so a full send buffer is an error. */
    void write(byte[] message) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Short.BYTES + message.length).putShort((short) message.length)
                .put(message).flip();
        if (channel.write(frame) < frame.limit()) {
            throw new IOException("the peer has stopped reading");
        }
    }

    void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // The descriptor is released anyway, and unsent data is meant to be dropped.
        }
    }

    private boolean fill(ByteBuffer buffer) throws IOException {
        if (channel.read(buffer) < 0) {
            throw new EOFException("the peer has closed the connection");
        }
        return !buffer.hasRemaining();
    }
}
