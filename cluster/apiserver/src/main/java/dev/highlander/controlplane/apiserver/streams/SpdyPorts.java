package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Duplex;
import dev.highlander.controlplane.apiserver.http.spdy.SpdyStream;
import dev.highlander.controlplane.apiserver.status.StatusException;
import dev.highlander.controlplane.apiserver.streams.PodPorts.PortConnector;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Port forwarding over SPDY. Each forwarded connection has a data stream and an error stream with the same
 * {@code requestID}.
 */
final class SpdyPorts {
    private static final Logger LOG = LoggerFactory.getLogger(SpdyPorts.class);

    private final String pod;
    private final PortConnector connector;
    /** Unpaired streams by request ID. Accessed only by the session's reader thread. */
    private final Map<String, SpdyStream> unpaired = new HashMap<>();

    SpdyPorts(String pod, PortConnector connector) {
        this.pod = pod;
        this.connector = connector;
    }

    /** Called when the client opens a stream. */
    void opened(SpdyStream stream) {
        String type = stream.headers().getOrDefault("streamtype", "");
        if (!type.equals("data") && !type.equals("error")) {
            LOG.debug("event=odd-stream type={}", type);
            stream.close();
            return;
        }
        String request = stream.headers().getOrDefault("requestid", "");
        SpdyStream other = unpaired.remove(request);
        if (other == null) {
            unpaired.put(request, stream);
            return;
        }
        boolean dataLast = type.equals("data");
        SpdyStream data = dataLast ? stream : other;
        SpdyStream error = dataLast ? other : stream;
        Thread.ofVirtual().name("port-forward-" + data.number()).start(() -> forward(data, error));
    }

    private void forward(SpdyStream data, SpdyStream error) {
        String port = data.headers().getOrDefault("port", "");
        try (error; data; Duplex connection = connector.connect(PodPorts.port(port))) {
            Relay.run(data, connection);
        } catch (IOException | StatusException e) {
            LOG.debug("event=port-not-forwarded port={}", port, e);
            sendError(error, "error forwarding port " + port + " to pod " + pod + ": " + e.getMessage());
        }
    }

    private static void sendError(SpdyStream error, String message) {
        try (OutputStream words = error.output()) {
            words.write(message.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.debug("event=client-gone", e);
        }
    }
}
