package dev.highlander.guard.internal.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * One HTTP/1.1 connection over a blocking TLS socket. The JDK's client would add a fifth to the agent's memory. Only {@link #close} is thread-safe, and ends
 * whatever another thread waits for.
 */
final class HttpConnection implements Closeable {
    private static final int BUFFER = 2048;
    private static final int LONGEST_LINE = 8192;
    private static final int MOST_HEADERS = 100;

    private final Socket tcp = new Socket(Proxy.NO_PROXY);
    private final SSLSocketFactory tls;
    private final String host;
    private final int port;
    private Optional<Open> open = Optional.empty();
    private boolean reusable;

    private record Open(SSLSocket socket, InputStream in) {}

    /**
     * A response whose body has yet to be read.
     *
     * @param headers by their names in lower case
     */
    record Response(int status, Map<String, String> headers, InputStream body) {}

    /** Connects at its first request. */
    HttpConnection(SSLSocketFactory tls, String host, int port) {
        this.tls = tls;
        this.host = host;
        this.port = port;
    }

    boolean leadsTo(SSLSocketFactory otherTls, String otherHost, int otherPort) {
        return tls.equals(otherTls) && host.equals(otherHost) && port == otherPort;
    }

    /** Whether its last response has been read to the end, and the server keeps the connection. */
    boolean isReusable() {
        return reusable && !tcp.isClosed();
    }

    /**
     * Sends a request, and reads the head of its response.
     *
     * @param timeout for connecting, and for each read
     */
    Response send(String method, String path, Map<String, String> headers, String body, Duration timeout)
            throws IOException {
        int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
        byte[] request = format(method, path, headers, body);
        reusable = false;
        if (open.isEmpty()) {
            open = Optional.of(connect(millis));
        }
        open.get().socket.setSoTimeout(millis);
        open.get().socket.getOutputStream().write(request);
        return readHead(open.get().in);
    }

    /** Closes TCP only, as the end of TLS would wait for a thread that reads or writes. */
    @Override
    public void close() throws IOException {
        tcp.close();
    }

    private Open connect(int millis) throws IOException {
        tcp.connect(new InetSocketAddress(host, port), millis);
        tcp.setTcpNoDelay(true);
        SSLSocket socket = (SSLSocket) tls.createSocket(tcp, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return new Open(socket, new BufferedInputStream(socket.getInputStream(), BUFFER));
    }

    private byte[] format(String method, String path, Map<String, String> headers, String body)
            throws ProtocolException {
        if (path.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new ProtocolException("the path has a character that a URL cannot have: " + path);
        }
        StringBuilder text = new StringBuilder(method).append(' ').append(path).append(" HTTP/1.1\r\nHost: ")
                .append(host.contains(":") ? "[" + host + "]" : host).append(':').append(port);
        for (Map.Entry<String, String> header : headers.entrySet()) {
            if (header.getValue().indexOf('\n') >= 0 || header.getValue().indexOf('\r') >= 0) {
                throw new ProtocolException("the value of the header " + header.getKey() + " has several lines");
            }
            text.append("\r\n").append(header.getKey()).append(": ").append(header.getValue());
        }
        return text.append("\r\nContent-Length: ").append(body.getBytes(UTF_8).length).append("\r\n\r\n").append(body)
                .toString().getBytes(UTF_8);
    }

    private Response readHead(InputStream in) throws IOException {
        String status = readLine(in);
        if (!status.startsWith("HTTP/1.") || status.length() < 12) {
            throw new ProtocolException("the response is not HTTP/1.1");
        }
        int code = (int) number(status.substring(9, 12), 10);
        Map<String, String> headers = readHeaders(in);
        if (code / 100 == 1) {
            return readHead(in);
        }
        boolean keeps = status.startsWith("HTTP/1.1") && !"close".equalsIgnoreCase(headers.get("connection"));
        String length = code == 204 || code == 304 ? "0" : headers.get("content-length");
        if ("chunked".equalsIgnoreCase(headers.get("transfer-encoding"))) {
            return new Response(code, headers, new Body(in, 0, true, keeps));
        }
        return new Response(code, headers, length == null ? in : new Body(in, number(length, 10), false, keeps));
    }

    private static Map<String, String> readHeaders(InputStream in) throws IOException {
        Map<String, String> headers = new HashMap<>();
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            int colon = line.indexOf(':');
            if (colon < 0 || headers.size() >= MOST_HEADERS) {
                throw new ProtocolException("the response has a malformed header, or more than " + MOST_HEADERS);
            }
            headers.put(line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
        }
        return headers;
    }

    private static String readLine(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            if (line.size() >= LONGEST_LINE) {
                throw new ProtocolException("the response has a line of more than " + LONGEST_LINE + " bytes");
            }
            line.write(next);
        }
        return line.toString(ISO_8859_1).strip();
    }

    private static long number(String text, int radix) throws ProtocolException {
        try {
            return Integer.toUnsignedLong(Integer.parseUnsignedInt(text, radix));
        } catch (NumberFormatException _) {
            throw new ProtocolException("the response has a malformed status or length");
        }
    }

    /** A body of a known length, or in chunks (RFC 9112, sections 6.3 and 7.1). */
    private final class Body extends InputStream {
        private final InputStream in;
        private final boolean keepsConnection;
        private long left;
        private boolean moreChunks;
        private boolean inChunk;

        Body(InputStream in, long length, boolean chunked, boolean keepsConnection) {
            this.in = in;
            this.left = length;
            this.moreChunks = chunked;
            this.keepsConnection = keepsConnection;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (left == 0 && moreChunks) {
                nextChunk();
            }
            if (left == 0) {
                reusable = keepsConnection;
                return -1;
            }
            int count = in.read(into, offset, (int) Math.min(length, left));
            if (count < 0) {
                throw new EOFException("the server has closed the connection within a response");
            }
            left -= count;
            return count;
        }

        private void nextChunk() throws IOException {
            if (inChunk && !readLine(in).isEmpty()) {
                throw new ProtocolException("a chunk of the response exceeds its declared size");
            }
            inChunk = true;
            left = number(readLine(in).split(";", -1)[0].strip(), 16);
            if (left == 0) {
                moreChunks = false;
                Map<String, String> _ = readHeaders(in); // the trailer
            }
        }
    }
}
