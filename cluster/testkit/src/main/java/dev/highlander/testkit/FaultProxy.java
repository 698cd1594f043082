package dev.highlander.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy on loopback that injects network faults between a client and a server.
 * <ul>
 * <li>{@link #delay} adds latency, without reordering or limiting throughput.
 * <li>{@link #silence} blackholes one or both directions, leaving connections half open. The bytes arrive after
 *     {@link #heal}, as TCP would have retransmitted them.
 * <li>{@link #reset} resets all connections, but accepts new ones.
 * <li>{@link #sever} resets all connections and refuses new ones until {@link #heal}.
 * </ul>
 *
 * <p>Faults apply to both existing and future connections. Thread-safe.
 */
public final class FaultProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FaultProxy.class);
    private static final int CONNECT_MILLIS = 5_000;

    /** The direction of traffic. */
    public enum Direction {
        /** From the client to the server. */
        TO_SERVER,
        /** From the server to the client. */
        TO_CLIENT
    }

    private final InetSocketAddress server;
    private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicLong accepted = new AtomicLong();
    private final NetworkConditions conditions = new NetworkConditions();
    private final InetSocketAddress address;
    // Both fields are guarded by this.
    private ServerSocket listener;
    private boolean closed;

    /**
     * Listens on a free loopback port.
     *
     * @param server the address to forward to
     */
    public FaultProxy(InetSocketAddress server) throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), server);
    }

    /**
     * Listens on a local address.
     *
     * @param address a resolved address; port 0 picks a free port
     * @param server the address to forward to
     */
    public FaultProxy(InetSocketAddress address, InetSocketAddress server) throws IOException {
        this.server = server;
        this.listener = listen(address);
        this.address = new InetSocketAddress(address.getAddress(), listener.getLocalPort());
        accept(listener);
    }

    private static ServerSocket listen(InetSocketAddress address) throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.setReuseAddress(true);
        socket.bind(address);
        return socket;
    }

    private void accept(ServerSocket from) {
        Thread.ofVirtual().name("fault-proxy-accept-" + port()).start(() -> {
            while (!from.isClosed()) {
                try {
                    connect(from.accept(), from);
                } catch (IOException e) {
                    LOG.debug("event=proxy-accept-ended port={}", port(), e);
                }
            }
        });
    }

    private void connect(Socket client, ServerSocket from) throws IOException {
        Socket onward = new Socket();
        try {
            onward.connect(server, CONNECT_MILLIS);
        } catch (IOException e) {
            onward.close();
            client.setSoLinger(true, 0);
            client.close();
            return;
        }
        accepted.incrementAndGet();
        ProxiedConnection connection = new ProxiedConnection(client, onward, conditions, connections::remove);
        connections.add(connection);
        connection.start("fault-proxy-" + port() + "-" + accepted.get());
        if (from.isClosed()) {
            // sever() ran between the accept and the registration, so it missed this connection.
            connection.reset();
        }
    }

    /** The address that clients connect to. */
    public InetSocketAddress address() {
        return address;
    }

    /** The port that clients connect to. */
    public int port() {
        return address.getPort();
    }

    /** How many connections are open. */
    public int connections() {
        return connections.size();
    }

    /** The total number of connections accepted. */
    public long accepted() {
        return accepted.get();
    }

    /** Sets the latency added in each direction. Must not be negative. */
    public void delay(Duration delay) {
        conditions.delay(delay);
    }

    /** Blackholes the given directions and restores the others. Without arguments, it restores both. */
    public void silence(Direction... directions) {
        Set<Direction> silent = EnumSet.noneOf(Direction.class);
        silent.addAll(Set.of(directions));
        conditions.silence(silent);
    }

    /** Breaks all connections; both sides see a reset. */
    public void reset() {
        connections.forEach(ProxiedConnection::reset);
    }

    /** Breaks all connections and refuses new ones. */
    public synchronized void sever() {
        quietly(listener);
        reset();
    }

    /** Undoes {@link #delay}, {@link #silence} and {@link #sever}. */
    public synchronized void heal() throws IOException {
        conditions.heal();
        if (listener.isClosed() && !closed) {
            listener = listen(address);
            accept(listener);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        quietly(listener);
        conditions.heal();
        reset();
    }

    private static void quietly(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("event=proxy-close-failed", e);
        }
    }
}
