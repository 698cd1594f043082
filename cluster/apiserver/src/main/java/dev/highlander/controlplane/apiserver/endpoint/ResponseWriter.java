package dev.highlander.controlplane.apiserver.endpoint;

import dev.highlander.controlplane.apiserver.http.Exchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes a response with the standard headers and any warnings. Large bodies are gzipped if the client accepts that.
 */
final class ResponseWriter {
    /** The same compression threshold as in Kubernetes, in bytes. */
    private static final int COMPRESS_FROM = 128 * 1024;

    private final Exchange exchange;
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final List<List<String>> warnings = new ArrayList<>();
    private int status;

    ResponseWriter(Exchange exchange, String auditId) {
        this.exchange = exchange;
        headers.put("Audit-Id", auditId);
        headers.put("Cache-Control", "no-cache, private");
    }

    void header(String name, String value) {
        headers.put(name, value);
    }

    /**
     * Adds a source of {@code Warning} headers. The list is read when the response starts, even for an error response.
     */
    void warnings(List<String> source) {
        warnings.add(source);
    }

    /** Whether the response has started. */
    boolean isSent() {
        return status != 0;
    }

    /** The response's status code, or 0 if it has not started. */
    int status() {
        return status;
    }

    /** Records that the connection was upgraded. */
    void upgraded() {
        status = 101;
    }

    /** Records that the response was proxied. It counts as 200, whatever the upstream status. */
    void proxied() {
        status = 200;
    }

    void send(int status, String contentType, byte[] body) throws IOException {
        headers.put("Content-Type", contentType);
        this.status = status;
        byte[] sent = body;
        if (body.length >= COMPRESS_FROM && accepts(exchange, "gzip")) {
            sent = gzip(body);
            encoded();
        }
        exchange.respond(status, allHeaders(), sent);
    }

    /** Whether a body of about this size is worth sending by {@link #large}. */
    static boolean isLarge(long size) {
        return size >= COMPRESS_FROM;
    }

    /** Starts a streamed response, gzipped if the client accepts that. Closing the stream completes it. */
    OutputStream large(int status, String contentType) throws IOException {
        boolean compressed = accepts(exchange, "gzip");
        if (compressed) {
            encoded();
        }
        OutputStream pieces = new ChunkedOutput(stream(status, contentType));
        return compressed ? new FastGzip(pieces) : pieces;
    }

    private void encoded() {
        headers.put("Content-Encoding", "gzip");
        headers.put("Vary", "Accept-Encoding");
    }

    Exchange.Stream stream(int status, String contentType) throws IOException {
        headers.put("Content-Type", contentType);
        this.status = status;
        return exchange.stream(status, allHeaders());
    }

    /** Starts a streamed response whose chunks are delivered without delay. */
    Exchange.Stream live(int status, String contentType) throws IOException {
        headers.put("Content-Type", contentType);
        this.status = status;
        return exchange.live(status, allHeaders());
    }

    /** Returns the headers, with duplicate warnings removed. */
    private Map<String, String> allHeaders() {
        if (!warnings.stream().allMatch(List::isEmpty)) {
            headers.put("Warning", warnings.stream().flatMap(List::stream).distinct()
                    .map(warning -> "299 - \"" + escape(warning) + "\"").collect(Collectors.joining(", ")));
        }
        return headers;
    }

    private static boolean accepts(Exchange exchange, String encoding) {
        for (String header : exchange.headers("Accept-Encoding")) {
            for (String clause : header.split(",", -1)) {
                String name = clause.strip();
                if (name.equals(encoding) || (name.startsWith(encoding + ";") && !name.endsWith("q=0"))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static byte[] gzip(byte[] body) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream(body.length / 4);
        try (GZIPOutputStream gzip = new FastGzip(out)) {
            gzip.write(body);
        }
        return out.toByteArray();
    }

    private static String escape(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        text.codePoints()
                .map(c -> c < ' ' || c == 0x7f ? ' ' : c)
                .forEach(c -> plain.append(c == '"' || c == '\\' ? "\\" : "").appendCodePoint(c));
        return plain.toString();
    }

    /** Uses the fastest compression level: on a local network, CPU is the bottleneck. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, 64 * 1024);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
