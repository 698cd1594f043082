package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Wanted;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** The connection to an exec or attach client that uses a WebSocket. */
final class ChannelClient implements CommandClient {
    private static final int INPUT = 0;
    private static final int OUTPUT = 1;
    private static final int ERROR = 2;
    private static final int STATUS = 3;
    private static final int SIZE = 4;
    private static final byte[] NOTHING = {};

    private final Exchange.WebSocket socket;
    private final ChannelProtocol protocol;
    private final Wanted wanted;

    private ChannelClient(Exchange.WebSocket socket, ChannelProtocol protocol, Wanted wanted) {
        this.socket = socket;
        this.protocol = protocol;
        this.wanted = wanted;
    }

    /** Accepts the WebSocket. An initial empty message tells the client that the session is established. */
    static ChannelClient accept(Exchange exchange, ChannelProtocol protocol, Wanted wanted) throws IOException {
        Exchange.WebSocket socket = exchange.upgrade(protocol.agreed());
        ChannelClient client = new ChannelClient(socket, protocol, wanted);
        if (wanted.output() || wanted.error()) {
            client.send(wanted.output() ? OUTPUT : ERROR, NOTHING, 0, 0);
        }
        return client;
    }

    @Override
    public void listen(Listener listener) throws IOException, InterruptedException {
        for (byte[] message = socket.receive(); message != null; message = socket.receive()) {
            int channel = protocol.channel(message);
            if (channel == INPUT && wanted.input()) {
                byte[] content = protocol.content(message);
                listener.input(content, 0, content.length);
            } else if (channel == SIZE) {
                TerminalSize.forward(protocol.content(message), listener);
            } else if (channel == ChannelProtocol.CLOSE && protocol == ChannelProtocol.V5 && message.length > 1
                    && message[1] == INPUT && wanted.input()) {
                listener.inputEnds();
            }
        }
    }

    @Override
    public OutputStream output() {
        return wanted.output() ? new Channel(OUTPUT) : OutputStream.nullOutputStream();
    }

    @Override
    public OutputStream error() {
        return wanted.error() ? new Channel(ERROR) : OutputStream.nullOutputStream();
    }

    @Override
    public void showLife() throws IOException {
        socket.showLife();
    }

    @Override
    public void sendStatus(ObjectNode status) throws IOException {
        if (protocol.structured()) {
            byte[] bytes = Json.bytes(status);
            send(STATUS, bytes, 0, bytes.length);
        } else if (!status.path("status").asText().equals("Success")) {
            byte[] words = status.path("message").asText().getBytes(StandardCharsets.UTF_8);
            send(STATUS, words, 0, words.length);
        }
    }

    @Override
    public void close() {
        socket.close();
    }

    /** Synchronized because stdout, stderr and the status are sent from different threads. */
    private synchronized void send(int channel, byte[] bytes, int from, int length) throws IOException {
        protocol.send(socket, channel, bytes, from, length);
    }

    private final class Channel extends OutputStream {
        private final int number;

        Channel(int number) {
            this.number = number;
        }

        @Override
        public void write(int b) throws IOException {
            send(number, new byte[]{(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            send(number, bytes, from, length);
        }
    }
}
