package dev.highlander.guard.internal.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Makes the network requests of the guarded container's probes and hooks, which {@code probe.c} sends over a Unix socket.
 *
 * <p>A request is words that each end with a NUL: {@code probe} or {@code hook}, the timeout in milliseconds or 0, the pod's IP, and one of the actions below,
 * in which an empty HOST is the pod. The response is 0 for success or 1, and a message.
 *
 * <pre>
 * tcp HOST PORT
 * grpc HOST PORT SERVICE
 * http|https HOST PORT PATH [NAME: VALUE]...
 * </pre>
 */
public final class ProbeServer {
    private static final int MOST_CONCURRENT = 16;
    private static final int LONGEST_REQUEST = 64 * 1024;
    private static final Duration DEFAULT_PROBE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration DEFAULT_HOOK_TIMEOUT = Duration.ofDays(1);

    private final Path socket;
    private final Supplier<String> kubernetesVersion;
    private final TimeSource time;
    private final Semaphore slots = new Semaphore(MOST_CONCURRENT);

    /**
     * A server that does not listen yet.
     *
     * @param kubernetesVersion major and minor, for the User-Agent
     */
    public ProbeServer(Path socket, Supplier<String> kubernetesVersion, TimeSource time) {
        this.socket = socket;
        this.kubernetesVersion = kubernetesVersion;
        this.time = time;
    }

    /** Serves until the thread is interrupted. */
    public void serve() throws IOException {
        Files.deleteIfExists(socket);
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(socket));
            // The program may run as another user.
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
            while (true) {
                SocketChannel client = accept(server);
                Thread.ofPlatform().daemon().name("probe").start(() -> respond(client));
            }
        }
    }

    /** Takes a slot for the client. An interrupt ends either wait. */
    private SocketChannel accept(ServerSocketChannel server) throws IOException {
        SocketChannel client = server.accept();
        try {
            slots.acquire();
            return client;
        } catch (InterruptedException _) {
            client.close();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("no longer serving probes");
        }
    }

    private void respond(SocketChannel client) {
        try (client) {
            String request = new String(Channels.newInputStream(client).readNBytes(LONGEST_REQUEST), UTF_8);
            String response = "0";
            try {
                List<String> words = List.of(request.split("\0", -1));
                perform(words.subList(0, words.size() - 1));
            } catch (IOException | IllegalArgumentException e) {
                response = "1" + e.getMessage();
            }
            client.write(UTF_8.encode(response));
        } catch (IOException _) {
            // The kubelet has ended the probe at its timeout, and reports that.
        } finally {
            slots.release();
        }
    }

    private void perform(List<String> words) throws IOException {
        if (words.size() < 6 || (words.size() == 6 && !words.get(3).equals("tcp"))) {
            throw new IOException("the probe's request is incomplete");
        }
        boolean hook = words.get(0).equals("hook");
        Duration given = Duration.ofMillis(Long.parseLong(words.get(1)));
        Duration timeout = given.isPositive() ? given : hook ? DEFAULT_HOOK_TIMEOUT : DEFAULT_PROBE_TIMEOUT;
        String action = words.get(3);
        Endpoint endpoint = new Endpoint(words.get(4).isEmpty() ? words.get(2) : words.get(4),
                Integer.parseInt(words.get(5)));
        String userAgent = (hook ? "kube-lifecycle/" : "kube-probe/") + kubernetesVersion.get();
        Connections connections = new Connections(timeout, time);
        try (connections) {
            switch (action) {
                case "tcp" -> connections.open(endpoint).close();
                case "grpc" -> GrpcProbe.check(connections.open(endpoint), endpoint, words.get(6), userAgent);
                case "http", "https" -> {
                    int status = new HttpProbe(connections, userAgent, words.subList(7, words.size())).get(action,
                            endpoint, words.get(6));
                    // For the kubelet, any response to a hook is a success.
                    if (!hook && (status < 200 || status >= 400)) {
                        throw new IOException("HTTP probe failed with statuscode: " + status);
                    }
                }
                default -> throw new IOException("found the action " + action + ", expected tcp, grpc, http or https");
            }
        } catch (IOException e) {
            throw new IOException(action + " " + endpoint + ": "
                    + (connections.timedOut() ? "no response within " + timeout.toMillis() + " ms" : e.getMessage()),
                    e);
        }
    }
}
