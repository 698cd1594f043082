package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Kubernetes' subprotocols for multiplexing streams over a WebSocket, newest first. Each message begins with its
 * channel number: a byte in the binary variants, and an ASCII digit in the base64 variants.
 */
enum ChannelProtocol {
    /** Adds a message that closes a channel. */
    V5("v5.channel.k8s.io", true, true),
    /** Reports the result as a {@code Status}. */
    V4("v4.channel.k8s.io", true, true),
    /** The base64 variant of {@link #V4}. */
    V4_TEXT("v4.base64.channel.k8s.io", false, true),
    /** Reports only failures, as plain text. */
    BINARY("channel.k8s.io", true, false),
    /** The base64 variant of {@link #BINARY}. */
    TEXT("base64.channel.k8s.io", false, false),
    /** The default for a client that offers no subprotocol. */
    UNNAMED("", true, false);

    /** A message on this channel closes the channel given by its next byte. Version 5 only. */
    static final int CLOSE = 255;

    private final String id;
    private final boolean binary;
    private final boolean structured;

    ChannelProtocol(String id, boolean binary, boolean structured) {
        this.id = id;
        this.binary = binary;
        this.structured = structured;
    }

    /** Whether the result is sent as a {@code Status}. */
    boolean structured() {
        return structured;
    }

    /** The subprotocol name for the handshake, or null for none. */
    @Nullable
    String agreed() {
        return id.isEmpty() ? null : id;
    }

    /**
     * Chooses the first supported subprotocol that the client offers.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if none is supported
     */
    static ChannelProtocol choose(Exchange exchange) {
        List<String> offered = offered(exchange);
        if (offered.isEmpty()) {
            return UNNAMED;
        }
        for (String name : offered) {
            for (ChannelProtocol known : values()) {
                if (known.id.equals(name)) {
                    return known;
                }
            }
        }
        throw ApiStatus.badRequest("none of the WebSocket protocols " + offered + " is supported; expected one of "
                + Arrays.stream(values()).map(known -> known.id).filter(id -> !id.isEmpty()).toList());
    }

    /** The subprotocols that the client offers, in its order of preference. */
    static List<String> offered(Exchange exchange) {
        List<String> offered = new ArrayList<>();
        for (String header : exchange.headers("Sec-WebSocket-Protocol")) {
            for (String name : header.split(",", -1)) {
                if (!name.isBlank()) {
                    offered.add(name.strip());
                }
            }
        }
        return offered;
    }

    /** Sends a message on a channel; may be empty. */
    void send(Exchange.WebSocket socket, int channel, byte[] bytes, int from, int length) throws IOException {
        if (binary) {
            byte[] message = new byte[1 + length];
            message[0] = (byte) channel;
            System.arraycopy(bytes, from, message, 1, length);
            socket.sendBinary(message);
            return;
        }
        byte[] encoded = Base64.getEncoder().encode(Arrays.copyOfRange(bytes, from, from + length));
        byte[] message = new byte[1 + encoded.length];
        message[0] = (byte) ('0' + channel);
        System.arraycopy(encoded, 0, message, 1, encoded.length);
        socket.sendText(message);
    }

    /** The channel of a received message, or -1 if the message is empty. */
    int channel(byte[] message) {
        if (message.length == 0) {
            return -1;
        }
        return binary ? message[0] & 0xff : message[0] - '0';
    }

    /**
     * The decoded payload of a received message.
     *
     * @throws IOException if it is not valid base64 in a base64 subprotocol
     */
    byte[] content(byte[] message) throws IOException {
        byte[] rest = Arrays.copyOfRange(message, 1, message.length);
        try {
            return binary ? rest : Base64.getDecoder().decode(rest);
        } catch (IllegalArgumentException e) {
            throw new IOException("a message is not valid base64, which " + id + " requires", e);
        }
    }
}
