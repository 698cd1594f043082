package dev.highlander.app.connect;

import io.fabric8.kubernetes.client.utils.HttpClientUtils;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the JDK's HTTP client to one server through an HTTP, HTTPS or SOCKS5 proxy, with or without a password. The JDK itself knows
 * only HTTP proxies, and sends them no password for a tunnel; so it is given this one, on loopback.
 *
 * <p>Another of fabric8's transports would not do: version 7.9 has no way to ask one for TLS to the proxy.
 */
final class ProxyTunnel implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyTunnel.class);
    private static final int HANDSHAKE_MILLIS = 10_000;
    private static final int LONGEST_HEAD = 16 << 10;

    /**
     * Where a tunnel leads.
     *
     * @param proxy with its port
     * @param authorization the {@code Proxy-Authorization} that a client must send, so that other local users cannot use the tunnel
     */
    record Route(URI proxy, URI server, String authorization) {
        int serverPort() {
            return server.getPort() < 0 ? 443 : server.getPort();
        }

        @Override
        public String toString() {
            return proxy.getScheme() + "://" + proxy.getHost() + ":" + proxy.getPort();
        }
    }

    private final Route route;
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private volatile String lastFailure = "";

    private ProxyTunnel(Route route) throws IOException {
        this.route = route;
    }

    static ProxyTunnel open(Route route) throws IOException {
        ProxyTunnel tunnel = new ProxyTunnel(route);
        Thread.ofVirtual().name("proxy-tunnel").start(tunnel::accept);
        return tunnel;
    }

    InetSocketAddress address() {
        return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    }

    @Override
    public void close() {
        close(listener);
        clients.forEach(ProxyTunnel::close);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                clients.add(client);
                Thread.ofVirtual().name("proxy-tunnel").start(() -> serve(client));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                LOG.error("proxy={} event=tunnel-stopped reason=\"{}\"", route, e.getMessage());
            }
        }
    }

    private void serve(Socket client) {
        try (client; Socket plain = new Socket(java.net.Proxy.NO_PROXY)) {
            client.setSoTimeout(HANDSHAKE_MILLIS);
            client.setTcpNoDelay(true);
            if (!head(client).contains(": " + route.authorization() + "\r\n")) {
                write(client, "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n");
                return;
            }
            Socket upstream;
            try {
                upstream = dial(plain);
            } catch (IOException e) {
                if (!e.toString().equals(lastFailure)) {
                    LOG.warn("proxy={} event=not-connected reason=\"{}\"", route, e.toString());
                }
                lastFailure = e.toString();
                write(client, "HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n");
                return;
            }
            lastFailure = "";
            write(client, "HTTP/1.1 200 OK\r\n\r\n");
            client.setSoTimeout(0);
            upstream.setSoTimeout(0);
            Thread.ofVirtual().name("proxy-tunnel").start(() -> copy(upstream, client));
            copy(client, upstream);
        } catch (IOException e) {
            LOG.debug("proxy={} event=client-gone", route, e);
        } finally {
            clients.remove(client);
        }
    }

    /** Returns the socket on which the server's bytes flow. */
    private Socket dial(Socket plain) throws IOException {
        URI proxy = route.proxy();
        plain.connect(new InetSocketAddress(proxy.getHost(), proxy.getPort()), HANDSHAKE_MILLIS);
        plain.setSoTimeout(HANDSHAKE_MILLIS);
        plain.setTcpNoDelay(true);
        return switch (proxy.getScheme()) {
            case "socks5" -> socks(plain);
            case "http" -> connect(plain);
            case "https" -> {
                SSLSocket tls = (SSLSocket) ((SSLSocketFactory) SSLSocketFactory.getDefault()).createSocket(plain,
                        proxy.getHost(), proxy.getPort(), true);
                SSLParameters parameters = tls.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                tls.setSSLParameters(parameters);
                yield connect(tls);
            }
            default -> throw new IOException("expected a proxy of kind http, https or socks5");
        };
    }

    /** RFC 9110, section 9.3.6. */
    private Socket connect(Socket proxy) throws IOException {
        String target = route.server().getHost() + ":" + route.serverPort();
        String user = route.proxy().getUserInfo();
        write(proxy, "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n"
                + (user == null ? "" : "Proxy-Authorization: " + HttpClientUtils.basicCredentials(user) + "\r\n")
                + "\r\n");
        String status = head(proxy).lines().findFirst().orElse("");
        if (!status.matches("HTTP/1\\.[01] 2\\d\\d.*")) {
            throw new IOException("the proxy answered " + status);
        }
        return proxy;
    }

    /** RFC 1928, and RFC 1929 for the password. The proxy resolves the server's name. */
    private Socket socks(Socket proxy) throws IOException {
        DataInputStream in = new DataInputStream(proxy.getInputStream());
        OutputStream out = proxy.getOutputStream();
        String user = route.proxy().getUserInfo();
        out.write(user == null ? new byte[]{5, 1, 0} : new byte[]{5, 2, 0, 2});
        int method = in.readUnsignedShort() & 0xff;
        if (method == 2 && user != null) {
            String[] parts = user.split(":", 2);
            out.write(1);
            writeCounted(out, parts[0]);
            writeCounted(out, parts.length > 1 ? parts[1] : "");
            if ((in.readUnsignedShort() & 0xff) != 0) {
                throw new IOException("the proxy rejected the user or password");
            }
        } else if (method != 0) {
            throw new IOException("the proxy asks for authentication; expected user:password@ in its URL");
        }
        out.write(new byte[]{5, 1, 0, 3});
        writeCounted(out, route.server().getHost().replaceAll("[\\[\\]]", ""));
        out.write(new byte[]{(byte) (route.serverPort() >> 8), (byte) route.serverPort()});
        int reply = in.readUnsignedShort() & 0xff;
        if (reply != 0) {
            throw new IOException("the proxy cannot reach the server: SOCKS5 reply " + reply);
        }
        int addressLength = switch (in.readUnsignedShort() & 0xff) {
            case 1 -> 4;
            case 4 -> 16;
            default -> in.readUnsignedByte();
        };
        in.readFully(new byte[addressLength + 2]);
        return proxy;
    }

    private static void writeCounted(OutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.write(bytes.length);
        out.write(bytes);
    }

    /** Reads an HTTP message's head, and not a byte more. */
    private static String head(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        InputStream in = socket.getInputStream();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0 || head.length() > LONGEST_HEAD) {
                throw new EOFException("no complete HTTP head");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has gone; the other learns it from its closed socket.
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("event=tunnel-close-failed", e);
        }
    }
}
