package dev.highlander.reconcile.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Lists and watches a resource over a Kubernetes client's HTTP connections. */
final class HttpListWatch<T extends HasMetadata> implements ListWatch<T>, PartialListWatch.Source<T> {
    /** The page size of client-go's pager. */
    private static final int PAGE = 500;
    private static final int RESPONSE_TIMEOUT_SECONDS = 60;
    /** A watch lasts five to ten minutes, as in client-go, so that watches rebalance across API servers. */
    private static final int WATCH_SECONDS = 300;
    /** How long a watch may outlast its timeoutSeconds before its connection counts as dead. */
    private static final int OVERTIME_SECONDS = 30;
    /**
     * Over HTTP/1.1 each watch has its own connection, so no other request detects that it is dead. Such watches are
     * short, and the client ends them after 1.5 times this value.
     */
    private static final int HTTP_1_WATCH_SECONDS = 18;
    private static final int ERROR_LIMIT = 64 << 10;

    private final HttpClient http;
    private final ResourceQuery address;
    private final Class<T> type;
    private final Omissions omissions;
    private final int http1WatchSeconds;
    /** Whether the last watch was served over HTTP/1.1. */
    private volatile boolean http1;
    /** Created lazily by the listing thread, because it is most of an informer's startup cost. */
    private @Nullable ResponseDecoder<T> decoder;

    HttpListWatch(KubernetesClient client, ResourceQuery address, Class<T> type, Omissions omissions) {
        this(client, address, type, omissions, HTTP_1_WATCH_SECONDS);
    }

    HttpListWatch(KubernetesClient client, ResourceQuery address, Class<T> type, Omissions omissions,
            int http1WatchSeconds) {
        this.http1WatchSeconds = http1WatchSeconds;
        this.http = client.getHttpClient();
        this.address = address.at(client.getMasterUrl().toString());
        this.type = type;
        this.omissions = omissions;
    }

    private ResponseDecoder<T> decoder() {
        ResponseDecoder<T> made = decoder;
        if (made == null) {
            made = new ResponseDecoder<>(type, omissions);
            decoder = made;
        }
        return made;
    }

    @Override
    public Listed<T> list() throws IOException, InterruptedException {
        return list("", "");
    }

    @Override
    public Listed<T> relist(UnaryOperator<T> intern) throws IOException, InterruptedException {
        List<T> items = new ArrayList<>();
        Listed<T> listed = list("", "", item -> items.add(intern.apply(item)));
        return new Listed<>(listed.revision(), items, false, listed.unreadable());
    }

    @Override
    public Listed<T> list(String selector, String exactly) throws IOException, InterruptedException {
        List<T> items = new ArrayList<>();
        Listed<T> listed = list(selector, exactly, items::add);
        return new Listed<>(listed.revision(), items, listed.isSelected(), listed.unreadable());
    }

