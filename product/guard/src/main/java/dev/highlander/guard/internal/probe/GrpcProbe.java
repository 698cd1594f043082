package dev.highlander.guard.internal.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** One call of {@code grpc.health.v1.Health/Check} without TLS. The trailers are not decoded: a call that fails has no message. */
final class GrpcProbe {
    /** Before each message: whether it is compressed, and its length. */
    private static final int MESSAGE_PREFIX = 5;
    private static final int SERVICE_FIELD = 0x0a;
    private static final int STATUS_FIELD = 0x08;
    private static final List<String> STATUSES = List.of("UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN");

    private GrpcProbe() {}

    /** Returns if the service is SERVING. */
    static void check(Socket socket, Endpoint endpoint, String service, String userAgent) throws IOException {
        ByteBuffer message = Http2.exchange(socket,
                List.of(":method", "POST", ":scheme", "http", ":path", "/grpc.health.v1.Health/Check", ":authority",
                        endpoint.toString(), "content-type", "application/grpc", "user-agent", userAgent, "te",
                        "trailers"),
                request(service)).body();
        if (message.limit() < MESSAGE_PREFIX) {
            throw new IOException("the call failed; the server may not implement grpc.health.v1.Health"
                    + (service.isEmpty() ? "" : ", or not know the service " + service));
        }
        int status = message.limit() >= MESSAGE_PREFIX + 2 && message.get(MESSAGE_PREFIX) == STATUS_FIELD
                ? message.get(MESSAGE_PREFIX + 1) & 0xff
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
            Hpack.writeVarint(message, name.length);
            message.writeBytes(name);
        }
        return ByteBuffer.allocate(MESSAGE_PREFIX + message.size()).put((byte) 0).putInt(message.size())
                .put(message.toByteArray()).array();
    }
}
