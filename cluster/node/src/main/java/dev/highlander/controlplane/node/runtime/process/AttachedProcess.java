package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.Execution;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An attach session to a container's main process.
 *
 * <p>Closing stdin works as in other runtimes. With {@code stdinOnce} and no TTY, the process gets EOF and its output
 * is followed until it exits. Otherwise the client detaches without the process noticing.
 */
final class AttachedProcess implements Execution {
    private static final Logger log = LoggerFactory.getLogger(AttachedProcess.class);
    /** The polling interval for the exit, because the process is not our child. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final AttemptDirectory directory;
    private final Console console;
    private final OutputCollector collector;
    private final InputStream output;
    private final InputStream error;
    private final OutputStream input;
    private final CountDownLatch over = new CountDownLatch(1);

    AttachedProcess(AttemptDirectory directory, Console console, OutputCollector collector, boolean fromBeginning)
            throws IOException {
        this.directory = directory;
        this.console = console;
        this.collector = collector;
        this.output = collector.follow(false, fromBeginning);
        this.error = console.terminal() ? InputStream.nullInputStream() : collector.follow(true, fromBeginning);
        // Open the FIFO read-write, or the call would block until there is a reader.
        this.input = console.input() && Files.exists(pipe())
                ? new Input(FileChannel.open(pipe(), StandardOpenOption.READ, StandardOpenOption.WRITE))
                : OutputStream.nullOutputStream();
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
    public OptionalInt await(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (!collector.finished()) {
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
    public void resize(int columns, int rows) throws IOException, InterruptedException {
        var claim = directory.claim();
        if (console.terminal() && claim.isPresent()) {
            var supervisor = ProcessHandle.of(claim.get().pid());
            if (supervisor.isPresent()) {
                TerminalDevice.resize(supervisor.get(), columns, rows);
            }
        }
    }

    @Override
    public void close() {
        over.countDown();
        for (AutoCloseable stream : new AutoCloseable[]{input, output, error}) {
            try {
                stream.close();
            } catch (Exception e) {
                log.debug("an attach session of {} did not close cleanly", directory.attempt(), e);
            }
        }
    }

    private Path pipe() {
        return directory.file("stdin");
    }

    /** The container's standard input. */
    private final class Input extends OutputStream {
        private final FileChannel channel;
        private final OutputStream stream;
        private boolean closed;

        Input(FileChannel channel) {
            this.channel = channel;
            this.stream = Channels.newOutputStream(channel);
        }

        @Override
        public void write(int b) throws IOException {
            stream.write(b);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            stream.write(bytes, from, length);
        }

        @Override
        public synchronized void close() throws IOException {
            if (closed) {
                return;
            }
            closed = true;
            channel.close();
            if (console.once() && !console.terminal()) {
                endInput();
            } else {
                over.countDown();
                output.close();
                error.close();
            }
        }

        /**
         * Sends EOF by releasing the shell that holds the FIFO open (see the supervisor's script). Later sessions get
         * no stdin.
         */
        private void endInput() throws IOException {
            Path end = directory.file("stdin.end");
            if (Files.exists(end)) {
                Files.deleteIfExists(pipe());
                try (FileChannel word = FileChannel.open(end, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    word.write(ByteBuffer.wrap(new byte[]{'\n'}));
                }
                Files.deleteIfExists(end);
            }
        }
    }
}
