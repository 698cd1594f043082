package dev.highlander.bench.raft.node;

import dev.highlander.ownership.raft.RaftReplica;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Continuously writes through a node, and records the acknowledged writes. It does not wait long for each attempt, so
 * that a write stuck at a dead leader does not delay the detection of the new one.
 */
final class WriteProbe implements AutoCloseable {
    /**
     * The pause between attempts. It limits the probe to 200 writes a second, since it shares the CPUs with the
     * election being measured.
     */
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final Duration LONGEST_WAIT = Duration.ofMillis(10);
    /** The maximum number of attempts in flight. */
    private static final int MAX_IN_FLIGHT = 128;
    /** The number of acknowledged writes to keep, which covers several minutes. */
    private static final int REMEMBERED = 65_536;

    private final RaftReplica replica;
    private final TimeSource time;
    private final String key;
    private final Thread thread;
    private final AtomicInteger open = new AtomicInteger();
    private volatile boolean closed;
    // Both collections are guarded by this.
    private final Deque<Accepted> accepted = new ArrayDeque<>();
    private final List<Awaited> awaited = new ArrayList<>();

    /**
     * An acknowledged write.
     *
     * @param tried when it was sent, by the machine's monotonic clock
     * @param at when it was acknowledged
     * @param led whether the node was the leader when it was sent
     */
    record Accepted(long tried, long at, boolean led) {}

    private record Awaited(long since, boolean led, CompletableFuture<Accepted> found) {
        boolean isMetBy(Accepted write) {
            return write.tried() - since >= 0 && (write.led() || !led);
        }
    }

    private WriteProbe(RaftReplica replica, TimeSource time, String key) {
        this.replica = replica;
        this.time = time;
        this.key = key;
        this.thread = Thread.ofPlatform().name("probe").daemon().unstarted(this::run);
    }

    static WriteProbe start(RaftReplica replica, TimeSource time, String key) {
        WriteProbe probe = new WriteProbe(replica, time, key);
        probe.thread.start();
        return probe;
    }

    /**
     * Completes with the first acknowledged write that was sent after the given time.
     *
     * @param led whether to count only writes sent while this node was the leader
     */
    synchronized CompletableFuture<Accepted> first(long since, boolean led) {
        Awaited wanted = new Awaited(since, led, new CompletableFuture<>());
        Optional<Accepted> known = accepted.stream().filter(wanted::isMetBy)
                .min((one, other) -> Long.compare(one.at() - since, other.at() - since));
        if (known.isPresent()) {
            wanted.found().complete(known.get());
        } else {
            awaited.add(wanted);
        }
        return wanted.found();
    }

    /** The latest acknowledged write that was sent while this node was the leader. */
    synchronized Optional<Accepted> last() {
        Iterator<Accepted> newestFirst = accepted.descendingIterator();
        while (newestFirst.hasNext()) {
            Accepted write = newestFirst.next();
            if (write.led()) {
                return Optional.of(write);
            }
        }
        return Optional.empty();
    }

    private void run() {
        while (!closed) {
            if (open.get() < MAX_IN_FLIGHT) {
                CompletableFuture<?> tried = attempt();
                try {
                    tried.get(LONGEST_WAIT.toNanos(), TimeUnit.NANOSECONDS);
                } catch (ExecutionException | TimeoutException e) {
                    // The write failed or is slow, so start the next.
                } catch (InterruptedException e) {
                    return;
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private CompletableFuture<?> attempt() {
        boolean led = replica.leads();
        long tried = time.nanos();
        open.incrementAndGet();
        return replica.map().put(key, Long.toString(tried)).toCompletableFuture().whenComplete((entry, failure) -> {
            open.decrementAndGet();
            if (failure == null) {
                remember(new Accepted(tried, time.nanos(), led));
            }
        });
    }

    private void remember(Accepted write) {
        List<Awaited> met;
        synchronized (this) {
            accepted.add(write);
            if (accepted.size() > REMEMBERED) {
                accepted.removeFirst();
            }
            met = awaited.stream().filter(each -> each.isMetBy(write)).toList();
            awaited.removeAll(met);
        }
        met.forEach(each -> each.found().complete(write));
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
