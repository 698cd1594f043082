package dev.highlander.controlplane.apiserver.streams;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.present.StatusDocument;
import dev.highlander.controlplane.apiserver.status.ApiStatus;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Cause;
import dev.highlander.controlplane.apiserver.status.ApiStatus.Details;
import dev.highlander.controlplane.apiserver.streams.NodeStreams.Session;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays an exec or attach session until the client disconnects or the process exits.
 *
 * <p>Each direction has a platform thread, because blocking on a pipe would pin one of the few carriers of virtual
 * threads.
 */
final class CommandRelay implements CommandClient.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(CommandRelay.class);
    private static final AtomicLong RELAYS = new AtomicLong();
    /** The keep-alive interval. kubectl disconnects after a minute without traffic. */
    private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(20);
    /**
     * How long a process may go on reading stdin after the client disconnects. A client that uploads a file disconnects
     * right after sending it.
     */
    static final Duration DRAIN = Duration.ofSeconds(2);
    private static final int BUFFER = 32 << 10;

    private final Session session;
    private final CommandClient client;
    private final String name = "stream-" + RELAYS.incrementAndGet();
    private final CountDownLatch exited = new CountDownLatch(1);
    private volatile boolean clientGone;
    private volatile boolean hadInput;

    private CommandRelay(Session session, CommandClient client) {
        this.session = session;
        this.client = client;
    }

    /** Relays until the session ends, then closes the session and the client. */
    static void run(Session session, CommandClient client) throws IOException, InterruptedException {
        try (client; session) {
            new CommandRelay(session, client).run();
        }
    }

    private void run() throws IOException, InterruptedException {
        Thread output = start("out", () -> copy(session.output(), client.output()));
        Thread error = start("err", () -> copy(session.error(), client.error()));
        start("in", this::listen);
        ObjectNode status;
        try {
            Optional<Integer> code = session.await(KEEP_ALIVE_INTERVAL);
            while (code.isEmpty()) {
                client.showLife();
                code = session.await(KEEP_ALIVE_INTERVAL);
            }
            exited.countDown();
            output.join();
            error.join();
            status = status(code.get());
        } catch (IOException e) {
            if (clientGone) {
                throw e;
            }
            LOG.info("event=stream-broken-off reason={}", e.getMessage());
            status = StatusDocument.failure(
                    ApiStatus.internal("error executing command in container: " + e.getMessage()).status());
        }
        if (!clientGone) {
            client.sendStatus(status);
        }
    }

    /** Builds the result in the kubelet's format. Clients read the exit code from the cause. */
    static ObjectNode status(int exitCode) {
        if (exitCode == 0) {
            ObjectNode success = Json.object();
            success.putObject("metadata");
            return success.put("status", "Success");
        }
        ObjectNode failure = StatusDocument.failure(new ApiStatus(0, "NonZeroExitCode",
                "command terminated with non-zero exit code: exit status " + exitCode, new Details(null, null, null,
                        null, List.of(new Cause("ExitCode", Integer.toString(exitCode), null)), 0)));
        failure.remove("code");
        return failure;
    }

    /** The task that copies one stream. */
    private interface Direction {
        void run() throws IOException, InterruptedException;
    }

    private Thread start(String direction, Direction work) {
        return Thread.ofPlatform().daemon().name(name + "-" + direction).start(() -> {
            try {
                work.run();
            } catch (IOException e) {
                // One side disconnected or is too slow, so end the session.
                LOG.debug("event=stream-ends direction={}", direction, e);
                clientGone = true;
                session.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void listen() throws IOException, InterruptedException {
        client.listen(this);
        clientGone = true;
        if (hadInput) {
            inputEnds();
            if (!exited.await(DRAIN.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("event=process-outlives-its-input");
            }
        }
        session.close();
    }

    private static void copy(InputStream from, OutputStream to) throws IOException {
        byte[] buffer = new byte[BUFFER];
        while (true) {
            int count = read(from, buffer);
            if (count < 0) {
                return;
            }
            to.write(buffer, 0, count);
        }
    }

    /** Treats an I/O error as end of stream, because killing a process closes its pipes during a read. */
    private static int read(InputStream from, byte[] buffer) {
        try {
            return from.read(buffer);
        } catch (IOException e) {
            LOG.debug("event=process-output-ends", e);
            return -1;
        }
    }

    @Override
    public void input(byte[] bytes, int from, int length) {
        hadInput = true;
        OutputStream input = session.input();
        try {
            input.write(bytes, from, length);
            input.flush();
        } catch (IOException e) {
            // The process closed its stdin. It may still write output, so the session continues.
            LOG.debug("event=process-reads-no-more", e);
        }
    }

    @Override
    public void inputEnds() {
        try {
            session.input().close();
        } catch (IOException e) {
            LOG.debug("event=process-reads-no-more", e);
        }
    }

    @Override
    public void resize(int columns, int rows) throws IOException {
        session.resize(columns, rows);
    }
}
