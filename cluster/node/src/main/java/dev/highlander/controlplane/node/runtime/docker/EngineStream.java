package dev.highlander.controlplane.node.runtime.docker;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.message.StatusLine;
import org.jspecify.annotations.Nullable;

/**
 * A hijacked Docker connection that carries a process's standard streams.
 *
 * <p>With a TTY the bytes are raw. Otherwise each frame has an eight-byte header: the stream (1 or 2), three zeros, and
 * the length. A reader of either output demultiplexes for both.
 */
final class EngineStream implements AutoCloseable {
    private static final int OUTPUT = 1;
    private static final int ERROR = 2;
    private static final int MAX_LINE = 64 << 10;
    /** The buffer limit for one output while the other is being read, in bytes. */
    private static final int WAITING = 1 << 20;
    private static final byte[] NOTHING = {};

    private final SocketChannel channel;
    private final DataInputStream source;
    private final OutputStream input;
    private final boolean terminal;
    private final Half output = new Half(OUTPUT);
    private final Half error = new Half(ERROR);
    // Both fields are guarded by this.
    private boolean reading;
    private boolean ended;

    private EngineStream(SocketChannel channel, DataInputStream source, boolean terminal) {
        this.channel = channel;
        this.source = source;
        this.terminal = terminal;
        this.input = new Input(Channels.newOutputStream(channel));
    }

    /**
     * Sends an exec or attach request and upgrades the connection.
     *
     * @param path the API path
     * @param body the JSON request body
     * @param terminal whether the process has a TTY
     * @throws IOException with Docker's message if it rejects the request
     */
    static EngineStream open(Path socket, String path, String body, boolean terminal) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
            byte[] content = body.getBytes(StandardCharsets.UTF_8);
            String head = "POST " + path + " HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n"
                    + "Content-Type: application/json\r\nContent-Length: " + content.length + "\r\n\r\n";
            OutputStream out = Channels.newOutputStream(channel);
            out.write(head.getBytes(StandardCharsets.US_ASCII));
            out.write(content);
            DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
            HttpResponse response = readHead(in);
            if (response.getCode() != HttpStatus.SC_SWITCHING_PROTOCOLS) {
                throw new IOException("the engine refuses: " + new StatusLine(response) + " "
                        + new String(in.readNBytes(in.available()), StandardCharsets.UTF_8).strip());
            }
            return new EngineStream(channel, in, terminal);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** A buffer of one byte keeps the parser from reading the streams that follow. */
    private static HttpResponse readHead(InputStream in) throws IOException {
        try {
            HttpResponse response = new DefaultHttpResponseParser().parse(new SessionInputBufferImpl(1, MAX_LINE), in);
            if (response == null) {
                throw new EOFException("the Docker engine closed the connection without a response");
            }
            return response;
        } catch (HttpException e) {
            throw new IOException("the Docker engine's response is not valid HTTP", e);
        }
    }

    /** The process's stdin. Closing it sends EOF. */
    OutputStream input() {
        return input;
    }

    InputStream output() {
        return output;
    }

    InputStream error() {
        return error;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private final class Input extends OutputStream {
        private final OutputStream out;

        Input(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int b) throws IOException {
            out.write(b);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
        }

        @Override
        public void close() throws IOException {
            if (channel.isOpen()) {
                channel.shutdownOutput();
            }
        }
    }

    /** One frame. Never compared, so an array component is safe. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Piece(Half half, byte[] bytes) {}

    /** Reads the next frame; null at EOF. */
    private @Nullable Piece next() throws IOException {
        if (terminal) {
            byte[] buffer = new byte[8 << 10];
            int count = source.read(buffer);
            return count < 0 ? null : new Piece(output, Arrays.copyOf(buffer, count));
        }
        int stream = source.read();
        if (stream < 0) {
            return null;
        }
        source.skipNBytes(3);
        int length = source.readInt();
        return new Piece(stream == ERROR ? error : output, source.readNBytes(length));
    }

    /** Stdout or stderr. */
    private final class Half extends InputStream {
        private final int number;
        // Guarded by the outer object.
        private final Queue<byte[]> pieces = new ArrayDeque<>();
        private long waiting;
        private byte[] piece = NOTHING;
        private int position;

        Half(int number) {
            this.number = number;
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
            while (true) {
                synchronized (EngineStream.this) {
                    int taken = take(target, from, length);
                    if (taken != 0) {
                        return taken;
                    }
                    if (reading || other().waiting > WAITING) {
                        await();
                        continue;
                    }
                    reading = true;
                }
                readOn();
            }
        }

        /** Reads buffered bytes. Returns 0 if there are none yet, and -1 at EOF. */
        private int take(byte[] target, int from, int length) {
            while (position == piece.length && !pieces.isEmpty()) {
                piece = pieces.remove();
                position = 0;
            }
            int count = Math.min(length, piece.length - position);
            if (count == 0) {
                return ended ? -1 : 0;
            }
            System.arraycopy(piece, position, target, from, count);
            position += count;
            waiting -= count;
            EngineStream.this.notifyAll();
            return count;
        }

        private Half other() {
            return number == OUTPUT ? error : output;
        }

        private void readOn() throws IOException {
            Piece next = null;
            try {
                next = next();
            } catch (IOException e) {
                if (channel.isOpen()) {
                    throw e;
                }
            } finally {
                synchronized (EngineStream.this) {
                    reading = false;
                    if (next == null) {
                        ended = true;
                    } else {
                        next.half().pieces.add(next.bytes());
                        next.half().waiting += next.bytes().length;
                    }
                    EngineStream.this.notifyAll();
                }
            }
        }

        private void await() throws IOException {
            try {
                EngineStream.this.wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw (IOException) new InterruptedIOException("interrupted while reading from the engine")
                        .initCause(e);
            }
        }
    }
}
