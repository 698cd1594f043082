package dev.highlander.controlplane.node.network;

import dev.highlander.controlplane.node.network.Frontend.Backend;
import dev.highlander.controlplane.node.network.dns.Listening;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy. It propagates half-closes, and turns an error on one side into a reset on the other, so that a truncated
 * response does not look complete.
 */
final class TcpForwarder implements Forwarder {
    private static final Logger log = LoggerFactory.getLogger(TcpForwarder.class);
    private static final int BACKLOG = 1024;
    private static final int BUFFER = 16 * 1024;
    private static final long PAUSE = Duration.ofMillis(100).toNanos();

    private final ServerSocketChannel server;
    private final Backends backends;
    private final Listening listening = new Listening();

    private TcpForwarder(ServerSocketChannel server, Backends backends) {
        this.server = server;
        this.backends = backends;
    }

    static TcpForwarder open(Frontend.Listen listen, Backends backends) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        try {
            server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            server.bind(new InetSocketAddress(listen.address(), listen.port()), BACKLOG);
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        TcpForwarder forwarder = new TcpForwarder(server, backends);
        forwarder.listening.start("service " + listen, forwarder::accept);
        return forwarder;
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            log.debug("a service's listener did not close cleanly", e);
        }
        listening.awaitEnd();
    }

    private void accept() {
        boolean failing = false;
        while (server.isOpen()) {
            try {
                SocketChannel client = server.accept();
                failing = false;
                Thread.ofVirtual().name("service-connection").start(() -> serve(client));
            } catch (IOException e) {
                if (!server.isOpen()) {
                    return;
                }
                if (!failing) {
                    log.warn("connections to the service at {} cannot be accepted: {}",
                            server.socket().getLocalSocketAddress(), e.toString());
                }
                failing = true;
                // Probably out of file descriptors. Pause to avoid a busy loop.
                LockSupport.parkNanos(PAUSE);
            }
        }
    }

    private void serve(SocketChannel client) {
        SocketChannel pod = connect(client);
        if (pod == null) {
            reset(client);
            return;
        }
        // The direction that ends last closes both sockets.
        AtomicInteger ended = new AtomicInteger();
        Thread.ofVirtual().name("service-answers").start(() -> pass(pod, client, ended));
        pass(client, pod, ended);
    }

    /** Connects to the first backend that accepts; null if none does. */
    private @Nullable SocketChannel connect(SocketChannel client) {
        InetSocketAddress from = (InetSocketAddress) client.socket().getRemoteSocketAddress();
        if (from == null) {
            return null; // the client has disconnected
        }
        for (Backend backend : backends.choose(from.getAddress())) {
            try {
                SocketChannel pod = SocketChannel.open(new InetSocketAddress(backend.address(), backend.port()));
                pod.setOption(StandardSocketOptions.TCP_NODELAY, true);
                client.setOption(StandardSocketOptions.TCP_NODELAY, true);
                backends.led(from.getAddress(), backend);
                return pod;
            } catch (IOException e) {
                log.debug("service at {}: {} does not answer: {}", server.socket().getLocalSocketAddress(), backend,
                        e.toString());
            }
        }
        return null;
    }

    private static void pass(SocketChannel from, SocketChannel to, AtomicInteger ended) {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER);
        try {
            while (from.read(buffer) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
                buffer.clear();
            }
            to.shutdownOutput();
            if (ended.incrementAndGet() == 2) {
                from.close();
                to.close();
            }
        } catch (IOException e) {
            reset(from);
            reset(to);
        }
    }

    private static void reset(SocketChannel channel) {
        try {
            if (channel.isOpen()) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
            channel.close();
        } catch (IOException e) {
            log.debug("a connection to a service did not break off cleanly", e);
        }
    }
}
