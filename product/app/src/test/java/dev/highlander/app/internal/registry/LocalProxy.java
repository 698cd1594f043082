package dev.highlander.app.internal.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An HTTP proxy for the user {@code me} with the password {@code p@ss}. It connects every request to one port on loopback, whatever host it names. */
final class LocalProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalProxy.class);
    private static final String LOGIN = "Proxy-Authorization: Basic "
            + Base64.getEncoder().encodeToString("me:p@ss".getBytes(UTF_8));

    /** The first line of each connection that it has passed on. */
    final List<String> requests = new CopyOnWriteArrayList<>();
    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int targetPort;

    private interface Task {
        void run() throws IOException;
    }

    LocalProxy(LocalRegistry target) throws IOException {
        targetPort = Integer.parseInt(target.host().replaceFirst(".*:", ""));
        start(() -> {
            while (true) {
                Socket client = server.accept();
                start(() -> serve(client));
            }
        });
    }

    String host() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void serve(Socket client) throws IOException {
        try (client; Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            String head = head(client.getInputStream());
            if (!head.contains(LOGIN)) {
                client.getOutputStream()
                        .write(("HTTP/1.1 407 Proxy Authentication Required\r\nProxy-Authenticate: Basic"
                                + " realm=\"proxy\"\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
                                .getBytes(UTF_8));
                return;
            }
            requests.add(head.lines().findFirst().orElseThrow());
            if (head.startsWith("CONNECT")) {
                client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
            } else {
                target.getOutputStream().write(head.getBytes(UTF_8));
            }
            start(() -> client.getInputStream().transferTo(target.getOutputStream()));
            target.getInputStream().transferTo(client.getOutputStream());
        }
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the client has closed the connection");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static void start(Task task) {
        Thread.ofVirtual().name("proxy").start(() -> {
            try {
                task.run();
            } catch (IOException e) {
                log.debug("a socket of the proxy was closed", e);
            }
        });
    }
}
