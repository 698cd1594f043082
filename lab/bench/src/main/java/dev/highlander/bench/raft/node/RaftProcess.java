package dev.highlander.bench.raft.node;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Controls a {@link RaftNodeProgram} child process: sends it commands, and collects its responses and events. Commands
 * run concurrently. If the process exits, pending commands complete as not {@linkplain NodeAnswer#done() done}.
 */
public final class RaftProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final RaftNodeOptions options;
    private final Child child;
    private final TimeSource time;
    private final AtomicLong questions = new AtomicLong();
    private final Map<Long, CompletableFuture<NodeAnswer>> open;
    // Guarded by itself.
    private final List<NodeEvent> events;

    private RaftProcess(RaftNodeOptions options, Child child, TimeSource time,
            Map<Long, CompletableFuture<NodeAnswer>> open, List<NodeEvent> events) {
        this.options = options;
        this.child = child;
        this.time = time;
        this.open = open;
        this.events = events;
    }

    /**
     * Starts a node.
     *
     * @param told receives each event on the output reader thread; must not block
     */
    public static RaftProcess start(RaftNodeOptions options, RaftLaunch launch, TimeSource time,
            Consumer<NodeEvent> told) throws IOException {
        Map<Long, CompletableFuture<NodeAnswer>> open = new ConcurrentHashMap<>();
        List<NodeEvent> events = new ArrayList<>();
        List<String> line = new ArrayList<>(launch.before());
        List<String> flags = new ArrayList<>(launch.flags());
        flags.add("-D" + NodeLog.LEVEL + "=" + launch.logLevel());
        line.addAll(Child.bareJvm(flags, NodeFlags.classPath(), RaftNodeProgram.class, options.arguments()));
        Child child = Child.start("raft-" + options.id(), line, launch.environment(),
                launch.folder().resolve(options.id() + ".log"), said -> {
                    NodeAnswer.parse(said).ifPresent(numbered -> {
                        CompletableFuture<NodeAnswer> answered = open.remove(numbered.question());
                        if (answered != null) {
                            answered.complete(numbered.answer());
                        }
                    });
                    NodeEvent.parse(said).ifPresent(event -> {
                        synchronized (events) {
                            events.add(event);
                        }
                        told.accept(event);
                    });
                });
        RaftProcess process = new RaftProcess(options, child, time, open, events);
        CompletableFuture<?> _ = child.ended().thenRun(process::failPending);
        return process;
    }

    /** The node's settings. */
    public RaftNodeOptions options() {
        return options;
    }

    /** The node's id. */
    public String id() {
        return options.id();
    }

    /** The child process, for {@link Child#kill}, {@link Child#freeze} and {@link Child#thaw}. */
    public Child child() {
        return child;
    }

    /** The events reported so far. */
    public List<NodeEvent> events() {
        synchronized (events) {
            return List.copyOf(events);
        }
    }

    /**
     * Waits until the node has started.
     *
     * @throws ElectionException if it fails, exits, or takes more than two minutes
     */
    public void awaitReady() throws ElectionException, InterruptedException {
        boolean ready = Waiting.until(time, TIMEOUT, () -> {
            Optional<NodeEvent> failed = told(NodeEvent.Kind.FAILED);
            if (failed.isPresent()) {
                throw new ElectionException(child + " can't start: " + failed.get().words().getFirst(), null);
            }
            if (!child.isAlive() && child.isSilent()) {
                throw new ElectionException(child + " has ended" + child.lastWords(), null);
            }
            return told(NodeEvent.Kind.READY).isPresent();
        });
        if (!ready) {
            throw new ElectionException(child + " does not start" + child.lastWords(), null);
        }
    }

    private Optional<NodeEvent> told(NodeEvent.Kind kind) {
        return events().stream().filter(event -> event.kind() == kind).findFirst();
    }

    /** Sends a command. The future never completes exceptionally. */
    public CompletableFuture<NodeAnswer> ask(String command, String... words) {
        long number = questions.incrementAndGet();
        CompletableFuture<NodeAnswer> answer = new CompletableFuture<>();
        open.put(number, answer);
        List<String> line = new ArrayList<>(List.of(Long.toString(number), command));
        line.addAll(List.of(words));
        try {
            send(LineCodec.join(line));
        } catch (IOException e) {
            failPending();
        }
        if (!child.isAlive()) {
            failPending();
        }
        return answer;
    }

    /** Writes an entry unconditionally. Result fields: {@code true}, the revision and the value. */
    public CompletableFuture<NodeAnswer> put(String key, String value) {
        return put(key, value, -1);
    }

    /**
     * Writes an entry if it has the expected revision. Result fields: whether it was written, then the current entry's
     * revision and value, if any.
     *
     * @param revision the expected revision; 0 if the entry must not exist; negative for any
     */
    public CompletableFuture<NodeAnswer> put(String key, String value, long revision) {
        return ask("put", key, value, Long.toString(revision));
    }

    /** Removes an entry if it has the expected revision. The result is as for {@link #put(String, String, long)}. */
    public CompletableFuture<NodeAnswer> remove(String key, long revision) {
        return ask("remove", key, Long.toString(revision));
    }

    /** Performs a linearizable read. Result fields: the revision and value, if the entry exists. */
    public CompletableFuture<NodeAnswer> get(String key) {
        return ask("get", key);
    }

    /** Performs a linearizable read of all keys with a prefix. Result fields: each entry's key, revision and value. */
    public CompletableFuture<NodeAnswer> list(String prefix) {
        return ask("list", prefix);
    }

    /**
     * Skews the node's clocks.
     *
     * @param shift the offset of its wall clock from the machine's
     * @param rate the rate of its monotonic clock relative to the machine's
     */
    public CompletableFuture<NodeAnswer> clock(Duration shift, double rate) {
        return ask("clock", Long.toString(shift.toMillis()), Double.toString(rate));
    }

    /** Transfers the leadership to a node or, if {@code to} is null, to the best successor. */
    public CompletableFuture<NodeAnswer> transfer(@Nullable String to) {
        return ask("transfer", to == null ? "" : to);
    }

    /** Takes a snapshot. Result field: its log index. */
    public CompletableFuture<NodeAnswer> snapshot() {
        return ask("snapshot");
    }

    /** Lists the recent ownership changes, one per result field. */
    public CompletableFuture<NodeAnswer> history() {
        return ask("history");
    }

    /** Sets the interval for polling and reporting the node's role. Zero disables that. */
    public CompletableFuture<NodeAnswer> lookEvery(Duration interval) {
        return ask("look", Long.toString(interval.toNanos()));
    }

    /** Queries the node's status. */
    public NodeStatus status() throws ElectionException, InterruptedException {
        return NodeStatus.parse(await(ask("status")).words());
    }

    /**
     * Runs a write load inside the node's process.
     *
     * @param clients the number of writers, each with one write in flight
     * @param bytes the size of each value
     */
    public WriteLoad.Figures load(int clients, Duration length, int bytes)
            throws ElectionException, InterruptedException {
        return WriteLoad.Figures.parse(await(
                ask("load", Integer.toString(clients), Long.toString(length.toNanos()), Integer.toString(bytes)),
                length.plus(TIMEOUT)).words());
    }

    /** Starts a probe that continuously writes a key through this node. An empty key stops it. */
    public CompletableFuture<NodeAnswer> probe(String key) {
        return ask("probe", key);
    }

    /**
     * Completes with the first acknowledged probe write that was sent after the given monotonic time. Result fields:
     * when it was sent, when it was acknowledged, and whether the node was the leader at sending.
     *
     * @param led whether to count only writes sent while the node was the leader
     */
    public CompletableFuture<NodeAnswer> firstAccepted(long since, boolean led) {
        return ask("first", Long.toString(since), Boolean.toString(led));
    }

    /**
     * The latest acknowledged probe write that was sent while the node was the leader, if any. The result is as for
     * {@link #firstAccepted}.
     */
    public CompletableFuture<NodeAnswer> lastAccepted() {
        return ask("last");
    }

    /**
     * Stops the node gracefully, transferring its leadership.
     *
     * @throws ElectionException if it does not exit within two minutes
     */
    public void stop() throws ElectionException, InterruptedException {
        CompletableFuture<NodeAnswer> _ = ask("stop");
        if (!child.awaitEnd(TIMEOUT)) {
            throw new ElectionException(child + " does not end" + child.lastWords(), null);
        }
    }

    /**
     * Waits for a response.
     *
     * @throws ElectionException if the command failed or takes more than two minutes
     */
    public NodeAnswer await(CompletableFuture<NodeAnswer> asked) throws ElectionException, InterruptedException {
        return await(asked, TIMEOUT);
    }

    private NodeAnswer await(CompletableFuture<NodeAnswer> asked, Duration longest)
            throws ElectionException, InterruptedException {
        try {
            NodeAnswer answer = asked.get(longest.toNanos(), TimeUnit.NANOSECONDS);
            if (!answer.done()) {
                throw new ElectionException(child + ": " + answer.reason(), null);
            }
            return answer;
        } catch (TimeoutException e) {
            throw new ElectionException(child + " does not answer" + child.lastWords(), e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a node's response failed unexpectedly", e);
        }
    }

    private void send(String line) throws IOException {
        OutputStream in = child.stdin();
        synchronized (in) {
            in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            in.flush();
        }
    }

    private void failPending() {
        long now = time.nanos();
        for (Long number : List.copyOf(open.keySet())) {
            CompletableFuture<NodeAnswer> left = open.remove(number);
            if (left != null) {
                left.complete(new NodeAnswer(now, now, -1, false, List.of(child + " has ended")));
            }
        }
    }

    /** Kills the process. */
    @Override
    public void close() {
        child.close();
    }
}
