package dev.highlander.controlplane.node.network.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;

/** The framing of DNS over TCP: each message has a length prefix (RFC 1035, 4.2.2). */
final class StreamMessages {
    private StreamMessages() {}

    /**
     * The next message.
     *
     * @throws java.io.EOFException if there is none
     */
    static byte[] read(DataInputStream in) throws IOException {
        byte[] message = new byte[in.readUnsignedShort()];
        in.readFully(message);
        return message;
    }

    /**
     * Writes the length and the message together, so that the message does not wait for the prefix to be acknowledged.
     */
    static void write(byte[] message, OutputStream out) throws IOException {
        byte[] framed = new byte[message.length + 2];
        framed[0] = (byte) (message.length >> 8);
        framed[1] = (byte) message.length;
        System.arraycopy(message, 0, framed, 2, message.length);
        out.write(framed);
        out.flush();
    }
}
