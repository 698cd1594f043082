package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Exchange;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a container log over a WebSocket with Kubernetes' subprotocols. Each message is one chunk, raw or in base64.
 */
public final class LogSocket implements Exchange.Stream {
    private static final Logger LOG = LoggerFactory.getLogger(LogSocket.class);
    private static final String BINARY = "binary.k8s.io";
    private static final String BASE64 = "base64.binary.k8s.io";

    private final Exchange.WebSocket socket;
    private final boolean base64;

    private LogSocket(Exchange.WebSocket socket, boolean base64) {
        this.socket = socket;
        this.base64 = base64;
    }

    /** Accepts the WebSocket with the first supported subprotocol, and sends the initial empty message. */
    public static LogSocket accept(Exchange exchange) throws IOException {
        String protocol = exchange.headers("Sec-WebSocket-Protocol").stream()
                .flatMap(header -> Arrays.stream(header.split(",", -1))).map(String::strip)
                .filter(name -> name.equals(BINARY) || name.equals(BASE64)).findFirst().orElse(null);
        LogSocket log = new LogSocket(exchange.upgrade(protocol), BASE64.equals(protocol));
        Thread.ofVirtual().name("log-socket").start(log::discardInput);
        log.write(new byte[0]);
        return log;
    }

    /** The client's close frame is only seen if what it sent before has been read. */
    private void discardInput() {
        try {
            while (socket.receive() != null) {
                LOG.trace("event=log-socket-input-discarded");
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("event=log-socket-closed", e);
        }
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        if (base64) {
            socket.sendText(Base64.getEncoder().encode(bytes));
        } else {
            socket.sendBinary(bytes);
        }
    }

    @Override
    public void flush() {
        // Each message is sent when it is written.
    }

    @Override
    public void close() {
        socket.close();
    }
}
