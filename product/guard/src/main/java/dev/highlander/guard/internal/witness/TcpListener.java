package dev.highlander.guard.internal.witness;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A witness's TCP port. One thread serves all connections without blocking, so a stalled one delays no other.
 *
 * <p>Connections that have sent an authentic request and those that have not are limited separately, so a client without a key cannot displace a
 * holder. Beyond a limit the least recently used connection is closed, and its client connects again for its next request.
 */
final class TcpListener {
    static final Duration FIRST_REQUEST_TIMEOUT = Duration.ofSeconds(10);
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
    private static final long SWEEP_MILLIS = 1000;

    private final ServerSocketChannel server;
    private final Selector selector;
    private final int limit;
    private final LongSupplier nanos;
    // Connections with the time of their last use, the oldest first. Guarded by this.
    private final SequencedMap<FramedConnection, Long> anonymous = new LinkedHashMap<>();
    private final SequencedMap<FramedConnection, Long> authenticated = new LinkedHashMap<>();
    private boolean failing;

    TcpListener(InetSocketAddress address, int limit, LongSupplier nanos) throws IOException {
        this.limit = limit;
        this.nanos = nanos;
        this.server = ServerSocketChannel.open();
        try {
            server.bind(address, Math.max(limit, 128)).configureBlocking(false);
            this.selector = Selector.open();
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Serves until it is closed. Of several failures in a row, the first is reported.
     *
     * @param responder returns empty for a request that gets no response, whose connection is then closed
     */
    void run(Function<byte[], Optional<byte[]>> responder, Consumer<IOException> failed) {
        try {
            while (selector.isOpen()) {
                boolean accepting = acceptAndSweep(failed);
                // After a failure, such as for lack of file descriptors, the port stays ready and would make this loop spin.
                server.register(selector, accepting ? SelectionKey.OP_ACCEPT : 0);
                selector.select(key -> {
                    if (key.attachment() instanceof FramedConnection connection) {
                        respond(connection, responder);
                    }
                }, needsTimer() ? SWEEP_MILLIS : 0);
            }
        } catch (IOException | ClosedSelectorException | CancelledKeyException e) {
            if (selector.isOpen()) {
                failed.accept(new IOException("the TCP port is no longer served: " + e, e));
            }
        }
    }

    /** No response is sent after this has returned. */
    void close() throws IOException {
        selector.close();
        synchronized (this) {
            anonymous.keySet().forEach(FramedConnection::close);
            authenticated.keySet().forEach(FramedConnection::close);
            server.close();
        }
    }

    private synchronized boolean needsTimer() {
        return failing || !anonymous.isEmpty() || !authenticated.isEmpty();
    }

    /** Accepts at most one connection, so that requests are read between new connections. Returns false if that fails. */
    private synchronized boolean acceptAndSweep(Consumer<IOException> failed) {
        try {
            SocketChannel channel = server.accept();
            if (channel != null) {
                FramedConnection connection = new FramedConnection(channel);
                anonymous.put(connection, nanos.getAsLong());
                channel.register(selector, SelectionKey.OP_READ, connection);
            }
            failing = false;
        } catch (IOException e) {
            if (!failing && selector.isOpen()) {
                failed.accept(e);
            }
            failing = true;
        }
        sweep(anonymous, FIRST_REQUEST_TIMEOUT);
        sweep(authenticated, IDLE_TIMEOUT);
        return !failing;
    }

    private void sweep(SequencedMap<FramedConnection, Long> connections, Duration timeout) {
        while (connections.size() > limit || (!connections.isEmpty()
                && nanos.getAsLong() - connections.firstEntry().getValue() >= timeout.toNanos())) {
            connections.pollFirstEntry().getKey().close();
        }
    }

    private synchronized void respond(FramedConnection connection, Function<byte[], Optional<byte[]>> responder) {
        try {
            Optional<byte[]> request = connection.read();
            if (request.isEmpty()) {
                return;
            }
            Optional<byte[]> response = responder.apply(request.get());
            if (response.isEmpty()) {
                drop(connection);
                return;
            }
            anonymous.remove(connection);
            authenticated.putLast(connection, nanos.getAsLong());
            connection.write(response.get());
        } catch (IOException _) {
            // A reset is how every client ends its connection.
            drop(connection);
        }
    }

    private void drop(FramedConnection connection) {
        anonymous.remove(connection);
        authenticated.remove(connection);
        connection.close();
    }
}
