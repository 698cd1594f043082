package dev.highlander.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A minimal HTTP/1.1 keep-alive connection over TLS, without pipelining. It implements the parts of RFC 9112 that API
 * servers use.
 *
 * <p>Only one thread may use it, but any thread may close it.
 */
public final class Connection implements AutoCloseable {
    /** The connect and read timeout, so that a dead server cannot hang the run. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Fits one TLS record, so that a read returns all data that has been decrypted. */
    private static final int BUFFER = 17 << 10;
    private static final int KEPT_OF_BODY = 8 << 10;

    private final Socket plain;
    private final InputStream in;
    private final OutputStream out;
    private final RequestBuffer request;
    private final byte[] buffer = new byte[BUFFER];
    private int position;
    private int limit;
    private final byte[] start = new byte[KEPT_OF_BODY];
    private int startLength;

    private Connection(Socket plain, SSLSocket secure, RequestBuffer request) throws IOException {
        this.plain = plain;
        this.in = secure.getInputStream();
        this.out = secure.getOutputStream();
        this.request = request;
    }

    /**
     * Connects and performs the TLS handshake.
     *
     * @throws IOException on failure; the message includes the address
     */
    public static Connection open(Endpoint endpoint) throws IOException {
        Socket plain = new Socket();
        try {
            plain.setTcpNoDelay(true);
            plain.setSoTimeout((int) TIMEOUT.toMillis());
            plain.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), (int) TIMEOUT.toMillis());
            SSLSocket secure = (SSLSocket) endpoint.tls().getSocketFactory()
                    .createSocket(plain, endpoint.host(), endpoint.port(), true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
            secure.startHandshake();
            return new Connection(plain, secure, new RequestBuffer(endpoint));
        } catch (IOException e) {
            plain.close();
            throw new IOException("cannot connect to " + endpoint + ": " + e.getMessage(), e);
        }
    }

    /** The request that {@link #exchange} will send. */
    public RequestBuffer request() {
        return request;
    }

    /** Sets the read timeout. Zero disables it. */
    void timeout(Duration timeout) throws IOException {
        plain.setSoTimeout((int) timeout.toMillis());
    }

    /**
     * Sends the request and reads the whole response.
     *
     * @return the status code
     * @throws IOException if the connection breaks or the response is not valid HTTP
     */
    public int exchange(BodySink sink) throws IOException {
        Head head = begin();
        body(head, sink);
        return head.status();
    }

    /** A response's status and relevant headers. {@code length} is -1 for a chunked body. */
    record Head(int status, long length, boolean retryAfter) {}

    /** Sends the request and reads the response headers. Call {@link #body} next. */
    Head begin() throws IOException {
        out.write(request.bytes(), 0, request.length());
        out.flush();
        startLength = 0;
        while (true) {
            int status = status(line());
            long length = 0;
            boolean retryAfter = false;
            for (String header = line(); !header.isEmpty(); header = line()) {
                length = length(header, length);
                retryAfter |= status == 429 && header.toLowerCase(Locale.ROOT).startsWith("retry-after:");
            }
            // Skip interim 1xx responses.
            if (status >= 200) {
                return new Head(status, length, retryAfter);
            }
        }
    }

    private static int status(String line) throws IOException {
        if (!line.startsWith("HTTP/1.1 ") || line.length() < 12) {
            throw new IOException("expected an HTTP/1.1 status line, found \"" + line + '"');
        }
        return (int) number(line.substring(9, 12), 10);
    }

    private static long length(String header, long before) throws IOException {
        // Compare the name's length first, so that other headers are skipped cheaply.
        int colon = header.indexOf(':');
        if (colon == "content-length".length() && header.toLowerCase(Locale.ROOT).startsWith("content-length")) {
            return number(header.substring(colon + 1).strip(), 10);
        }
        if (colon == "transfer-encoding".length() && header.toLowerCase(Locale.ROOT).startsWith("transfer-encoding")) {
            if (!header.substring(colon + 1).strip().equalsIgnoreCase("chunked")) {
                throw new IOException("cannot read \"" + header + "\"; expected chunked");
            }
            return -1;
        }
        return before;
    }

    private static long number(String text, int radix) throws IOException {
        try {
            return Long.parseLong(text, radix);
        } catch (NumberFormatException e) {
            throw new IOException("expected a number in the answer's framing, found \"" + text + '"', e);
        }
    }

    /** Reads the response body. */
    void body(Head head, BodySink sink) throws IOException {
        if (head.length() >= 0) {
            take(head.length(), sink);
            return;
        }
        while (true) {
            String line = line();
            int end = line.indexOf(';');
            long size = number((end < 0 ? line : line.substring(0, end)).strip(), 16);
            take(size, sink);
            if (size == 0) {
                while (!line().isEmpty()) {
                    // Ignore trailers.
                }
                return;
            }
            line();
        }
    }

    private void take(long size, BodySink sink) throws IOException {
        long left = size;
        while (left > 0) {
            if (position == limit) {
                fill();
            }
            int piece = (int) Math.min(left, limit - position);
            int kept = Math.min(piece, KEPT_OF_BODY - startLength);
            if (kept > 0) {
                System.arraycopy(buffer, position, start, startLength, kept);
                startLength += kept;
            }
            sink.accept(buffer, position, piece);
            position += piece;
            left -= piece;
        }
    }

    /** The first 8 KiB of the last response body. The next exchange overwrites it. */
    public byte[] start() {
        return start;
    }

    /** The number of valid bytes in {@link #start}. */
    public int startLength() {
        return startLength;
    }

    /** The beginning of the last body as text, at most 300 characters, for messages. */
    public String excerpt() {
        return new String(start, 0, Math.min(startLength, 300), StandardCharsets.UTF_8).strip();
    }

    private String line() throws IOException {
        StringBuilder earlier = null;
        while (true) {
            for (int i = position; i < limit; i++) {
                if (buffer[i] == '\n') {
                    String line = new String(buffer, position, i - position, StandardCharsets.ISO_8859_1);
                    position = i + 1;
                    String whole = earlier == null ? line : earlier.append(line).toString();
                    return whole.endsWith("\r") ? whole.substring(0, whole.length() - 1) : whole;
                }
            }
            if (earlier == null) {
                earlier = new StringBuilder();
            }
            earlier.append(new String(buffer, position, limit - position, StandardCharsets.ISO_8859_1));
            if (earlier.length() > BUFFER) {
                throw new IOException("a line of more than " + BUFFER + " bytes where a header was expected");
            }
            fill();
        }
    }

    private void fill() throws IOException {
        limit = Math.max(0, in.read(buffer, 0, buffer.length));
        position = 0;
        if (limit == 0) {
            throw new EOFException("the server closed the connection in the middle of an answer");
        }
    }

    /** Closes the socket without a TLS close_notify, so that it cannot block. A concurrent read fails. */
    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException e) {
            // The socket is no longer used.
        }
    }
}
