package dev.highlander.controlplane.client;

import dev.highlander.controlplane.apiserver.http.Departure;
import dev.highlander.controlplane.apiserver.http.Exchange;
import io.fabric8.kubernetes.client.http.AsyncBody;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A streamed response body, written by the server and read by fabric8. The writer delivers each chunk on its own thread
 * once the reader has requested it. Nothing is buffered, so a slow reader blocks only its own writer.
 */
final class StreamingBody implements AsyncBody, Exchange.Stream {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final AsyncBody.Consumer<List<ByteBuffer>> consumer;
    private final Departure departure;
    private final Demand demand = new Demand(0);
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    StreamingBody(AsyncBody.Consumer<List<ByteBuffer>> consumer, Departure departure) {
        this.consumer = consumer;
        this.departure = departure;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        if (done.isDone()) {
            throw new IOException("the response has ended");
        }
        if (bytes.length == 0) {
            return;
        }
        try {
            demand.take(TIMEOUT);
            consumer.consume(List.of(ByteBuffer.wrap(bytes)), this);
        } catch (Exception e) {
            fail(e);
            throw e instanceof IOException io ? io : new IOException("the reader failed: " + e, e);
        }
    }

    @Override
    public void flush() {
        // Nothing is buffered.
    }

    @Override
    public void close() {
        done.complete(null);
    }

    /** Aborts the response. */
    void fail(Throwable cause) {
        demand.end();
        done.completeExceptionally(cause);
        departure.happen();
    }

    @Override
    public void consume() {
        demand.more();
    }

    @Override
    public CompletableFuture<Void> done() {
        return done;
    }

    @Override
    public void cancel() {
        demand.end();
        done.cancel(false);
        departure.happen();
    }
}
