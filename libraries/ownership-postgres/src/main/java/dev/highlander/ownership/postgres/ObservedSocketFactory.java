package dev.highlander.ownership.postgres;

import dev.highlander.postgres.Connections;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A socket factory that records each connection's latest socket, because the JDBC driver does not expose its local
 * address.
 *
 * <p>It is public only because the driver instantiates it by name ({@code socketFactory}, {@code socketFactoryArg}).
 */
public final class ObservedSocketFactory extends SocketFactory {
    private static final Map<String, Socket> NEWEST = new ConcurrentHashMap<>();

    private final String label;

    /**
     * Called by the driver.
     *
     * @param label the key under which the socket is recorded
     */
    public ObservedSocketFactory(String label) {
        this.label = label;
    }

    /** One use of the factory: a label to give to the driver, forgotten when closed. */
    static final class Observation implements AutoCloseable {
        final String label = UUID.randomUUID().toString();

        /** Returns this side's address of the connection, or null if it was not made by the factory. */
        @Nullable
        InetSocketAddress local() {
            Socket socket = NEWEST.get(label);
            SocketAddress local = socket == null ? null : socket.getLocalSocketAddress();
            return local instanceof InetSocketAddress address ? address : null;
        }

        @Override
        public void close() {
            NEWEST.remove(label);
        }
    }

    @Override
    public Socket createSocket() {
        Socket socket = Connections.tcpSocket();
        NEWEST.put(label, socket);
        return socket;
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return connected(new InetSocketAddress(host, port), null);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return connected(new InetSocketAddress(host, port), new InetSocketAddress(localHost, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return connected(new InetSocketAddress(host, port), null);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return connected(new InetSocketAddress(host, port), new InetSocketAddress(localHost, localPort));
    }

    private Socket connected(InetSocketAddress remote, @Nullable InetSocketAddress local) throws IOException {
        Socket socket = createSocket();
        if (local != null) {
            socket.bind(local);
        }
        socket.connect(remote);
        return socket;
    }
}
