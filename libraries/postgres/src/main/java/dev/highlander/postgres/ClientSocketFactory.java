package dev.highlander.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Properties;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the JDBC driver's sockets. It uses TCP, unless {@code socketFactoryArg} names a Unix socket. In both cases
 * the socket timeout also applies to writes.
 *
 * <p>The class is public only because the driver instantiates it by name ({@code socketFactory}).
 */
public final class ClientSocketFactory extends SocketFactory {
    private final @Nullable String path;

    /**
     * Called by the JDBC driver.
     *
     * @param properties the connection's properties
     */
    public ClientSocketFactory(Properties properties) {
        path = properties.getProperty("socketFactoryArg");
    }

    @Override
    public Socket createSocket() throws IOException {
        return path == null ? new TcpSocket() : new UnixSocket(Path.of(path));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket(InetAddress.getByName(host), port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket(InetAddress.getByName(host), port, localHost, localPort);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        Socket socket = createSocket();
        socket.connect(new InetSocketAddress(host, port));
        return socket;
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        Socket socket = createSocket();
        socket.bind(new InetSocketAddress(localHost, localPort));
        socket.connect(new InetSocketAddress(host, port));
        return socket;
    }
}
