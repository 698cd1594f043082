package dev.highlander.controlplane.apiserver.fuzz;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** A raw HTTP/1.1 client over TLS that sends requests verbatim and reconnects as needed. Not thread-safe. */
final class WireClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;

    private final SSLContext tls;
    private final int port;
    private @Nullable Socket socket;
    private @Nullable InputStream in;

    WireClient(SSLContext tls, int port) {
        this.tls = tls;
        this.port = port;
    }

    /** Sends a request and reads the response. For a watch, it reads only the headers and disconnects. */
    WireResponse ask(WireRequest request) throws IOException {
        if (request.announced() > request.body().length) {
            return askCutOff(request);
        }
        boolean fresh = connect();
        try {
            return exchange(request);
        } catch (IOException e) {
            hangUp();
            // Retry if the server had already closed a reused connection.
            return fresh || e instanceof SocketTimeoutException ? lost(request, e) : ask(request);
        }
    }

    private static WireResponse lost(WireRequest request, IOException cause) throws IOException {
        if (cause instanceof SocketTimeoutException) {
            throw new IOException("no answer within " + TIMEOUT_MILLIS + " ms to " + request, cause);
        }
        return WireResponse.NONE;
    }

    /** Sends fewer bytes than the Content-Length, then half-closes the connection. */
    private WireResponse askCutOff(WireRequest request) throws IOException {
        hangUp();
        connect();
        try {
            output().write(request.bytes());
            output().flush();
            open().shutdownOutput();
            return read(request);
        } catch (EOFException | SocketException | SSLException e) {
            return WireResponse.NONE;
        } finally {
            hangUp();
        }
    }

    private WireResponse exchange(WireRequest request) throws IOException {
        try {
            output().write(request.bytes());
            output().flush();
        } catch (IOException e) {
            // The server may have answered before all was sent.
            WireResponse early = read(request);
            hangUp();
            return early;
        }
        WireResponse answer = read(request);
        if (request.announced() >= 0 || "close".equalsIgnoreCase(answer.headers().get("connection"))
                || answer.status() == 101) {
            hangUp();
        }
        return answer;
    }

    private WireResponse read(WireRequest request) throws IOException {
        String line = line();
        while (line.startsWith("HTTP/1.1 100")) {
            skipHeaders();
            line = line();
        }
        int status = Integer.parseInt(line.substring(9, 12));
        Map<String, String> headers = new HashMap<>();
        for (String header = line(); !header.isEmpty(); header = line()) {
            int colon = header.indexOf(':');
            headers.put(header.substring(0, colon).toLowerCase(Locale.ROOT), header.substring(colon + 1).strip());
        }
        if (request.method().equals("HEAD") || status == 304 || status == 204 || status == 101) {
            return new WireResponse(status, headers, new byte[0]);
        }
        if (request.isWatch() && !headers.containsKey("content-length")) {
            hangUp();
            return new WireResponse(status, headers, new byte[0]);
        }
        return new WireResponse(status, headers, body(headers));
    }

    private byte[] body(Map<String, String> headers) throws IOException {
        if ("chunked".equals(headers.get("transfer-encoding"))) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (byte[] chunk = chunk(); chunk.length > 0; chunk = chunk()) {
                all.writeBytes(chunk);
            }
            line();
            return all.toByteArray();
        }
        String length = headers.get("content-length");
        return length == null ? input().readAllBytes() : exactly(Integer.parseInt(length));
    }

    /** The next chunk of a streaming response, or an empty array at its end. */
    byte[] chunk() throws IOException {
        String size = line();
        // A chunk's trailing CRLF may arrive only with the next chunk.
        return exactly(Integer.parseInt(size.isEmpty() ? line() : size, 16));
    }

    private byte[] exactly(int length) throws IOException {
        byte[] bytes = input().readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the answer ended after " + bytes.length + " of " + length + " bytes");
        }
        return bytes;
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(64);
        for (int b = input().read(); b != '\n'; b = input().read()) {
            if (b < 0) {
                throw new EOFException("the connection was closed");
            }
            if (b != '\r') {
                line.write(b);
            }
        }
        return line.toString(StandardCharsets.ISO_8859_1);
    }

    /** Connects if necessary, and returns whether it did. */
    boolean connect() throws IOException {
        if (socket != null) {
            return false;
        }
        Socket made = tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        made.setSoTimeout(TIMEOUT_MILLIS);
        made.setTcpNoDelay(true);
        socket = made;
        in = new BufferedInputStream(made.getInputStream(), 16 << 10);
        return true;
    }

    /** Sends bytes as they are. */
    void send(String text) throws IOException {
        connect();
        output().write(text.getBytes(StandardCharsets.ISO_8859_1));
        output().flush();
    }

    /** Reads one response. */
    WireResponse receive() throws IOException {
        return read(WireRequest.of("GET", "/"));
    }

    /** Reads the headers of a streaming response. Use {@link #chunk} for its body. */
    int receiveHead() throws IOException {
        int status = Integer.parseInt(line().substring(9, 12));
        skipHeaders();
        return status;
    }

    private void skipHeaders() throws IOException {
        String header = line();
        while (!header.isEmpty()) {
            header = line();
        }
    }

    Socket open() throws IOException {
        if (socket == null) {
            throw new IOException("not connected");
        }
        return socket;
    }

    private OutputStream output() throws IOException {
        return open().getOutputStream();
    }

    private InputStream input() throws IOException {
        if (in == null) {
            throw new IOException("not connected");
        }
        return in;
    }

    @Override
    public void close() {
        hangUp();
    }

    /** Disconnects. The next request reconnects. */
    void hangUp() {
        Socket present = socket;
        socket = null;
        if (present != null) {
            try {
                present.close();
            } catch (IOException e) {
                // The socket is unusable either way.
            }
        }
    }
}
