package dev.highlander.bench.micro;

import dev.highlander.controlplane.apiserver.http.Exchange;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An in-memory HTTP request and response, for calling the API server without a transport. */
final class MemoryExchange implements Exchange {
    private static final Peer ADMINISTRATOR = new Peer("local", null,
            new TrustedUser("bench", List.of("system:masters", "system:authenticated")));

    private final String method;
    private final String path;
    private final String query;
    private final Map<String, String> headers;
    private final byte[] body;
    private int status;
    private byte[] answer = new byte[0];

    /**
     * Creates a request.
     *
     * @param target the path and query
     * @param contentType the body's content type; empty if there is no body
     */
    MemoryExchange(String method, String target, String contentType, byte[] body) {
        int mark = target.indexOf('?');
        this.method = method;
        this.path = mark < 0 ? target : target.substring(0, mark);
        this.query = mark < 0 ? "" : target.substring(mark + 1);
        this.headers = contentType.isEmpty()
                ? Map.of("accept", "application/json")
                : Map.of("accept", "application/json", "content-type", contentType);
        this.body = body;
    }

    /** The response status; 0 until there is a response. */
    int status() {
        return status;
    }

    /** The response body. */
    byte[] answer() {
        return answer;
    }

    @Override
    public String method() {
        return method;
    }

    @Override
    public String rawPath() {
        return path;
    }

    @Override
    public String rawQuery() {
        return query;
    }

    @Override
    public @Nullable String header(String name) {
        for (Map.Entry<String, String> header : headers.entrySet()) {
            if (header.getKey().equalsIgnoreCase(name)) {
                return header.getValue();
            }
        }
        return null;
    }

    @Override
    public List<String> headers(String name) {
        String value = header(name);
        return value == null ? List.of() : List.of(value);
    }

    @Override
    public List<String> headerNames() {
        return List.copyOf(headers.keySet());
    }

    @Override
    public byte[] body(int limit) {
        return body;
    }

    @Override
    public Peer peer() {
        return ADMINISTRATOR;
    }

    @Override
    public void respond(int code, Map<String, String> answered, byte[] bytes) {
        status = code;
        answer = bytes;
    }

    /** Collects a streamed response, such as a large list, into one body. */
    @Override
    public Stream stream(int code, Map<String, String> answered) {
        status = code;
        ByteArrayOutputStream pieces = new ByteArrayOutputStream();
        return new Stream() {
            @Override
            public void write(byte[] bytes) {
                pieces.writeBytes(bytes);
            }

            @Override
            public void send(byte[] bytes, int length) {
                pieces.write(bytes, 0, length);
            }

            @Override
            public void flush() {
                // The body is read only after the stream is closed.
            }

            @Override
            public void close() {
                answer = pieces.toByteArray();
            }
        };
    }

    @Override
    public boolean wantsWebSocket() {
        return false;
    }

    @Override
    public WebSocket upgrade(@Nullable String protocol) {
        throw new UnsupportedOperationException("no WebSocket was asked for");
    }

    @Override
    public void onClose(Runnable action) {
        // An in-memory client never disconnects.
    }
}
