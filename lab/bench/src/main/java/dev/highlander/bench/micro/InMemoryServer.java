package dev.highlander.bench.micro;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;

/** A complete API server on an in-memory store, without networking or controllers. */
final class InMemoryServer implements AutoCloseable {
    static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    static final String PODS = "/api/v1/namespaces/default/pods";
    static final String JSON = "application/json";

    private final SystemTime time = new SystemTime("bench-timer");
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    private final ApiServer server = ApiServer.over(store, ApiServerOptions.defaults(time));

    ApiServer server() {
        return server;
    }

    /** Creates 1 KiB ConfigMaps named {@code object-0}, {@code object-1} and so on. */
    void fill(int objects) throws IOException {
        for (int i = 0; i < objects; i++) {
            request(201, "POST", CONFIG_MAPS, JSON, Documents.configMap("object-" + i, "0"));
        }
    }

    /** Sends a request without a body. */
    byte[] request(int expected, String method, String target) throws IOException {
        return request(expected, method, target, "", new byte[0]);
    }

    /**
     * Sends a request, and returns the response body.
     *
     * @throws IllegalStateException on an unexpected status, so that an error is not measured as a fast response
     */
    byte[] request(int expected, String method, String target, String contentType, byte[] body) throws IOException {
        MemoryExchange exchange = new MemoryExchange(method, target, contentType, body);
        server.handler().handle(exchange);
        if (exchange.status() != expected) {
            throw new IllegalStateException(method + " " + target + ": expected " + expected + ", found "
                    + exchange.status() + " " + new String(exchange.answer(), UTF_8));
        }
        return exchange.answer();
    }

    @Override
    public void close() {
        server.close();
        store.close();
        time.close();
    }
}
