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
 * Makes the driver's sockets: TCP, or the Unix socket that {@code socketFactoryArg} names. The socket timeout of both bounds writes, too.
 *
 * <p>Public because the driver makes it by its name ({@code socketFactory}).
 */
public final class ClientSocketFactory extends SocketFactory {
    private final @Nullable String path;

    /**
     * For the driver.
     *
     * @param properties those of the connection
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
