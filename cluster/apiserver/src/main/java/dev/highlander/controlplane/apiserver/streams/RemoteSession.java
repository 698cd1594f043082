package dev.highlander.controlplane.apiserver.streams;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Session;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An exec or attach session on a remote node, over the {@code v5.channel.k8s.io} subprotocol. */
final class RemoteSession implements Session {
    private static final ChannelProtocol PROTOCOL = ChannelProtocol.V5;
    private static final int INPUT = 0;
    private static final int OUTPUT = 1;
    private static final int ERROR = 2;
    private static final int STATUS = 3;
    private static final int SIZE = 4;

    private final ClientSocket socket;
    private final BytePipe output = new BytePipe();
    private final BytePipe error = new BytePipe();
    private final CompletableFuture<Integer> outcome = new CompletableFuture<>();
    private final OutputStream input = new Input();

    RemoteSession(ClientSocket socket) {
        this.socket = socket;
        Thread.ofVirtual().name("node-session").start(this::listen);
    }

    private void listen() {
        try {
            for (byte[] message = socket.receive(); message != null; message = socket.receive()) {
                byte[] content = PROTOCOL.content(message);
                switch (PROTOCOL.channel(message)) {
                    case OUTPUT -> output.put(content);
                    case ERROR -> error.put(content);
                    case STATUS -> settle(content);
                    default -> {
                        // Ignore channels that a newer node may add.
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            outcome.completeExceptionally(e);
        } finally {
            output.end();
            error.end();
            outcome.completeExceptionally(new IOException("the node was lost"));
        }
    }

    private void settle(byte[] status) throws IOException {
        JsonNode told = Json.mapper().readTree(status);
        if (told.path("status").asText().equals("Success")) {
            outcome.complete(0);
        } else if (told.path("reason").asText().equals("NonZeroExitCode")) {
            outcome.complete(told.path("details").path("causes").path(0).path("message").asInt(1));
        } else {
            outcome.completeExceptionally(new IOException(told.path("message").asText()));
        }
    }

    @Override
    public OutputStream input() {
        return input;
    }

    @Override
    public InputStream output() {
        return output;
    }

    @Override
    public InputStream error() {
        return error;
    }

    @Override
    public void resize(int columns, int rows) throws IOException {
        byte[] size = ("{\"Width\":" + columns + ",\"Height\":" + rows + "}").getBytes(StandardCharsets.US_ASCII);
        PROTOCOL.send(socket, SIZE, size, 0, size.length);
    }

    @Override
    public Optional<Integer> await(Duration timeout) throws IOException, InterruptedException {
        try {
            return Optional.of(outcome.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IOException(requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }

    @Override
    public void close() {
        socket.close();
        output.close();
        error.close();
    }

    private final class Input extends OutputStream {
        private boolean ended;

        @Override
        public void write(int b) throws IOException {
            write(new byte[]{(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            PROTOCOL.send(socket, INPUT, bytes, from, length);
        }

        @Override
        public void close() throws IOException {
            if (!ended) {
                ended = true;
                PROTOCOL.send(socket, ChannelProtocol.CLOSE, new byte[]{INPUT}, 0, 1);
            }
        }
    }
}
