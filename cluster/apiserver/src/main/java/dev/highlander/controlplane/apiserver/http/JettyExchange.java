package dev.highlander.controlplane.apiserver.http;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.websocket.core.CloseStatus;
import org.jspecify.annotations.Nullable;

/** An {@link Exchange} for a Jetty request over HTTP/1.1 or HTTP/2. Used by the request's thread. */
final class JettyExchange implements Exchange {
    private static final byte[] NOTHING = new byte[0];

    private final Request request;
    private final Response response;
    private final Callback completion;
    private final ConnectionState state;
    private final HttpLimits limits;
    private final WebSockets webSockets;
    private final RequestBody body;
    private final Departure departure = new Departure();
    private @Nullable DisconnectProbe probe;
    private boolean detectingDisconnect;
    private boolean answered;
    private @Nullable Stream stream;
    // Also read by the thread that closes the server.
    private volatile @Nullable WebSocket webSocket;
    private volatile @Nullable UpgradedConnection switched;
    private @Nullable IOException broken;

    JettyExchange(Request request, Response response, Callback completion, ConnectionState state, HttpLimits limits,
            WebSockets webSockets) {
        this.request = request;
        this.response = response;
        this.completion = completion;
        this.state = state;
        this.limits = limits;
        this.webSockets = webSockets;
        this.body = new RequestBody(request);
    }

    @Override
    public String method() {
        return request.getMethod();
    }

    @Override
    public String rawPath() {
        String path = request.getHttpURI().getPath();
        return path == null ? "/" : path;
    }

    @Override
    public String rawQuery() {
        String query = request.getHttpURI().getQuery();
        return query == null ? "" : query;
    }

    @Override
    public @Nullable String header(String name) {
        String value = request.getHeaders().get(name);
        if (value == null && "host".equalsIgnoreCase(name)) {
            // HTTP/2 uses the :authority pseudo-header instead.
            return request.getHttpURI().getAuthority();
        }
        return value;
    }

    @Override
    public List<String> headers(String name) {
        return request.getHeaders().getValuesList(name);
    }

    @Override
    public List<String> headerNames() {
        return request.getHeaders().getFieldNamesCollection().stream().map(name -> name.toLowerCase(Locale.ROOT))
                .distinct().toList();
    }

