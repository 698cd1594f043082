package dev.highlander.controlplane.apiserver.http.spdy;

import dev.highlander.controlplane.apiserver.http.Duplex;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of a SPDY connection. A reader thread demultiplexes incoming frames into streams.
 *
 * <p>There is no per-stream flow control. When the streams hold more than {@link #UNREAD} unread bytes in total, the
 * whole connection stalls, which affects only that client.
 */
public final class SpdySession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpdySession.class);
    private static final int UNREAD = 4 << 20;
    private static final int MOST_STREAMS = 2_000;
    private static final int REFUSED = 3;
    /** The server's pings have even numbers. */
    private static final int PING = 2;
    /** How long to wait for the client to disconnect after GOAWAY. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final Duplex transport;
    private final Consumer<SpdyStream> opened;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Object writing = new Object();
    /** Encoding requires the lock {@code writing}. Only the reader thread decodes. */
    private final HeaderBlock headers = new HeaderBlock();
    // Guarded by this: all that follows, and the unread bytes of all streams.
    private final Map<Integer, SpdyStream> streams = new HashMap<>();
    private int newest;
    private long unread;
    private boolean over;

    private SpdySession(Duplex transport, Consumer<SpdyStream> opened) {
        this.transport = transport;
        this.opened = opened;
    }

    /**
     * Starts a session.
     *
     * @param transport the connection; closed with the session
     * @param opened called with each accepted stream; it runs on the reader thread, so it must not wait for this
     *     session's data
     */
    public static SpdySession start(Duplex transport, Consumer<SpdyStream> opened) {
        SpdySession session = new SpdySession(transport, opened);
        Thread.ofVirtual().name("spdy-session").start(session::read);
        return session;
    }

    /** Waits until the client disconnects. */
    public void awaitEnd() throws InterruptedException {
        ended.await();
    }

    /**
     * Sends a PING without waiting for the reply.
     *
     * @throws IOException if the client has disconnected
     */
    public void ping() throws IOException {
        send(Frame.control(Frame.PING, PING).bytes());
    }

    /** Sends GOAWAY, waits briefly for the client to read the remaining data, and closes the connection. Idempotent. */
    @Override
    public void close() {
        try {
            int last;
            synchronized (this) {
                last = newest;
            }
            send(Frame.control(Frame.GOAWAY, last, 0).bytes());
            if (!ended.await(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("event=spdy-client-stays");
            }
        } catch (IOException e) {
            LOG.debug("event=spdy-client-gone", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            transport.close();
        }
    }

    private void read() {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(transport.input(), 32 << 10))) {
            for (Frame frame = Frame.read(in); frame != null; frame = Frame.read(in)) {
                take(frame);
            }
        } catch (IOException e) {
            LOG.debug("event=spdy-broken-off", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end();
        }
    }

    private void end() {
        List<SpdyStream> open;
        synchronized (this) {
            over = true;
            open = List.copyOf(streams.values());
            streams.clear();
            notifyAll();
        }
        open.forEach(SpdyStream::onRemoteFin);
        transport.close();
        ended.countDown();
        synchronized (writing) {
            headers.close();
        }
    }

    private void take(Frame frame) throws IOException, InterruptedException {
        switch (frame.type()) {
            case Frame.DATA -> {
                SpdyStream stream = stream(frame.stream());
                if (stream != null) {
                    receive(stream, frame);
                }
            }
            case Frame.SYN_STREAM -> open(frame);
            case Frame.RST_STREAM -> {
                SpdyStream stream = stream(frame.number());
                if (stream != null) {
                    stream.onRemoteReset();
                }
            }
            // Echo the client's pings, which have odd ids.
            case Frame.PING -> {
                if (frame.number() % 2 == 1) {
                    send(frame.bytes());
                }
            }
            default -> {
                // Ignore SETTINGS, WINDOW_UPDATE and GOAWAY.
            }
        }
    }

    private void open(Frame frame) throws IOException {
        // The header block follows the stream id, the associated stream id and two priority bytes.
        Map<String, String> said = headers.read(frame.payload(), Math.min(10, frame.payload().length));
        int number = frame.number();
        SpdyStream stream = new SpdyStream(this, number, said);
        if (!admit(stream)) {
            send(Frame.control(Frame.RST_STREAM, number, REFUSED).bytes());
            return;
        }
        synchronized (writing) {
            byte[] nothing = headers.write(Map.of());
            byte[] reply = ByteBuffer.allocate(4 + nothing.length).putInt(number).put(nothing).array();
            transport.output().write(Frame.control(Frame.SYN_REPLY, 0, reply).bytes());
        }
        if (frame.last()) {
            stream.onRemoteFin();
        }
        opened.accept(stream);
    }

    private synchronized boolean admit(SpdyStream stream) throws IOException {
        int number = stream.number();
        if (number <= newest || number % 2 == 0) {
            throw new IOException("a SPDY stream of number " + number + " after " + newest);
        }
        newest = number;
        return streams.size() < MOST_STREAMS && streams.put(number, stream) == null;
    }

    private void receive(SpdyStream stream, Frame frame) throws InterruptedException {
        synchronized (this) {
            while (unread > UNREAD && !over) {
                wait();
            }
            unread += stream.add(frame.payload());
        }
        if (frame.last()) {
            stream.onRemoteFin();
        }
    }

    private synchronized @Nullable SpdyStream stream(int number) {
        return streams.get(number);
    }

    /** Records that buffered bytes were read or discarded. The caller holds this object's monitor. */
    void taken(long bytes) {
        unread -= bytes;
        notifyAll();
    }

    /** Removes a stream that both sides have closed. */
    synchronized void forget(SpdyStream stream) {
        streams.remove(stream.number(), stream);
    }

    void send(byte[] frame) throws IOException {
        synchronized (writing) {
            transport.output().write(frame);
        }
    }
}
