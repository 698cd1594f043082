package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.streams.PodPorts.PortConnector;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Port forwarding over the channels of one WebSocket. The i-th requested port uses channel 2i for data and 2i + 1 for
 * errors. Both channels begin with the port number as two little-endian bytes.
 */
final class ChannelPorts {
    private static final Logger LOG = LoggerFactory.getLogger(ChannelPorts.class);
    private static final int BUFFER = 32 << 10;

    private final Exchange.WebSocket socket;
    private final ChannelProtocol protocol;
    private final List<Duplex> connections = new ArrayList<>();

    private ChannelPorts(Exchange.WebSocket socket, ChannelProtocol protocol) {
        this.socket = socket;
        this.protocol = protocol;
    }

    /** Connects to the ports and forwards until the client disconnects or all connections close. */
    static void run(Exchange.WebSocket socket, ChannelProtocol protocol, List<Integer> ports, PortConnector connector)
            throws IOException, InterruptedException {
        ChannelPorts forwarding = new ChannelPorts(socket, protocol);
        try (socket) {
            forwarding.connect(ports, connector);
            forwarding.listen();
        } finally {
            forwarding.connections.forEach(Duplex::close);
        }
    }

    private void connect(List<Integer> ports, PortConnector connector) throws IOException {
        for (int i = 0; i < ports.size(); i++) {
            int port = ports.get(i);
            byte[] number = {(byte) port, (byte) (port >> 8)};
            send(2 * i, number, number.length);
            send(2 * i + 1, number, number.length);
        }
        AtomicInteger open = new AtomicInteger(ports.size());
        for (int i = 0; i < ports.size(); i++) {
            int channel = 2 * i;
            int port = ports.get(i);
            Duplex connection;
            try {
                connection = connector.connect(port);
            } catch (IOException e) {
                byte[] words = ("error forwarding port " + port + ": " + e.getMessage())
                        .getBytes(StandardCharsets.UTF_8);
                send(channel + 1, words, words.length);
                connection = new Refused();
            }
            connections.add(connection);
            InputStream answers = connection.input();
            Thread.ofVirtual().name("port-forward-" + port).start(() -> {
                copy(answers, channel);
                if (open.decrementAndGet() == 0) {
                    socket.close();
                }
            });
        }
    }

    private void copy(InputStream answers, int channel) {
        byte[] buffer = new byte[BUFFER];
        try {
            for (int count = answers.read(buffer); count >= 0; count = answers.read(buffer)) {
                send(channel, buffer, count);
            }
        } catch (IOException e) {
            LOG.debug("event=port-ends channel={}", channel, e);
        }
    }

    private void listen() throws IOException, InterruptedException {
        for (byte[] message = socket.receive(); message != null; message = socket.receive()) {
            int channel = protocol.channel(message);
            if (channel >= 0 && channel % 2 == 0 && channel / 2 < connections.size()) {
                Duplex connection = connections.get(channel / 2);
                try {
                    connection.output().write(protocol.content(message));
                    connection.output().flush();
                } catch (IOException e) {
                    LOG.debug("event=port-takes-no-more channel={}", channel, e);
                    connection.close();
                }
            }
        }
    }

    private synchronized void send(int channel, byte[] bytes, int length) throws IOException {
        protocol.send(socket, channel, bytes, 0, length);
    }

    /** A placeholder for a connection that could not be opened. */
    private static final class Refused implements Duplex {
        @Override
        public InputStream input() {
            return InputStream.nullInputStream();
        }

        @Override
        public OutputStream output() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public void close() {
            // There is nothing to close.
        }
    }
}
