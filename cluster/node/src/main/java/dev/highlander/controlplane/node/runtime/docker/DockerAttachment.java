package dev.highlander.controlplane.node.runtime.docker;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.Execution;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An attach session to a Docker container. It ends under the same conditions as the process runtime's
 * {@code AttachedProcess}.
 */
final class DockerAttachment implements Execution {
    private static final Logger log = LoggerFactory.getLogger(DockerAttachment.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final DockerRuntime runtime;
    private final Attempt attempt;
    private final Console console;
    private final EngineStream streams;
    private final OutputStream input;
    private final CountDownLatch over = new CountDownLatch(1);

    DockerAttachment(DockerRuntime runtime, Attempt attempt, Console console, EngineStream streams) {
        this.runtime = runtime;
        this.attempt = attempt;
        this.console = console;
        this.streams = streams;
        this.input = console.input() ? new Input() : OutputStream.nullOutputStream();
    }

    @Override
    public OutputStream input() {
        return input;
    }

    @Override
    public InputStream output() {
        return streams.output();
    }

    @Override
    public InputStream error() {
        return streams.error();
    }

    @Override
    public OptionalInt await(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (!runtime.awaitExit(attempt, Duration.ZERO)) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return OptionalInt.empty();
            }
            if (over.await(Math.min(left, POLL_INTERVAL.toNanos()), TimeUnit.NANOSECONDS)) {
                break;
            }
        }
        return OptionalInt.of(0);
    }

    @Override
    public void resize(int columns, int rows) {
        if (console.terminal()) {
            runtime.resize(attempt, columns, rows);
        }
    }

    @Override
    public void close() {
        over.countDown();
        try {
            streams.close();
        } catch (IOException e) {
            log.debug("an attach session of {} did not close cleanly", attempt, e);
        }
    }

    private final class Input extends FilterOutputStream {
        Input() {
            super(streams.input());
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
        }

        @Override
        public void close() throws IOException {
            if (console.once() && !console.terminal()) {
                out.close();
            } else {
                DockerAttachment.this.close();
            }
        }
    }
}
