package dev.highlander.controlplane.apiserver.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.health.HealthChecks;
import dev.highlander.controlplane.apiserver.http.Exchange.Peer;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.kinds.Registry;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** An API server on an in-memory store, called in-process as an administrator. */
public final class ServerInMemory implements AutoCloseable {
    private static final Peer ADMIN = new Peer("test", null, new TrustedUser("admin", List.of("system:masters")));

    private final SystemTime time = new SystemTime("server-in-memory");
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    private final ApiServer server;

    /** Starts a server with the default options. */
    public ServerInMemory() {
        this(usual -> usual);
    }

    /** Starts a server with modified options. */
    ServerInMemory(UnaryOperator<ApiServerOptions> options) {
        server = ApiServer.over(store, options.apply(ApiServerOptions.defaults(time)));
    }

    /**
     * A response.
     *
     * @param warnings the {@code Warning} header; empty if there is none
     */
    public record Response(int status, ObjectNode body, String warnings) {}

    /** Sends a JSON request without checking the status. */
    public Response send(String method, String path, byte[] body) throws IOException {
        return send(method, path, "application/json", body);
    }

    /** Sends a request with the given media type without checking the status. */
    public Response send(String method, String path, String mediaType, byte[] body) throws IOException {
        RecordedExchange exchange = ask(method, path, mediaType, "application/json", body);
        return new Response(exchange.status(), Json.readObject(exchange.answerBytes()),
                Objects.requireNonNullElse(exchange.answerHeader("Warning"), ""));
    }

    /** The kinds that it serves now. */
    public Registry.Snapshot kinds() {
        return server.registry().snapshot();
    }

    Store store() {
        return store;
    }

    /** The server's health checks. */
    HealthChecks health() {
        return server.health();
    }

    /** Sends a JSON request, asserts the status and returns the response body. */
    ObjectNode ask(TrustedUser user, String method, String path, String body, int expected) throws IOException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        RecordedExchange exchange = new RecordedExchange(method, path,
                Map.of("Content-Type", type, "Accept", "application/json"),
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), new Peer("test", null, user), -1);
        server.handler().handle(exchange);
        assertThat(exchange.status()).as(exchange.answer()).isEqualTo(expected);
        return Json.readObject(exchange.answerBytes());
    }

    /** Sends a request and returns the completed exchange. */
    RecordedExchange ask(String method, String path, String contentType, String accept, byte[] body)
            throws IOException {
        return ask(method, path, Map.of("Content-Type", contentType, "Accept", accept), body);
    }

    /** Sends a request with these headers and returns the completed exchange. */
    RecordedExchange ask(String method, String path, Map<String, String> headers, byte[] body) throws IOException {
        RecordedExchange exchange = new RecordedExchange(method, path, headers, body, ADMIN, -1);
        server.handler().handle(exchange);
        return exchange;
    }

    @Override
    public void close() {
        server.close();
        store.close();
        time.close();
    }
}
