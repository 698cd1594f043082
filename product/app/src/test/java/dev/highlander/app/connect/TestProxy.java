package dev.highlander.app.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP and SOCKS5 proxy with a password that takes every tunnel to one port; or, without a password, a plain forwarder to it. */
public final class TestProxy implements AutoCloseable {
    /** The targets of the accepted requests: an address for a tunnel, otherwise a URL. */
    public final List<String> targets = new CopyOnWriteArrayList<>();

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Set<Socket> dead = ConcurrentHashMap.newKeySet();
    private final int serverPort;
    private final String credentials;

    public TestProxy(int serverPort, String credentials) throws IOException {
        this.serverPort = serverPort;
        this.credentials = credentials;
        Thread.ofVirtual().name("test-proxy").start(this::accept);
    }

    public String address() {
        return "127.0.0.1:" + port();
    }

    int port() {
        return listener.getLocalPort();
    }

    /** The connections that are open now carry nothing any more, and are not closed; new ones work. */
    void dropPackets() {
        dead.addAll(sockets);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void serve(Socket client) {
        try (client; Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            DataInputStream in = new DataInputStream(client.getInputStream());
            OutputStream out = client.getOutputStream();
            if (credentials.isEmpty() || handshake(in, out, server.getOutputStream())) {
                Thread.ofVirtual().start(() -> copy(server, client));
                copy(client, server);
            }
        } catch (IOException _) {
            // The client has gone.
        }
    }

    private boolean handshake(DataInputStream in, OutputStream out, OutputStream server) throws IOException {
        int first = in.readUnsignedByte();
        if (first == 5) {
            return socks(in, out);
        }
        String head = Character.toString(first);
        while (!head.endsWith("\r\n\r\n")) {
            head += (char) in.readUnsignedByte();
        }
        if (!head.contains("Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)))) {
            out.write(String.join("\r\n", "HTTP/1.1 407 Proxy Authentication Required",
                    "Proxy-Authenticate: Basic realm=\"proxy\"", "Connection: close", "Content-Length: 0", "", "")
                    .getBytes(UTF_8));
            return false;
        }
        targets.add(head.split(" ", -1)[1]);
        if (head.startsWith("CONNECT")) {
            out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
        } else {
            server.write(head.getBytes(UTF_8));
        }
        return true;
    }

    private boolean socks(DataInputStream in, OutputStream out) throws IOException {
        counted(in);
        out.write(new byte[]{5, 2});
        in.skipNBytes(1);
        boolean known = (counted(in) + ":" + counted(in)).equals(credentials);
        out.write(new byte[]{1, (byte) (known ? 0 : 1)});
        in.skipNBytes(4);
        targets.add(counted(in) + ":" + in.readUnsignedShort());
        out.write(new byte[]{5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
        return known;
    }

    private static String counted(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readUnsignedByte()), UTF_8);
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try (from; to) {
            for (int read; (read = from.getInputStream().read(buffer)) >= 0;) {
                if (!dead.contains(from) && !dead.contains(to)) {
                    to.getOutputStream().write(buffer, 0, read);
                }
            }
        } catch (IOException _) {
            // The other direction has ended the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