    @Override
    public boolean hasHeaders(String beginning) {
        for (HttpField field : request.getHeaders()) {
            if (field.getName().regionMatches(true, 0, beginning, 0, beginning.length())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void meterBody(BodyMeter meter) {
        body.meter(meter);
    }

    @Override
    public byte[] body(int limit) throws IOException {
        try {
            return body.read(limit, limits.bodyTime());
        } catch (BodyTooLargeException | TooSlowException e) {
            // The connection is still usable for an error response.
            throw e;
        } catch (IOException e) {
            throw broken(e);
        }
    }

    @Override
    public Peer peer() {
        return state.peer();
    }

    @Override
    public @Nullable String certificateProblem() {
        return state.certificateProblem();
    }

    @Override
    public void respond(int status, Map<String, String> headers, byte[] body) throws IOException {
        begin(status, headers);
        write(true, ByteBuffer.wrap(body));
    }

    @Override
    public Stream stream(int status, Map<String, String> headers) throws IOException {
        begin(status, headers);
        return startStream(this::writeTogether);
    }

    @Override
    public Stream live(int status, Map<String, String> headers) throws IOException {
        begin(status, headers);
        if (request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_1_1 || method().equals("HEAD")) {
            return startStream(this::writeTogether);
        }
        ChunkedEncoder.announce(response.getHeaders());
        return startStream(new ChunkedEncoder(this::writeTogether));
    }

    private Stream startStream(BufferedResponseStream.Sink sink) throws IOException {
        // Ignore the idle timeout: a streamed response may be silent for a long time.
        request.addIdleTimeoutListener(_ -> false);
        write(false, ByteBuffer.wrap(NOTHING));
        Stream begun = new BufferedResponseStream(sink);
        stream = begun;
        return begun;
    }

    private void begin(int status, Map<String, String> headers) {
        if (answered) {
            throw new IllegalStateException("the exchange has been answered already");
        }
        answered = true;
        response.setStatus(status);
        HttpFields.Mutable fields = response.getHeaders();
        headers.forEach(fields::put);
    }

    private void writeTogether(boolean last, List<ByteBuffer> pieces) throws IOException {
        if (pieces.size() <= 1) {
            write(last, pieces.isEmpty() ? ByteBuffer.wrap(NOTHING) : pieces.getFirst());
            return;
        }
        RetainableByteBuffer pooled = request.getComponents().getByteBufferPool()
                .acquire(BufferedResponseStream.Sink.size(pieces), false);
        ByteBuffer together = pooled.getByteBuffer().clear();
        pieces.forEach(together::put);
        write(last, together.flip());
        // Not in a finally block: a timed-out write may still read the buffer, and would leak another client's data if
        // it were reused.
        pooled.release();
    }

    private void write(boolean last, ByteBuffer bytes) throws IOException {
        if (broken != null) {
            throw new IOException("the response was already aborted", broken);
        }
        BlockingCallback taken = new BlockingCallback();
        response.write(last, bytes, taken);
        try {
            taken.await("sending the response", limits.writeTime());
        } catch (IOException e) {
            throw broken(e);
        }
    }

    private IOException broken(IOException cause) {
        broken = cause;
        departure.happen();
        return cause;
    }

    @Override
    public boolean wantsWebSocket() {
        return "GET".equals(request.getMethod()) && wants("websocket");
    }

    @Override
    public boolean wants(String protocol) {
        return wantsUpgrade() && request.getHeaders().contains(HttpHeader.UPGRADE, protocol);
    }

    /** Whether the client requests a protocol upgrade. */
    boolean wantsUpgrade() {
        return request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1
                && request.getHeaders().contains(HttpHeader.UPGRADE)
                && request.getHeaders().contains(HttpHeader.CONNECTION, "upgrade");
    }

    @Override
    public WebSocket upgrade(@Nullable String protocol) throws IOException {
        if (answered) {
            throw new IllegalStateException("the exchange has been answered already");
        }
        stopProbing();
        answered = true;
        WebSocket accepted = webSockets.accept(request, response, completion, protocol, departure);
        webSocket = accepted;
        return accepted;
    }

    @Override
    public Duplex change(String protocol, Map<String, String> headers) throws IOException {
        stopProbing();
        begin(101, headers);
        response.getHeaders().put(HttpHeader.CONNECTION, "Upgrade").put(HttpHeader.UPGRADE, protocol);
        UpgradedConnection changed = new UpgradedConnection(
                request.getConnectionMetaData().getConnection().getEndPoint(),
                request.getComponents().getExecutor(), limits, departure);
        switched = changed;
        // Jetty hands over the connection after sending the 101 response.
        request.setAttribute(HttpStream.UPGRADE_CONNECTION_ATTRIBUTE, changed);
        response.write(true, null, completion);
        changed.awaitOpen();
        return changed;
    }

    @Override
    public void onClose(Runnable action) {
        departure.then(action);
        if (!detectingDisconnect && webSocket == null && switched == null) {
            detectingDisconnect = true;
            detectDisconnect();
        }
    }

    /** Starts disconnect detection, which has a cost and is therefore enabled only on demand. */
    private void detectDisconnect() {
        request.addIdleTimeoutListener(_ -> false);
        request.addFailureListener(_ -> departure.happen());
        try {
            boolean nothingMoreToRead = body.ended();
            if (nothingMoreToRead && request.getConnectionMetaData().getHttpVersion() != HttpVersion.HTTP_2
                    && request.getConnectionMetaData().getConnection().getEndPoint() instanceof AbstractEndPoint end) {
                DisconnectProbe begun = new DisconnectProbe(end, departure);
                probe = begun;
                begun.start();
            }
        } catch (IOException e) {
            // The client disconnected before the listener was registered.
            broken(e);
        }
    }

    private void stopProbing() {
        if (probe != null) {
            probe.stop();
            probe = null;
        }
    }

    /** Ends a watch or stream because the server is shutting down. */
    void serverCloses() {
        departure.happen();
        WebSocket open = webSocket;
        if (open != null) {
            open.close(CloseStatus.SHUTDOWN, "the server is shutting down");
        }
        closeSwitched();
    }

    /** Completes the response after the handler has returned. */
    void finish() throws IOException {
        WebSocket open = webSocket;
        if (open != null) {
            open.close();
            return;
        }
        if (closeSwitched()) {
            return;
        }
        if (broken != null) {
            abandon(broken);
            return;
        }
        if (!answered && departure.happened()) {
            abandon(new EOFException("the client has gone"));
            return;
        }
        if (!answered) {
            throw new IllegalStateException("the handler returned without a response");
        }
        if (stream != null) {
            stream.close();
        }
        body.drain();
        // After the drain, whose bytes must not count as the next request's headers. Before the completion, which
        // lets that request begin.
        state.leave(request.getConnectionMetaData().getConnection().getBytesIn());
        stopProbing();
        completion.succeeded();
    }

    /** Closes the connection if it was upgraded, and returns whether it was. */
    private boolean closeSwitched() {
        UpgradedConnection changed = switched;
        if (changed != null) {
            changed.close();
        }
        return changed != null;
    }

    /** Aborts the exchange by closing the connection (HTTP/1.1) or resetting the stream (HTTP/2). */
    void abandon(Throwable cause) {
        if (webSocket instanceof FramedWebSocket framed) {
            framed.abort();
            return;
        }
        if (closeSwitched()) {
            return;
        }
        stopProbing();
        completion.failed(new Request.Handler.AbortException(cause));
    }

    /** Reports a handler failure with a 500, or aborts the response if it has already started. */
    void fail(Throwable cause) {
        if (answered) {
            abandon(cause);
            return;
        }
        try {
            respond(500, Map.of("Content-Type", "text/plain; charset=utf-8", "Connection", "close"),
                    PlainErrors.text(500));
            finish();
        } catch (IOException e) {
            abandon(e);
        }
    }
}
