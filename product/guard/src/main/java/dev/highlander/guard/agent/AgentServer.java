package dev.highlander.guard.agent;

import dev.highlander.guard.internal.api.SharedConnections;
import dev.highlander.ownership.time.TimeSource;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.net.ExtendedSocketOptions;

/**
 * The one process that runs the agents of all of a server's programs with {@code failover}; keep.c supervises it.
 *
 * <p>A client first sends variables, each ended by a zero byte, and then an empty one. A pod's link gets an
 * {@link AgentSession}. The node sends no variables, and has each ping echoed. The process exits when nobody is connected.
 */
final class AgentServer {
    private static final Duration HEARTBEAT = Duration.ofSeconds(1);
    /** Time for a link that was killed to come back, while the node is down too. */
    private static final int IDLE_HEARTBEATS = 5;
    /** What the node sends instead of a ping when it stops in order. */
    private static final int GOODBYE = 0;
    private static final int SPARE_CONNECTIONS = 32;
    private static final int HEARTBEATS_PER_TRIM = 10;
    private static final int MAX_REGISTRATION_BYTES = 1 << 20;

    private final ServerSocketChannel socket;
    private final TimeSource time;
    private final InstantSource clock;
    private final PodLocks locks = new PodLocks();
    private final SharedConnections connections = new SharedConnections(SPARE_CONNECTIONS);
    private final AtomicInteger clients = new AtomicInteger();
    private final CountDownLatch dismissed = new CountDownLatch(1);

    AgentServer(ServerSocketChannel socket, TimeSource time, InstantSource clock) {
        this.socket = socket;
        this.time = time;
        this.clock = clock;
    }

    void run(OutputStream heartbeats) throws IOException, InterruptedException {
        UserPrincipal self = Files.getOwner(Path.of("/proc/self"));
        Thread acceptor = Thread.ofPlatform().daemon().name("accept").start(() -> accept(self));
        HeapTrimmer heap = new HeapTrimmer();
        long beats = 0;
        int idle = 0;
        do {
            if (!acceptor.isAlive()) {
                throw new IOException("no connection is accepted any more");
            }
            heartbeats.write('.');
            heartbeats.flush();
            if (++beats % HEARTBEATS_PER_TRIM == 0) {
                heap.trim();
            }
            idle = clients.get() == 0 ? idle + 1 : 0;
        } while (idle <= IDLE_HEARTBEATS && !dismissed.await(HEARTBEAT.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void accept(UserPrincipal self) {
        while (true) {
            try {
                SocketChannel client = socket.accept();
                clients.incrementAndGet();
                Thread.ofPlatform().daemon().name("session").start(() -> serve(client, self));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void serve(SocketChannel client, UserPrincipal self) {
        try (client) {
            UserPrincipal peer = client.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
            if (!peer.equals(self)) {
                throw new IOException("the user " + peer + " may not connect");
            }
            InputStream input = new BufferedInputStream(Channels.newInputStream(client), 1024);
            Map<String, String> environment = readVariables(input);
            if (environment.isEmpty()) {
                serveNode(input, Channels.newOutputStream(client));
            } else {
                new AgentSession(client, environment, clock).run(input, locks, connections, time);
            }
        } catch (IOException | InterruptedException e) {
            System.err.println(clock.instant() + " a connection has failed error=\"" + e + "\"");
        } finally {
            clients.decrementAndGet();
        }
    }

    private void serveNode(InputStream input, OutputStream output) throws IOException {
        for (int ping = input.read(); ping >= 0; ping = input.read()) {
            if (ping != GOODBYE) {
                output.write(ping);
            } else if (clients.get() == 1) {
                dismissed.countDown();
            }
        }
    }

    private static Map<String, String> readVariables(InputStream input) throws IOException {
        Map<String, String> variables = new HashMap<>();
        ByteArrayOutputStream entry = new ByteArrayOutputStream();
        for (int count = 0; count < MAX_REGISTRATION_BYTES; count++) {
            int next = input.read();
            if (next < 0) {
                throw new EOFException("it has ended within its variables");
            } else if (next != 0) {
                entry.write(next);
            } else if (entry.size() == 0) {
                return variables;
            } else {
                String[] parts = entry.toString(StandardCharsets.UTF_8).split("=", 2);
                variables.put(parts[0], parts.length == 2 ? parts[1] : "");
                entry.reset();
            }
        }
        throw new IOException("its variables are longer than " + MAX_REGISTRATION_BYTES + " bytes");
    }
}
