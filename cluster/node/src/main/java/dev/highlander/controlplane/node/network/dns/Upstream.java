package dev.highlander.controlplane.node.network.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards queries to the host's name servers, trying each in order, for two rounds. */
public final class Upstream {
    private static final Logger log = LoggerFactory.getLogger(Upstream.class);
    private static final int ROUNDS = 2;
    /** The timeout per server, in milliseconds. libc waits 5 s for our response. */
    private static final int TIMEOUT = (int) Duration.ofSeconds(2).toMillis();
    private static final int LARGEST = 65_535;

    private final Supplier<List<String>> servers;
    private final int port;

    /**
     * Creates a forwarder.
     *
     * @param servers supplies the current addresses, which can change with the host's network
     * @param port the servers' port
     */
    public Upstream(Supplier<List<String>> servers, int port) {
        this.servers = servers;
        this.port = port;
    }

    /** Returns the response to a query, both in wire format; empty if no server responds. */
    byte[] ask(byte[] query, boolean stream) {
        List<String> all = servers.get();
        for (int round = 0; round < ROUNDS; round++) {
            for (String server : all) {
                try {
                    InetSocketAddress address = new InetSocketAddress(server, port);
                    return stream ? askInStream(query, address) : askInDatagram(query, address);
                } catch (IOException e) {
                    log.debug("DNS server {} does not respond: {}", server, e.toString());
                }
            }
        }
        return new byte[0];
    }

    private static byte[] askInDatagram(byte[] query, InetSocketAddress server) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            // A connected socket receives only this server's responses.
            socket.connect(server);
            socket.setSoTimeout(TIMEOUT);
            socket.send(new DatagramPacket(query, query.length));
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[LARGEST], LARGEST);
                socket.receive(packet);
                byte[] answer = new byte[packet.getLength()];
                System.arraycopy(packet.getData(), packet.getOffset(), answer, 0, answer.length);
                if (answer.length > 1 && answer[0] == query[0] && answer[1] == query[1]) {
                    return answer;
                }
            }
        }
    }

    private static byte[] askInStream(byte[] query, InetSocketAddress server) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, TIMEOUT);
            socket.setSoTimeout(TIMEOUT);
            StreamMessages.write(query, socket.getOutputStream());
            return StreamMessages.read(new DataInputStream(socket.getInputStream()));
        }
    }
}
