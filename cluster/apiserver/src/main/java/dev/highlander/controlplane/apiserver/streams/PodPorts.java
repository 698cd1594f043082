package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.MessageDuplex;
import dev.highlander.controlplane.apiserver.http.spdy.SpdySession;
import dev.highlander.controlplane.apiserver.request.Query;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Implements {@code pods/portforward}.
 *
 * <p>Three transports are supported: SPDY, SPDY tunnelled through a WebSocket (kubectl since 1.31), and a WebSocket
 * with two channels per port (client libraries).
 */
public final class PodPorts {
    private static final String PORT_FORWARD = "portforward.k8s.io";
    private static final String TUNNELLED = Upgrades.SPDY + "+" + PORT_FORWARD;
    private static final int MAX_PORT = 65_535;

    private final NodeStreams nodes;

    /** Reaches nodes through {@code nodes}. */
    public PodPorts(NodeStreams nodes) {
        this.nodes = nodes;
    }

    /**
     * Forwards until the client disconnects.
     *
     * @param query the options of {@code pods/portforward}
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 for an unsupported protocol or an
     *     invalid port
     */
    public void forward(ObjectNode pod, Query query, Exchange exchange) throws IOException {
        String node = PodNode.of(pod);
        String namespace = pod.path("metadata").path("namespace").asText();
        String name = pod.path("metadata").path("name").asText();
        PortConnector connector = port -> nodes.connect(node, namespace, name, port);
        try {
            if (!exchange.wantsWebSocket()) {
                String protocol = Upgrades.choose(exchange, List.of(PORT_FORWARD));
                multiplex(exchange.change(Upgrades.SPDY, Map.of(Upgrades.VERSION, protocol)), name, connector);
            } else if (ChannelProtocol.offered(exchange).contains(TUNNELLED)) {
                multiplex(new MessageDuplex(exchange.upgrade(TUNNELLED), false), name, connector);
            } else {
                ChannelProtocol protocol = ChannelProtocol.choose(exchange);
                List<Integer> ports = ports(query);
                ChannelPorts.run(exchange.upgrade(protocol.agreed()), protocol, ports, connector);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted while forwarding").initCause(e);
        }
    }

    /** Connects to a port of the pod. */
    interface PortConnector {
        Duplex connect(int port) throws IOException;
    }

    private static void multiplex(Duplex transport, String pod, PortConnector connector) throws InterruptedException {
        SpdyPorts ports = new SpdyPorts(pod, connector);
        try (SpdySession session = SpdySession.start(transport, ports::opened)) {
            session.awaitEnd();
        }
    }

    private static List<Integer> ports(Query query) {
        List<Integer> ports = new ArrayList<>();
        for (String given : query.all("ports")) {
            for (String port : given.split(",", -1)) {
                ports.add(port(port.strip()));
            }
        }
        if (ports.isEmpty()) {
            throw ApiStatus.badRequest("query parameter \"ports\" is required");
        }
        return ports;
    }

    /**
     * Parses a port number.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if it is invalid
     */
    static int port(String text) {
        try {
            int port = Integer.parseInt(text);
            if (port >= 1 && port <= MAX_PORT) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw ApiStatus.badRequest("port \"" + text + "\": expected a number from 1 to " + MAX_PORT);
    }
}
