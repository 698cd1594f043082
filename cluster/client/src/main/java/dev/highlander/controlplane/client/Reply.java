package dev.highlander.controlplane.client;

import dev.highlander.controlplane.apiserver.http.Departure;
import dev.highlander.controlplane.apiserver.http.Exchange;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Delivers the result of an {@link Exchange} to the fabric8 caller, as an HTTP response or a WebSocket. */
sealed interface Reply permits HttpReply, WebSocketReply {
    /** The signal that tells the handler that the caller has disconnected. */
    Departure departure();

    /** See {@link Exchange#respond}. */
    void respond(int status, Map<String, String> headers, byte[] body) throws IOException;

    /** See {@link Exchange#stream}. */
    Exchange.Stream stream(int status, Map<String, String> headers) throws IOException;

    /** See {@link Exchange#upgrade}. */
    Exchange.WebSocket upgrade(@Nullable String protocol) throws IOException;

    /** Completes the response after the handler has returned. */
    void finish();

    /** Reports the handler's failure to the caller. */
    void fail(IOException cause);

    /** Aborts the request because the client is closing. */
    void abandon();
}
