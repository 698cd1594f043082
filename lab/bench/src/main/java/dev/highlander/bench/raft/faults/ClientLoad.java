package dev.highlander.bench.raft.faults;

import dev.highlander.bench.raft.node.NodeAnswer;
import dev.highlander.bench.raft.node.RaftProcess;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.testkit.history.Action;
import dev.highlander.testkit.history.Entry;
import dev.highlander.testkit.history.Operation;
import dev.highlander.testkit.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The client workload of the Raft fault suite, which records the history of its operations.
 * <ul>
 * <li>Several sequential clients read, write and compare-and-set a few shared keys, for the linearizability check. Each
 *     switches to another node after a failure.
 * <li>One open-loop writer writes a new key every few milliseconds, through each node in turn. This shows when writes
 *     are available, and whether acknowledged writes survive.
 * </ul>
 */
final class ClientLoad implements AutoCloseable {
    private static final int CLIENTS = 5;
    private static final int SHARED_KEYS = 3;
    private static final Duration WRITE_EVERY = Duration.ofMillis(20);
    /** The maximum number of writes in flight. */
    private static final int MAX_IN_FLIGHT = 400;
    /** The client's timeout, which exceeds the nodes' request timeout. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(3);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(50);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(50);
    private static final int WRITER = 0;

    private final FaultGroup group;
    private final String prefix;
    private final TimeSource time;
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final AtomicInteger values = new AtomicInteger();
    private final Semaphore open = new Semaphore(MAX_IN_FLIGHT);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed;

    private ClientLoad(FaultGroup group, String prefix, TimeSource time) {
        this.group = group;
        this.prefix = prefix;
        this.time = time;
    }

    /**
     * Starts the clients.
     *
     * @param prefix the prefix of all keys, which must be unused
     */
    static ClientLoad start(FaultGroup group, String prefix, TimeSource time, SplittableRandom random) {
        ClientLoad load = new ClientLoad(group, prefix, time);
        load.threads.add(Thread.ofPlatform().name("raft-writer").unstarted(load::write));
        for (int i = 1; i <= CLIENTS; i++) {
            int client = i;
            SplittableRandom own = random.split();
            load.threads.add(Thread.ofPlatform().name("raft-client-" + i).unstarted(() -> load.share(client, own)));
        }
        load.threads.forEach(Thread::start);
        return load;
    }

    private void write() {
        for (int i = 0; !closed; i++) {
            List<RaftProcess> nodes = group.running();
            if (!nodes.isEmpty() && open.tryAcquire()) {
                RaftProcess node = nodes.get(i % nodes.size());
                String key = prefix + "once/" + i;
                Action.Write action = new Action.Write("w" + values.incrementAndGet());
                long asked = time.nanos();
                CompletableFuture<Void> _ = ask(node, key, action).thenAccept(answer -> {
                    record(WRITER, node, key, action, asked, answer);
                    open.release();
                });
            }
            LockSupport.parkNanos(WRITE_EVERY.toNanos());
        }
    }

    private void share(int client, SplittableRandom random) {
        Map<String, Entry> seen = new HashMap<>();
        int choice = client;
        while (!closed) {
            List<RaftProcess> nodes = group.running();
            if (!nodes.isEmpty()) {
                RaftProcess node = nodes.get(Math.floorMod(choice, nodes.size()));
                String key = prefix + "shared/" + random.nextInt(SHARED_KEYS);
                Outcome told = operate(client, node, key, action(key, seen, random));
                switch (told) {
                    case Outcome.Done(Entry entry) -> seen.put(key, entry);
                    case Outcome.Refused(Entry present) -> seen.put(key, present);
                    case Outcome.Failed _,Outcome.Unknown _ -> {
                        choice++;
                        LockSupport.parkNanos(AFTER_FAILURE.toNanos());
                    }
                }
            }
            LockSupport.parkNanos(random.nextLong(LONGEST_PAUSE.toNanos()));
        }
    }

    private Action action(String key, Map<String, Entry> seen, SplittableRandom random) {
        Entry last = seen.get(key);
        return switch (random.nextInt(3)) {
            case 0 -> new Action.Write("w" + values.incrementAndGet());
            case 1 -> last == null
                    ? new Action.Read()
                    : new Action.WriteIf("w" + values.incrementAndGet(), last.revision());
            default -> new Action.Read();
        };
    }

    private Outcome operate(int client, RaftProcess node, String key, Action action) {
        long asked = time.nanos();
        NodeAnswer answer = ask(node, key, action).join();
        return record(client, node, key, action, asked, answer);
    }

    /** Sends an operation. The future never fails: a timeout completes it with an unsuccessful response. */
    private CompletableFuture<NodeAnswer> ask(RaftProcess node, String key, Action action) {
        CompletableFuture<NodeAnswer> asked = switch (action) {
            case Action.Read _ -> node.get(key);
            case Action.Write(String value) -> node.put(key, value);
            case Action.WriteIf(String value, long expected) -> node.put(key, value, expected);
        };
        // Time out a copy, since a late response still completes the original.
        return asked.copy().completeOnTimeout(new NodeAnswer(0, 0, 0, false, List.of("no answer")),
                LONGEST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Outcome record(int client, RaftProcess node, String key, Action action, long asked, NodeAnswer answer) {
        Outcome outcome = outcome(action, answer);
        // Prefer the node's timestamps, which are tighter. All processes share one monotonic clock.
        long invoked = answer.done() ? answer.began() : asked;
        long completed = answer.done() ? answer.ended() : time.nanos();
        operations.add(new Operation(client, node.id(), key, action, invoked, completed, outcome));
        return outcome;
    }

    /** Converts a response to an outcome for the history. */
    static Outcome outcome(Action action, NodeAnswer answer) {
        if (!answer.done()) {
            return action instanceof Action.Read ? new Outcome.Failed() : new Outcome.Unknown();
        }
        if (action instanceof Action.Read) {
            return new Outcome.Done(entry(answer, 0));
        }
        boolean written = Boolean.parseBoolean(answer.words().getFirst());
        Entry present = entry(answer, 1);
        return written || action instanceof Action.Write ? new Outcome.Done(present) : new Outcome.Refused(present);
    }

    private static Entry entry(NodeAnswer answer, int at) {
        return answer.words().size() > at
                ? new Entry(answer.words().get(at + 1), answer.number(at))
                : Entry.ABSENT;
    }

    /** Whether a write sent after the given time, to any node but {@code except}, was acknowledged. */
    boolean hasAccepted(long since, String except) {
        return operations.stream().anyMatch(operation -> operation.isAcknowledgedWrite()
                && operation.invoked() - since > 0 && !operation.node().equals(except));
    }

    /** The operations recorded so far. */
    List<Operation> operations() {
        return List.copyOf(operations);
    }

    /** Stops the clients, and waits until the operations in flight complete or time out. */
    @Override
    public void close() {
        closed = true;
        boolean interrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        open.acquireUninterruptibly(MAX_IN_FLIGHT);
        open.release(MAX_IN_FLIGHT);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
