package dev.highlander.guard.internal.probe;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** One request over HTTP/2 (RFC 9113). The JDK's client cannot speak it without TLS, nor choose the authority; a gRPC library would double the agent's memory. */
final class Http2 {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;
    private static final int PRIORITY = 32;
    private static final int STREAM = 1;
    private static final int LARGEST_FRAME = 16 * 1024;

    private Http2() {}

    /** A response, of whose body at least {@link HttpProbe#BODY_LIMIT} bytes were read. */
    record Response(int status, ByteBuffer body) {}

    /**
     * Sends a request on a new connection.
     *
     * @param headers names and values in turn
     */
    static Response exchange(Socket socket, List<String> headers, byte[] body) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        writeFrame(out, SETTINGS, 0, 0, new byte[0]);
        writeFrame(out, HEADERS, END_HEADERS | (body.length == 0 ? END_STREAM : 0), STREAM, Hpack.encode(headers));
        if (body.length > 0) {
            writeFrame(out, DATA, END_STREAM, STREAM, body);
        }
        try {
            return read(new DataInputStream(socket.getInputStream()), out);
        } catch (EOFException e) {
            throw new IOException("the server closed the connection", e);
        }
    }

    private static Response read(DataInputStream in, DataOutputStream out) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        int status = 0;
        while (true) {
            int lengthAndType = in.readInt();
            int length = lengthAndType >>> 8;
            int type = lengthAndType & 0xff;
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            if (length > LARGEST_FRAME) {
                throw new IOException("the response is not HTTP/2");
            }
            byte[] payload = new byte[length];
            in.readFully(payload);
            if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
                writeFrame(out, type, ACK, 0, type == PING ? payload : new byte[0]);
            } else if (type == RST_STREAM
                    || (type == GOAWAY && length >= 4 && ByteBuffer.wrap(payload).getInt() == 0)) {
                throw new IOException("the server rejected the request");
            } else if (type == HEADERS && status < 200) {
                status = Hpack.status(content(payload, flags & (PADDED | PRIORITY)));
            } else if (type == DATA) {
                ByteBuffer data = content(payload, flags & PADDED);
                body.write(payload, data.position(), data.remaining());
            }
            boolean ended = stream == STREAM && (type == DATA || type == HEADERS) && (flags & END_STREAM) != 0;
            if (ended || body.size() >= HttpProbe.BODY_LIMIT) {
                return new Response(status, ByteBuffer.wrap(body.toByteArray()));
            }
        }
    }

    /** A payload without its padding and priority. */
    private static ByteBuffer content(byte[] payload, int flags) throws IOException {
        boolean padded = (flags & PADDED) != 0;
        int start = (padded ? 1 : 0) + ((flags & PRIORITY) != 0 ? 5 : 0);
        int length = payload.length - start - (padded && payload.length > 0 ? payload[0] & 0xff : 0);
        if (length < 0) {
            throw new IOException("a frame of the response is too short");
        }
        return ByteBuffer.wrap(payload, start, length);
    }

    private static void writeFrame(DataOutputStream out, int type, int flags, int stream, byte[] payload)
            throws IOException {
        out.writeInt((payload.length << 8) | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
        out.flush();
    }
}
