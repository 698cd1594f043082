package dev.highlander.controlplane.node.probe;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * One call of {@code grpc.health.v1.Health/Check} over cleartext HTTP/2 with prior knowledge (RFC 9113, 3.3), which the JDK's client cannot
 * speak. Response headers are not decoded: a call that ends without a message has failed, whatever its status code.
 */
final class GrpcHealthCheck {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;
    private static final int STREAM = 1;
    private static final int MAX_FRAME = 16_384;
    /** The compression flag and the length before each gRPC message. */
    private static final int PREFIX = 5;
    /** Field 1 as a varint and as bytes, in protobuf's encoding. */
    private static final int STATUS_TAG = 8;
    private static final int SERVICE_TAG = 10;
    private static final List<String> STATUSES = List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");

    private GrpcHealthCheck() {}

    /** Succeeds if the server reports the service, or itself for an empty name, as {@code SERVING} within the timeout. */
    static ProbeResult call(String userAgent, String host, int port, String service, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        String address = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), millisUntil(deadline));
            socket.getOutputStream().write(request(userAgent, address, service));
            return interpret(response(socket, deadline), service);
        } catch (SocketTimeoutException _) {
            return ProbeResult
                    .bad("timeout: health rpc to " + address + " did not complete within " + timeout.toSeconds()
                            + "s");
        } catch (IOException e) {
            return ProbeResult.bad("health rpc to " + address + " failed: "
                    + (e.getMessage() == null ? "the connection was closed" : e.getMessage()));
        }
    }

    private static byte[] request(String userAgent, String authority, String service) throws IOException {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        List<String> fields = List.of(":method", "POST", ":scheme", "http", ":path", "/grpc.health.v1.Health/Check",
                ":authority", authority, "content-type", "application/grpc", "te", "trailers", "user-agent",
                userAgent);
        for (int i = 0; i < fields.size(); i++) {
            if (i % 2 == 0) {
                headers.write(0); // a literal field without indexing (RFC 7541, 6.2.2)
            }
            headers.write(fields.get(i).length()); // all are shorter than 127 bytes
            headers.write(fields.get(i).getBytes(StandardCharsets.US_ASCII));
        }
        byte[] name = service.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        message.write(SERVICE_TAG);
        int length = name.length;
        for (; length >= 0x80; length >>>= 7) {
            message.write(length | 0x80);
        }
        message.write(length);
        message.write(name);

        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.write(PREFACE);
        write(request, SETTINGS, 0, 0, new byte[0]);
        write(request, HEADERS, END_HEADERS, STREAM, headers.toByteArray());
        write(request, DATA, END_STREAM, STREAM, ByteBuffer.allocate(PREFIX + message.size()).put((byte) 0)
                .putInt(message.size()).put(message.toByteArray()).array());
        return request.toByteArray();
    }

    /** The body of the response. */
    private static byte[] response(Socket socket, long deadline) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        while (body.size() <= MAX_FRAME) {
            socket.setSoTimeout(millisUntil(deadline));
            int lengthAndType = in.readInt();
            int type = lengthAndType & 0xff;
            if (lengthAndType >>> 8 > MAX_FRAME) {
                throw new IOException("the server does not speak gRPC over HTTP/2 without TLS");
            }
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            byte[] payload = new byte[lengthAndType >>> 8];
            in.readFully(payload);
            if (type == SETTINGS && (flags & ACK) == 0) {
                write(socket.getOutputStream(), SETTINGS, ACK, 0, new byte[0]);
            } else if (stream == STREAM && type == DATA && payload.length > 0) {
                int padding = (flags & PADDED) == 0 ? 0 : Math.min(payload.length, 1 + (payload[0] & 0xff));
                body.write(payload, Math.min(padding, 1), payload.length - padding);
            }
            if (stream == STREAM && (type == RST_STREAM || (type <= HEADERS && (flags & END_STREAM) != 0))) {
                return body.toByteArray();
            }
        }
        throw new IOException("the response is longer than " + MAX_FRAME + " bytes");
    }

    private static ProbeResult interpret(byte[] body, String service) {
        if (body.length < PREFIX) {
            return ProbeResult.bad("health rpc failed: the server does not implement grpc.health.v1.Health"
                    + (service.isEmpty() ? "" : " or does not know the service \"" + service + "\""));
        }
        int number = body.length >= PREFIX + 2 && body[PREFIX] == STATUS_TAG ? body[PREFIX + 1] & 0xff : 0;
        String status = number < STATUSES.size() ? STATUSES.get(number) : Integer.toString(number);
        return status.equals("SERVING")
                ? ProbeResult.good("")
                : ProbeResult.bad("service unhealthy (responded with \"" + status + "\")");
    }

    private static void write(OutputStream out, int type, int flags, int stream, byte[] payload) throws IOException {
        out.write(ByteBuffer.allocate(9 + payload.length).putInt((payload.length << 8) | type).put((byte) flags)
                .putInt(stream).put(payload).array());
    }

    private static int millisUntil(long deadline) throws SocketTimeoutException {
        long left = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (left <= 0) {
            throw new SocketTimeoutException();
        }
        return (int) Math.min(left, Integer.MAX_VALUE);
    }
}
