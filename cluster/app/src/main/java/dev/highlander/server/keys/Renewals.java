package dev.highlander.server.keys;

import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs certificate renewals twice a day. A failed one is logged and retried, and does not block the others. */
public final class Renewals implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Renewals.class);
    private static final Duration INTERVAL = Duration.ofHours(12);

    /** Writes a certificate if there is none, or if it expires within a month. */
    public interface Renewal {
        void run() throws IOException;
    }

    private final TimeSource time;
    // These three fields are guarded by this.
    private final List<Renewal> renewals = new ArrayList<>();
    private TimeSource.Cancellable next = () -> {};
    private boolean closed;

    public Renewals(TimeSource time) {
        this.time = time;
    }

    /** Runs the renewal now and then periodically. */
    public synchronized void add(Renewal renewal) throws IOException {
        renewal.run();
        renewals.add(renewal);
        if (renewals.size() == 1) {
            schedule();
        }
    }

    private synchronized void schedule() {
        // Not on the timer's thread: files are written.
        next = time.after(INTERVAL, () -> Thread.ofVirtual().name("certificates").start(this::runAll));
    }

    private synchronized void runAll() {
        if (closed) {
            return;
        }
        schedule();
        for (Renewal renewal : renewals) {
            try {
                renewal.run();
            } catch (IOException | RuntimeException e) {
                LOG.error("event=certificates-not-renewed next-try-in={}", INTERVAL, e);
            }
        }
    }

    /** Waits for a renewal in flight: no file is written after this returns. */
    @Override
    public synchronized void close() {
        closed = true;
        next.cancel();
    }
}
