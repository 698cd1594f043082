package dev.highlander.testkit;

import dev.highlander.testkit.FaultProxy.Direction;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection through the {@link FaultProxy}. Each direction has a reader thread and a thread that delivers the
 * bytes when they are due.
 */
final class ProxiedConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ProxiedConnection.class);
    /** The maximum number of chunks, of up to 16 KiB each, in flight in each direction. */
    private static final int PIECES = 64;
    private static final int PIECE_BYTES = 16 << 10;

    /** A chunk and its due time in nanoseconds. An empty chunk marks the end of the stream. */
    private record Piece(Bytes bytes, long due) {}

    private static final class Bytes {
        private final byte[] content;

        Bytes(byte[] content) {
            this.content = content;
        }
    }

    private final Socket client;
    private final Socket server;
    private final NetworkConditions conditions;
    private final Consumer<ProxiedConnection> gone;
    private final AtomicInteger open = new AtomicInteger(2);
    private final Thread[] threads = new Thread[4];

    ProxiedConnection(Socket client, Socket server, NetworkConditions conditions, Consumer<ProxiedConnection> gone) {
        this.client = client;
        this.server = server;
        this.conditions = conditions;
        this.gone = gone;
    }

    void start(String name) throws IOException {
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        BlockingQueue<Piece> toServer = new LinkedBlockingQueue<>(PIECES);
        BlockingQueue<Piece> toClient = new LinkedBlockingQueue<>(PIECES);
        threads[0] = thread(name + "-from-client", () -> read(client, toServer));
        threads[1] = thread(name + "-to-server", () -> deliver(toServer, server, Direction.TO_SERVER));
        threads[2] = thread(name + "-from-server", () -> read(server, toClient));
        threads[3] = thread(name + "-to-client", () -> deliver(toClient, client, Direction.TO_CLIENT));
        for (Thread thread : threads) {
            thread.start();
        }
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private Thread thread(String name, Step step) {
        return Thread.ofVirtual().name(name).unstarted(() -> {
            try {
                step.run();
            } catch (IOException e) {
                LOG.debug("event=proxied-connection-broken", e);
                reset();
            } catch (InterruptedException e) {
                LOG.debug("event=proxied-connection-ended", e);
            }
        });
    }

    private void read(Socket from, BlockingQueue<Piece> queue) throws IOException, InterruptedException {
        InputStream in = from.getInputStream();
        byte[] buffer = new byte[PIECE_BYTES];
        int count;
        do {
            count = in.read(buffer);
            byte[] content = count < 0 ? new byte[0] : Arrays.copyOf(buffer, count);
            queue.put(new Piece(new Bytes(content), System.nanoTime() + conditions.delay().toNanos()));
        } while (count >= 0);
    }

    private void deliver(BlockingQueue<Piece> queue, Socket to, Direction direction)
            throws IOException, InterruptedException {
        OutputStream out = to.getOutputStream();
        while (true) {
            Piece piece = queue.take();
            TimeUnit.NANOSECONDS.sleep(piece.due() - System.nanoTime());
            conditions.awaitPassage(direction);
            if (piece.bytes().content.length == 0) {
                to.shutdownOutput();
                if (open.decrementAndGet() == 0) {
                    end(false);
                }
                return;
            }
            out.write(piece.bytes().content);
        }
    }

    /** Breaks the connection for both sides. Idempotent. */
    void reset() {
        end(true);
    }

    private void end(boolean abruptly) {
        for (Socket socket : new Socket[]{client, server}) {
            try {
                if (abruptly) {
                    socket.setSoLinger(true, 0);
                }
                socket.close();
            } catch (IOException e) {
                LOG.debug("event=proxied-connection-close-failed", e);
            }
        }
        for (Thread thread : threads) {
            // Wake threads that are blocked by a delay or a blackhole.
            if (thread != null && !thread.equals(Thread.currentThread())) {
                thread.interrupt();
            }
        }
        gone.accept(this);
    }
}
