package dev.highlander.controlplane.apiserver.http.spdy;

import dev.highlander.controlplane.apiserver.http.Duplex;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/** A SPDY stream opened by the client. Closing its output half-closes it. */
public final class SpdyStream implements Duplex {
    private static final int LONGEST_DATA = 32 << 10;
    private static final byte[] NOTHING = new byte[0];

    private final SpdySession session;
    private final int number;
    private final Map<String, String> headers;
    private final InputStream input = new Input();
    private final OutputStream output = new Output();
    // Guarded by the session: all that follows.
    private final Queue<byte[]> pieces = new ArrayDeque<>();
    private byte[] piece = NOTHING;
    private int position;
    private boolean inputEnded;
    private boolean inputUnwanted;
    private boolean outputEnded;

    SpdyStream(SpdySession session, int number, Map<String, String> headers) {
        this.session = session;
        this.number = number;
        this.headers = Map.copyOf(headers);
    }

    /** The stream id, which is higher than those of all earlier streams. */
    public int number() {
        return number;
    }

    /** The headers of the client's SYN_STREAM, with lowercase names. */
    public Map<String, String> headers() {
        return headers;
    }

    @Override
    public InputStream input() {
        return input;
    }

    @Override
    public OutputStream output() {
        return output;
    }

    /** Ends the stream on both sides; what the client still sends on it is dropped. Idempotent. */
    @Override
    public void close() {
        synchronized (session) {
            dropInput();
        }
        try {
            output.close();
        } catch (IOException e) {
            // The client has gone, which ends the stream as well.
        }
        session.forget(this);
    }

    /** Buffers received data, and returns the number of bytes kept. The caller holds the session's monitor. */
    int add(byte[] bytes) {
        if (inputUnwanted || inputEnded || bytes.length == 0) {
            return 0;
        }
        pieces.add(bytes);
        session.notifyAll();
        return bytes.length;
    }

    /** Handles the client's FIN. */
    void onRemoteFin() {
        boolean over;
        synchronized (session) {
            inputEnded = true;
            over = outputEnded;
            session.notifyAll();
        }
        if (over) {
            session.forget(this);
        }
    }

    /** Handles the client's RST_STREAM. */
    void onRemoteReset() {
        synchronized (session) {
            outputEnded = true;
        }
        onRemoteFin();
    }

    /** Called with the session held. */
    private void dropInput() {
        inputUnwanted = true;
        long dropped = (long) piece.length - position;
        for (byte[] waiting : pieces) {
            dropped += waiting.length;
        }
        pieces.clear();
        piece = NOTHING;
        position = 0;
        session.taken(dropped);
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
            synchronized (session) {
                while (position == piece.length) {
                    byte[] next = pieces.poll();
                    if (next != null) {
                        piece = next;
                        position = 0;
                    } else if (inputEnded || inputUnwanted) {
                        return -1;
                    } else {
                        await();
                    }
                }
                int count = Math.min(length, piece.length - position);
                System.arraycopy(piece, position, target, from, count);
                position += count;
                session.taken(count);
                return count;
            }
        }

        private void await() throws IOException {
            try {
                session.wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the client");
            }
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[]{(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (int at = 0; at < length; at += LONGEST_DATA) {
                synchronized (session) {
                    if (outputEnded) {
                        throw new EOFException("the stream has ended");
                    }
                }
                session.send(Frame.data(number, 0, bytes, from + at, Math.min(LONGEST_DATA, length - at)));
            }
        }

        @Override
        public void close() throws IOException {
            boolean over;
            synchronized (session) {
                if (outputEnded) {
                    return;
                }
                outputEnded = true;
                over = inputEnded;
            }
            session.send(Frame.data(number, Frame.FIN, NOTHING, 0, 0));
            if (over) {
                session.forget(SpdyStream.this);
            }
        }
    }
}
