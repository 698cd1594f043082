package dev.highlander.controlplane.apiserver.http;

import java.io.IOException;

/** Handles HTTP requests. Each runs on its own virtual thread, so the handler may block. */
@FunctionalInterface
public interface Handler {
    /**
     * Handles one request, and returns when the response is complete.
     *
     * @throws IOException if the client has disconnected
     */
    void handle(Exchange exchange) throws IOException;
}
