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
 * Forwarded connections over SPDY. Each has two streams with the same {@code requestID}: one for its bytes, one for what went wrong.
 */
final class SpdyPorts {
    private static final Logger LOG = LoggerFactory.getLogger(SpdyPorts.class);

    private final String pod;
    private final PortConnector connector;
    /** Streams that wait for their other half; used by the session's reading thread alone. */
    private final Map<String, SpdyStream> halves = new HashMap<>();

    SpdyPorts(String pod, PortConnector connector) {
        this.pod = pod;
        this.connector = connector;
    }

    /** Takes a stream that the client has opened. */
    void opened(SpdyStream stream) {
        String type = stream.headers().getOrDefault("streamtype", "");
        if (!type.equals("data") && !type.equals("error")) {
            LOG.debug("event=odd-stream type={}", type);
            stream.close();
            return;
        }
        String request = stream.headers().getOrDefault("requestid", "");
        SpdyStream other = halves.remove(request);
        if (other == null) {
            halves.put(request, stream);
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
            tell(error, "error forwarding port " + port + " to pod " + pod + ": " + e.getMessage());
        }
    }

    private static void tell(SpdyStream error, String message) {
        try (OutputStream words = error.output()) {
            words.write(message.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.debug("event=client-gone", e);
        }
    }
}