    /** Lists page by page, passing the objects to {@code sink} instead of returning them. */
    Listed<T> list(String selector, String exactly, Consumer<T> sink) throws IOException, InterruptedException {
        ResponseDecoder<T> reading = decoder();
        boolean selected = !selector.isEmpty();
        List<String> unreadable = new ArrayList<>();
        String next = "";
        while (true) {
            HttpRequest request = http.newHttpRequestBuilder().uri(address.page(PAGE, next, selector, exactly))
                    .setHeader("Accept", address.acceptForList()).timeout(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .build();
            HttpResponse<byte[]> response = await(http.sendAsync(request, byte[].class), RESPONSE_TIMEOUT_SECONDS);
            if (!response.isSuccessful()) {
                throw ResponseDecoder.refusal(response.body(), response.code(), response.header("Retry-After"));
            }
            ResponseDecoder.Page<T> page = reading.page(response.body());
            page.items().forEach(sink);
            unreadable.addAll(page.unreadable());
            selected &= page.selector().equals(selector);
            if (page.next().isEmpty()) {
                return new Listed<>(page.revision(), List.of(), selected, unreadable);
            }
            next = page.next();
        }
    }

    @Override
    public void watch(String revision, Consumer<Change<T>> sink) throws IOException, InterruptedException {
        watch(revision, "", sink, new CompletableFuture<>());
    }

    @Override
    public void watch(String revision, String selector, Consumer<Change<T>> sink, CompletableFuture<?> enough)
            throws IOException, InterruptedException {
        int seconds = http1 ? http1WatchSeconds : WATCH_SECONDS + ThreadLocalRandom.current().nextInt(WATCH_SECONDS);
        URI uri = address.watch(revision, seconds, selector);
        HttpRequest request = http.newHttpRequestBuilder().uri(uri).setHeader("Accept", address.accept())
                .forStreaming().build();
        ResponseDecoder<T> reading = decoder();
        Incoming incoming = new Incoming(
                new LineSplitter((bytes, offset, length) -> sink.accept(reading.event(bytes, offset, length))));
        CompletableFuture<HttpResponse<AsyncBody>> asked = http.consumeBytes(request, incoming);
        try {
            HttpResponse<AsyncBody> response = await(asked, http1 ? http1WatchSeconds : RESPONSE_TIMEOUT_SECONDS);
            incoming.begin(response);
            // Only HTTP/1.1 has this header.
            http1 = response.isSuccessful() ? response.header("Transfer-Encoding") != null : http1;
            try {
                CompletableFuture<Object> over = CompletableFuture.anyOf(incoming.ended, enough);
                await(http1 && response.isSuccessful()
                        ? over.completeOnTimeout(true, http1WatchSeconds * 1500L, TimeUnit.MILLISECONDS)
                        : over, seconds + OVERTIME_SECONDS);
            } finally {
                response.body().cancel();
            }
        } finally {
            asked.cancel(true);
        }
    }

    private static <V> V await(CompletableFuture<V> future, int seconds) throws IOException, InterruptedException {
        try {
            return future.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            switch (cause) {
                case UncheckedIOException received -> throw received.getCause();
                case IOException io ->
                    throw new DisconnectedException(io.getMessage() == null ? io.toString() : io.getMessage(), io);
                case null, default -> throw new DisconnectedException("the exchange failed: " + cause, cause);
            }
        } catch (TimeoutException ignored) {
            throw new DisconnectedException("no response within " + seconds + " s", null);
        } catch (CancellationException e) {
            throw new IOException("the client is closed", e);
        }
    }

    /** Consumes a watch's response body: events on success, otherwise the error. */
    private static final class Incoming implements AsyncBody.Consumer<List<ByteBuffer>> {
        private final LineSplitter lines;
        private final StringBuilder refusal = new StringBuilder();
        /** Completes when the stream ends. */
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        private volatile boolean granted;

        Incoming(LineSplitter lines) {
            this.lines = lines;
        }

        /** Starts consuming the body. No data arrives before this call. */
        void begin(HttpResponse<AsyncBody> response) {
            granted = response.isSuccessful();
            var _ = response.body().done().whenComplete((_, failure) -> {
                if (!granted) {
                    reject(ResponseDecoder.refusal(refusal.toString().getBytes(StandardCharsets.UTF_8), response.code(),
                            response.header("Retry-After")));
                } else if (failure != null) {
                    ended.completeExceptionally(failure);
                } else {
                    ended.complete(null);
                }
            });
            response.body().consume();
        }

        @Override
        public void consume(List<ByteBuffer> pieces, AsyncBody body) {
            try {
                for (ByteBuffer piece : pieces) {
                    if (granted) {
                        lines.take(piece);
                    } else if (refusal.length() < ERROR_LIMIT) {
                        refusal.append(StandardCharsets.UTF_8.decode(piece));
                    }
                }
            } catch (IOException | RuntimeException e) {
                reject(e instanceof IOException io ? io : new IOException("an event cannot be read: " + e, e));
                body.cancel();
                return;
            }
            body.consume();
        }

        /** Ends the watch because of what the server sent. The wrapper distinguishes this from a connection failure. */
        private void reject(IOException reason) {
            ended.completeExceptionally(new UncheckedIOException(reason));
        }
    }
}
