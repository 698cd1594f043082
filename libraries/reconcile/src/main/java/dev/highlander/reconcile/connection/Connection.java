package dev.highlander.reconcile.connection;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.http.StandardHttpRequest;
import io.fabric8.kubernetes.client.http.StandardWebSocketBuilder;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** One underlying HTTP client and its in-flight requests, which fail when it is closed. Thread-safe. */
final class Connection {
    private final StandardHttpClient<?, ?, ?> http;
    /**
     * Completed by the first probe. Watches wait for it; otherwise each would open its own connection, which no probe
     * would check.
     */
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private final Set<Consumer<IOException>> inFlight = ConcurrentHashMap.newKeySet();
    private volatile @Nullable IOException closedBecause;

    Connection(StandardHttpClient<?, ?, ?> http) {
        this.http = http;
    }

    /**
     * Returns false only on a timeout. Any response counts as alive. So does an error such as a refused connection,
     * which leaves no dead connection behind.
     */
    boolean responds(String url, Duration timeout) throws InterruptedException {
        try {
            http.sendAsync(http.newHttpRequestBuilder().uri(url).build(), byte[].class).get(timeout.toMillis(),
                    TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException ignored) {
            // Real requests get the same error and report it.
            return true;
        } catch (TimeoutException ignored) {
            return false;
        } finally {
            opened.complete(null);
        }
    }

    /**
     * Sends a request.
     *
     * @param status receives the status code before the returned future completes
     */
    CompletableFuture<HttpResponse<AsyncBody>> send(StandardHttpRequest request,
            AsyncBody.Consumer<List<ByteBuffer>> consumer, IntConsumer status) {
        Exchange exchange = new Exchange(status);
        track(exchange.ended, exchange::abort);
        CompletableFuture<Void> ready = request.isForStreaming() ? opened : CompletableFuture.completedFuture(null);
        var _ = ready.thenCompose(_ -> http.consumeBytesDirect(request, consumer)).whenComplete((head, failure) -> {
            if (failure == null) {
                exchange.receive(head);
            } else {
                exchange.abort(failure);
            }
        });
        return exchange.response;
    }

    CompletableFuture<WebSocketResponse> openWebSocket(StandardWebSocketBuilder request, WebSocket.Listener listener) {
        return http.buildWebSocketDirect(request, new TrackedSocket(listener));
    }

    /** Aborts all in-flight requests. Idempotent. */
    void close(IOException reason) {
        closedBecause = reason;
        inFlight.forEach(abort -> abort.accept(reason));
        http.close();
    }

    private void track(CompletableFuture<Void> ended, Consumer<IOException> abort) {
        inFlight.add(abort);
        var _ = ended.whenComplete((_, _) -> inFlight.remove(abort));
        IOException reason = closedBecause;
        if (reason != null) {
            abort.accept(reason);
        }
    }

    /** One request. An abort fails the response if its head has not arrived, and otherwise the body. */
    private static final class Exchange {
        private final IntConsumer status;
        private final CompletableFuture<HttpResponse<AsyncBody>> response = new CompletableFuture<>();
        /** Completes at the end of the body, and fails at an abort. */
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Exchange(IntConsumer status) {
            this.status = status;
        }

        void receive(HttpResponse<AsyncBody> head) {
            AsyncBody body = head.body();
            var _ = body.done().whenComplete((_, _) -> ended.complete(null));
            // This runs at once if the abort came before the head.
            var _ = ended.exceptionally(reason -> {
                body.done().completeExceptionally(reason);
                body.cancel();
                return null;
            });
            status.accept(head.code());
            response.complete(head);
        }

        void abort(Throwable reason) {
            if (ended.completeExceptionally(reason)) {
                response.completeExceptionally(reason);
            }
        }
    }

    /**
     * Fails a WebSocket when the connection closes. fabric8's own watches use WebSockets, and reconnect on an error.
     */
    private final class TrackedSocket implements WebSocket.Listener {
        private final WebSocket.Listener listener;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        TrackedSocket(WebSocket.Listener listener) {
            this.listener = listener;
        }

        @Override
        public void onOpen(WebSocket socket) {
            listener.onOpen(socket);
            track(ended, reason -> onError(socket, reason));
        }

        @Override
        public void onMessage(WebSocket socket, String text) {
            listener.onMessage(socket, text);
        }

        @Override
        public void onMessage(WebSocket socket, ByteBuffer bytes) {
            listener.onMessage(socket, bytes);
        }

        @Override
        public void onClose(WebSocket socket, int code, String reason) {
            if (ended.complete(null)) {
                listener.onClose(socket, code, reason);
            }
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            if (ended.complete(null)) {
                listener.onError(socket, error);
            }
        }
    }
}
