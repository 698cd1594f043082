package dev.highlander.controlplane.node.network.dns;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster DNS server: receives queries over UDP and TCP, and passes them to {@link Resolution}. */
public final class NameServer implements AutoCloseable {
    /** The standard DNS port. */
    public static final int PORT = 53;
    private static final Logger log = LoggerFactory.getLogger(NameServer.class);
    private static final int LARGEST = 65_535;
    /** The limit on concurrent UDP queries. Further ones are dropped, and resolvers retry. */
    private static final int MOST_AT_ONCE = 512;
    private static final int IDLE_TIMEOUT = (int) Duration.ofSeconds(10).toMillis();

    private final DatagramSocket datagrams;
    private final ServerSocket streams;
    private final CompletableFuture<Resolution> resolution;
    private final Semaphore places = new Semaphore(MOST_AT_ONCE);
    private final Listening receiving = new Listening();
    private final Listening accepting = new Listening();

    private NameServer(DatagramSocket datagrams, ServerSocket streams,
            CompletableFuture<Resolution> resolution) {
        this.datagrams = datagrams;
        this.streams = streams;
        this.resolution = resolution;
    }

    /**
     * Starts listening.
     *
     * @param address a local address
     * @param port {@link #PORT}; 0 picks a port that is free for UDP, but may be in use for TCP
     * @param resolution the resolver; queries wait until it is available
     * @throws java.net.BindException if the port is in use or not permitted
     */
    public static NameServer open(InetAddress address, int port, CompletableFuture<Resolution> resolution)
            throws IOException {
        DatagramSocket datagrams = new DatagramSocket(new InetSocketAddress(address, port));
        ServerSocket streams = new ServerSocket();
        try {
            streams.setReuseAddress(true);
            streams.bind(new InetSocketAddress(address, datagrams.getLocalPort()));
        } catch (IOException | RuntimeException e) {
            datagrams.close();
            streams.close();
            throw e;
        }
        NameServer server = new NameServer(datagrams, streams, resolution);
        server.receiving.start("names-datagrams", server::receive);
        server.accepting.start("names-streams", server::accept);
        return server;
    }

    public int port() {
        return datagrams.getLocalPort();
    }

    @Override
    public void close() {
        datagrams.close();
        try {
            streams.close();
        } catch (IOException e) {
            log.debug("the DNS server did not close cleanly", e);
        }
        receiving.awaitEnd();
        accepting.awaitEnd();
    }

    private void receive() {
        while (!datagrams.isClosed()) {
            DatagramPacket packet = new DatagramPacket(new byte[LARGEST], LARGEST);
            try {
                datagrams.receive(packet);
            } catch (IOException e) {
                log.debug("cannot receive a DNS query: {}", e.toString());
                continue;
            }
            byte[] query = new byte[packet.getLength()];
            System.arraycopy(packet.getData(), packet.getOffset(), query, 0, query.length);
            if (places.tryAcquire()) {
                Thread.ofVirtual().name("names-answer").start(() -> answer(query, packet));
            }
        }
    }

    private void answer(byte[] query, DatagramPacket from) {
        try {
            byte[] answer = resolution.join().answer(query, false);
            if (answer.length > 0) {
                datagrams.send(new DatagramPacket(answer, answer.length, from.getSocketAddress()));
            }
        } catch (IOException | RuntimeException e) {
            log.debug("a DNS query of {} got no response", from.getSocketAddress(), e);
        } finally {
            places.release();
        }
    }

    private void accept() {
        while (!streams.isClosed()) {
            try {
                Socket client = streams.accept();
                Thread.ofVirtual().name("names-stream").start(() -> serve(client));
            } catch (IOException e) {
                log.debug("cannot accept a DNS connection: {}", e.toString());
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setSoTimeout(IDLE_TIMEOUT);
            DataInputStream in = new DataInputStream(client.getInputStream());
            while (true) {
                StreamMessages.write(resolution.join().answer(StreamMessages.read(in), true), client.getOutputStream());
            }
        } catch (EOFException _) {
            log.trace("a DNS connection was closed");
        } catch (IOException | RuntimeException e) {
            log.debug("a DNS connection failed: {}", e.toString());
        }
    }
}
