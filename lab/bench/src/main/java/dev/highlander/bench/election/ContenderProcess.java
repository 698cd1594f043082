package dev.highlander.bench.election;

import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Controls a contender's child process, and collects its events. */
public final class ContenderProcess implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    private final Child child;
    // Guarded by itself.
    private final List<ContenderEvent> events;

    private ContenderProcess(Child child, List<ContenderEvent> events) {
        this.child = child;
        this.events = events;
    }

    /**
     * Starts a contender.
     *
     * @param address the store's address, which is passed on standard input
     * @param flags the JVM flags
     * @param folder the log directory
     */
    public static ContenderProcess start(ContenderProgram program, ContenderOptions options, StoreAddress address,
            List<String> flags, Path folder) throws IOException {
        List<ContenderEvent> events = new ArrayList<>();
        Child child = Child.start("contender-" + options.holder(),
                Child.jvm(flags, program.classPath(), program.main(), program.arguments(options)),
                folder.resolve("contender-" + options.holder() + ".log"), line -> ContenderEvent.parse(line)
                        .ifPresent(event -> {
                            synchronized (events) {
                                events.add(event);
                            }
                        }));
        ContenderProcess contender = new ContenderProcess(child, events);
        try {
            contender.send(address.text());
        } catch (IOException e) {
            child.close();
            throw e;
        }
        return contender;
    }

    /** The events reported so far. */
    public List<ContenderEvent> events() {
        synchronized (events) {
            return List.copyOf(events);
        }
    }

    /** Whether the contender has reported an event of this kind since the given monotonic time. */
    public boolean hasTold(ContenderEvent.Kind kind, long since) {
        return events().stream().anyMatch(event -> event.kind() == kind && event.nanos() - since >= 0);
    }

    /** Whether the contender has reached the store. */
    public boolean isReady() {
        return events().stream().anyMatch(event -> event.kind() == ContenderEvent.Kind.READY);
    }

    /**
     * Waits until the contender has reached the store.
     *
     * @throws ElectionException if it exits or times out first
     */
    public void awaitReady(TimeSource time, Duration longest) throws ElectionException, InterruptedException {
        boolean ready = Waiting.until(time, longest, () -> {
            if (!child.isAlive() && !isReady()) {
                throw new ElectionException(child + " has ended" + child.lastWords(), null);
            }
            return isReady();
        });
        if (!ready) {
            throw new ElectionException(
                    child + " has had no answer from its store for " + longest.toSeconds() + " s" + child.lastWords(),
                    null);
        }
    }

    /** The child process, for sending signals. */
    public Child child() {
        return child;
    }

    /** Asks the contender to hand over its lease and remain a candidate. */
    public void handOver() throws IOException {
        send("hand-over");
    }

    /**
     * Sends SIGTERM, and waits for the contender to hand over its lease and exit.
     *
     * @throws ElectionException if it does not exit within 30 s
     */
    public void terminate() throws ElectionException, IOException, InterruptedException {
        child.signal(Child.Signal.TERM);
        if (!child.awaitEnd(EXIT_TIMEOUT)) {
            throw new ElectionException(child + " does not end on SIGTERM" + child.lastWords(), null);
        }
    }

    private void send(String line) throws IOException {
        OutputStream in = child.stdin();
        in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        in.flush();
    }

    /** Kills the process. */
    @Override
    public void close() {
        child.close();
    }
}
