package dev.highlander.controlplane.conformance;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Handler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Intercepts one controller's API requests and injects a fault at a chosen write. */
final class FaultInjector implements Handler {
    private final Handler server;
    // Guarded by this.
    private final List<String> writes = new ArrayList<>();
    private @Nullable Fault fault;
    private int at;
    private CompletableFuture<Void> released = new CompletableFuture<>();
    private CompletableFuture<Integer> answered = new CompletableFuture<>();
    private boolean dead;

    /** The fault to inject. */
    enum Fault {
        /** The controller crashes before sending the write. */
        DIES_BEFORE,
        /** The controller crashes right after the write is applied. */
        DIES_AFTER,
        /** The write is applied, but the controller gets a connection error and keeps running. */
        REPLY_LOST,
        /** The controller pauses during the write, which arrives after another controller has taken over. */
        ARRIVES_LATE;

        /** Whether another controller must take over. */
        boolean ends() {
            return this != REPLY_LOST;
        }
    }

    FaultInjector(Handler server) {
        this.server = server;
    }

    /** Injects the fault at the given write, counted from 1 starting now. */
    synchronized void breakAt(int number, Fault how) {
        writes.clear();
        released = new CompletableFuture<>();
        answered = new CompletableFuture<>();
        at = number;
        fault = how;
    }

    /** Stops injecting faults. A crashed controller stays crashed. */
    synchronized void stopFaults() {
        fault = null;
    }

    /** Whether the fault has happened. */
    synchronized boolean broke() {
        return fault != null && writes.size() >= at;
    }

    /** Describes the write at which the fault happened. */
    synchronized String place() {
        return broke() ? writes.get(at - 1) : "after its last write";
    }

    /**
     * Delivers the delayed write.
     *
     * @return the HTTP status
     */
    int release() {
        released().complete(null);
        return answered().join();
    }

    private synchronized CompletableFuture<Void> released() {
        return released;
    }

    private synchronized CompletableFuture<Integer> answered() {
        return answered;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        Fault now = fault(exchange);
        if (now == null) {
            server.handle(exchange);
            return;
        }
        switch (now) {
            case DIES_BEFORE -> {
            }
            case DIES_AFTER, REPLY_LOST -> server.handle(new DiscardingExchange(exchange));
            case ARRIVES_LATE -> {
                released().join();
                server.handle(new DiscardingExchange(exchange));
            }
        }
        throw new IOException("fault injected: " + now);
    }

    private synchronized @Nullable Fault fault(Exchange exchange) throws IOException {
        if (dead) {
            throw new IOException("nobody hears the dead");
        }
        if (exchange.method().equals("GET") || exchange.rawPath().contains("/events") || fault == null) {
            return null;
        }
        writes.add(exchange.method() + " " + exchange.rawPath());
        if (writes.size() != at) {
            return null;
        }
        dead = fault.ends();
        return fault;
    }

    /** An exchange whose response is discarded. */
    private final class DiscardingExchange implements Exchange {
        private final Exchange asked;

        DiscardingExchange(Exchange asked) {
            this.asked = asked;
        }

        @Override
        public String method() {
            return asked.method();
        }

        @Override
        public String rawPath() {
            return asked.rawPath();
        }

        @Override
        public String rawQuery() {
            return asked.rawQuery();
        }

        @Override
        public @Nullable String header(String name) {
            return asked.header(name);
        }

        @Override
        public List<String> headers(String name) {
            return asked.headers(name);
        }

        @Override
        public List<String> headerNames() {
            return asked.headerNames();
        }

        @Override
        public byte[] body(int limit) throws IOException {
            return asked.body(limit);
        }

        @Override
        public Peer peer() {
            return asked.peer();
        }

        @Override
        public void respond(int status, Map<String, String> headers, byte[] body) {
            answered().complete(status);
        }

        @Override
        public Stream stream(int status, Map<String, String> headers) throws IOException {
            throw new IOException("a write has no stream");
        }

        @Override
        public boolean wantsWebSocket() {
            return false;
        }

        @Override
        public WebSocket upgrade(@Nullable String protocol) throws IOException {
            throw new IOException("a write is no WebSocket");
        }

        @Override
        public void onClose(Runnable action) {
            asked.onClose(action);
        }
    }
}
