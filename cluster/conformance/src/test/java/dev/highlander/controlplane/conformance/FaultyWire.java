package dev.highlander.controlplane.conformance;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Handler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** All that one controller and the API server say to each other. At one of the controller's writes something goes wrong. */
final class FaultyWire implements Handler {
    private final Handler server;
    // Guarded by this.
    private final List<String> writes = new ArrayList<>();
    private @Nullable Fault fault;
    private int at;
    private CompletableFuture<Void> released = new CompletableFuture<>();
    private CompletableFuture<Integer> answered = new CompletableFuture<>();
    private boolean dead;

    /** What goes wrong at a write. */
    enum Fault {
        /** The controller dies before it is sent. */
        DIES_BEFORE,
        /** It is sent and carried out, and the controller dies at that moment. */
        DIES_AFTER,
        /** It is carried out, but the controller hears of a broken connection, and lives on. */
        REPLY_LOST,
        /** The controller stands still in the middle of it, and it arrives when another has long taken over. */
        ARRIVES_LATE;

        /** Whether another controller has to go on. */
        boolean ends() {
            return this != REPLY_LOST;
        }
    }

    FaultyWire(Handler server) {
        this.server = server;
    }

    /** From now on writes are counted, and the fault happens at the one with that number, from 1. */
    synchronized void breakAt(int number, Fault how) {
        writes.clear();
        released = new CompletableFuture<>();
        answered = new CompletableFuture<>();
        at = number;
        fault = how;
    }

    /** From now on nothing goes wrong any more; whoever is dead stays so. */
    synchronized void mend() {
        fault = null;
    }

    /** Whether the fault has happened. */
    synchronized boolean broke() {
        return fault != null && writes.size() >= at;
    }

    /** The write at which the fault happened, in words. */
    synchronized String place() {
        return broke() ? writes.get(at - 1) : "after its last write";
    }

    /**
     * Lets the write that was held up arrive.
     *
     * @return the server's status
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
            case DIES_AFTER, REPLY_LOST -> server.handle(new Unheard(exchange));
            case ARRIVES_LATE -> {
                released().join();
                server.handle(new Unheard(exchange));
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

    /** A request whose answer nobody gets. */
    private final class Unheard implements Exchange {
        private final Exchange asked;

        Unheard(Exchange asked) {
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
