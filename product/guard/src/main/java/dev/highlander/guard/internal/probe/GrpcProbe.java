package dev.highlander.guard.internal.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One call of {@code grpc.health.v1.Health/Check} over HTTP/2 without TLS (RFC 9113). A gRPC library would double the agent's memory. The response's headers
 * are not decoded: a call that fails has no message.
 */
final class GrpcProbe {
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
    private static final int STREAM = 1;
    private static final int LARGEST_FRAME = 16 * 1024;
    /** Before each message: whether it is compressed, and its length. */
    private static final int MESSAGE_PREFIX = 5;
    private static final int SERVICE_FIELD = 0x0a;
    private static final int STATUS_FIELD = 0x08;
    private static final List<String> STATUSES = List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");

    private GrpcProbe() {}

    /** Returns if the service is SERVING. */
    static void check(Socket socket, Endpoint endpoint, String service, String userAgent) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        writeFrame(out, SETTINGS, 0, 0, new byte[0]);
        writeFrame(out, HEADERS, END_HEADERS, STREAM,
                literals(":method", "POST", ":scheme", "http", ":path", "/grpc.health.v1.Health/Check", ":authority",
                        endpoint.toString(), "content-type", "application/grpc", "user-agent", userAgent, "te",
                        "trailers"));
        writeFrame(out, DATA, END_STREAM, STREAM, request(service));
        byte[] message;
        try {
            message = response(new DataInputStream(socket.getInputStream()), out);
        } catch (EOFException e) {
            throw new IOException("the server closed the connection", e);
        }
        if (message.length < MESSAGE_PREFIX) {
            throw new IOException("the call failed; the server may not implement grpc.health.v1.Health"
                    + (service.isEmpty() ? "" : ", or not know the service " + service));
        }
        int status = message.length >= MESSAGE_PREFIX + 2 && message[MESSAGE_PREFIX] == STATUS_FIELD
                ? message[MESSAGE_PREFIX + 1] & 0xff
                : 0;
        if (status != STATUSES.indexOf("SERVING")) {
            throw new IOException("service unhealthy (responded with "
                    + (status < STATUSES.size() ? STATUSES.get(status) : Integer.toString(status)) + ")");
        }
    }

    private static byte[] request(String service) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        byte[] name = service.getBytes(UTF_8);
        if (name.length > 0) {
            message.write(SERVICE_FIELD);
            writeVarint(message, name.length);
            message.writeBytes(name);
        }
        return ByteBuffer.allocate(MESSAGE_PREFIX + message.size()).put((byte) 0).putInt(message.size())
                .put(message.toByteArray()).array();
    }

    /** The data of the stream. */
    private static byte[] response(DataInputStream in, DataOutputStream out) throws IOException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        while (true) {
            int lengthAndType = in.readInt();
            int length = lengthAndType >>> 8;
            int type = lengthAndType & 0xff;
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            if (length > LARGEST_FRAME || data.size() > LARGEST_FRAME) {
                throw new IOException("the response is not gRPC over HTTP/2 without TLS");
            }
            byte[] payload = new byte[length];
            in.readFully(payload);
            if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
                writeFrame(out, type, ACK, 0, type == PING ? payload : new byte[0]);
            } else if (type == RST_STREAM || (type == GOAWAY && length >= 4 && ByteBuffer.wrap(payload).getInt() == 0)) {
                throw new IOException("the server rejected the call");
            } else if (type == DATA && length > 0) {
                int start = (flags & PADDED) == 0 ? 0 : 1;
                data.write(payload, start, Math.max(0, length - start - (start == 0 ? 0 : payload[0] & 0xff)));
            }
            if (stream == STREAM && (type == DATA || type == HEADERS) && (flags & END_STREAM) != 0) {
                return data.toByteArray();
            }
        }
    }

    /** Names and values in turn, as literal fields without indexing (RFC 7541, 6.2.2). */
    private static byte[] literals(String... namesAndValues) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (int i = 0; i < namesAndValues.length; i++) {
            byte[] text = namesAndValues[i].getBytes(UTF_8);
            if (i % 2 == 0) {
                block.write(0);
            }
            block.write(Math.min(text.length, 127));
            if (text.length >= 127) {
                writeVarint(block, text.length - 127);
            }
            block.writeBytes(text);
        }
        return block.toByteArray();
    }

    private static void writeVarint(ByteArrayOutputStream out, int number) {
        int rest = number;
        for (; rest >= 0x80; rest >>>= 7) {
            out.write((rest & 0x7f) | 0x80);
        }
        out.write(rest);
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
