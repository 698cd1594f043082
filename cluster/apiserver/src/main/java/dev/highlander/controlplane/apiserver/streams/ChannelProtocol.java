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
 * How several streams share a WebSocket, newest first: each message begins with the number of its channel, as a byte or, where
 * everything is text, as a digit before Base64.
 */
enum ChannelProtocol {
    /** With a message that ends a channel. */
    V5("v5.channel.k8s.io", true, true),
    /** The outcome comes as a {@code Status}. */
    V4("v4.channel.k8s.io", true, true),
    /** The same as text. */
    V4_TEXT("v4.base64.channel.k8s.io", false, true),
    /** Only a failure is told, in words. */
    BINARY("channel.k8s.io", true, false),
    /** The same as text. */
    TEXT("base64.channel.k8s.io", false, false),
    /** What a client gets that names no protocol. */
    UNNAMED("", true, false);

    /** Of the number 255: the channel named by the next byte ends. Version 5 only. */
    static final int CLOSE = 255;

    private final String id;
    private final boolean binary;
    private final boolean structured;

    ChannelProtocol(String id, boolean binary, boolean structured) {
        this.id = id;
        this.binary = binary;
        this.structured = structured;
    }

    /** Whether the outcome is told as a {@code Status}. */
    boolean structured() {
        return structured;
    }

    /** The name to agree on; null for none. */
    @Nullable
    String agreed() {
        return id.isEmpty() ? null : id;
    }

    /**
     * Chooses the first of the client's protocols that is known here.
     *
     * @throws dev.highlander.controlplane.apiserver.status.StatusException 400 if none is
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
        throw ApiStatus.badRequest("none of the WebSocket protocols " + offered + " is spoken here; expected one of "
                + Arrays.stream(values()).map(known -> known.id).filter(id -> !id.isEmpty()).toList());
    }

    /** The WebSocket protocols that the client names, in its order. */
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

    /** The channel of a message that came; -1 if it has none. */
    int channel(byte[] message) {
        if (message.length == 0) {
            return -1;
        }
        return binary ? message[0] & 0xff : message[0] - '0';
    }

    /**
     * What a message that came says, without the channel's number.
     *
     * @throws IOException if it is not in the form that was agreed on
     */
    byte[] content(byte[] message) throws IOException {
        byte[] rest = Arrays.copyOfRange(message, 1, message.length);
        try {
            return binary ? rest : Base64.getDecoder().decode(rest);
        } catch (IllegalArgumentException e) {
            throw new IOException("a message that is not Base64, as " + id + " wants it", e);
        }
    }
}
