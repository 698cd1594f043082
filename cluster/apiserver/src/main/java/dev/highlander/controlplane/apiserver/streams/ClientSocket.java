package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Exchange;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A blocking adapter for the JDK's WebSocket client. It reads ahead at most one message. */
final class ClientSocket implements WebSocket.Listener, Exchange.WebSocket {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    // Accessed only from the HTTP client's callbacks.
    private final ByteArrayOutputStream partial = new ByteArrayOutputStream();
    private final WritableByteChannel partialEnd = Channels.newChannel(partial);
    private final CompletableFuture<WebSocket> open = new CompletableFuture<>();
    // This field and the next are guarded by this.
    private final Queue<byte[]> messages = new ArrayDeque<>();
    private boolean ended;

    @Override
    public void onOpen(WebSocket socket) {
        open.complete(socket);
        socket.request(1);
    }

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean last) {
        try {
            partialEnd.write(part);
        } catch (IOException e) {
            throw new IllegalStateException("cannot write to an in-memory buffer", e);
        }
        if (last) {
            synchronized (this) {
                messages.add(partial.toByteArray());
                notifyAll();
            }
            partial.reset();
        } else {
            socket.request(1);
        }
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
        socket.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onPing(WebSocket socket, ByteBuffer message) {
        socket.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
        end();
        return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
        end();
    }

    private synchronized void end() {
        ended = true;
        notifyAll();
    }

    @Override
    public byte @Nullable [] receive() throws InterruptedException {
        byte[] message;
        synchronized (this) {
            while (messages.isEmpty() && !ended) {
                wait();
            }
            message = messages.poll();
        }
        if (message != null) {
            open.join().request(1);
        }
        return message;
    }

    @Override
    public void sendText(byte[] utf8) throws IOException {
        throw new IOException("only binary messages are supported");
    }

    @Override
    public synchronized void sendBinary(byte[] message) throws IOException {
        try {
            open.join().sendBinary(ByteBuffer.wrap(message), true).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            EOFException gone = new EOFException("the connection to the node was lost");
            gone.initCause(e);
            throw gone;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while sending", e);
        }
    }

    @Override
    public void close(int code, String reason) {
        WebSocket socket = open.join();
        end();
        if (!socket.isOutputClosed()) {
            var _ = socket.sendClose(code, reason);
        }
        CompletableFuture.delayedExecutor(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).execute(socket::abort);
    }
}
