package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Controls a {@link Holder} child process. */
final class HolderProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

    private final Child child;
    private final LinkedBlockingQueue<Holder.Count> responses;

    private HolderProcess(Child child, LinkedBlockingQueue<Holder.Count> responses) {
        this.child = child;
        this.responses = responses;
    }

    /**
     * Starts a holder.
     *
     * @param address the lease store; null for an in-process store
     */
    static HolderProcess start(@Nullable StoreAddress address, String prefix, int count, Duration ttl, Path folder)
            throws IOException {
        LinkedBlockingQueue<Holder.Count> responses = new LinkedBlockingQueue<>();
        Child child = Child.start("holder", Child.jvm(List.of(), Holder.class,
                List.of(prefix, Integer.toString(count), Long.toString(ttl.toNanos()))),
                folder.resolve("holder.log"), line -> {
                    if (Holder.Count.isOne(line)) {
                        responses.add(Holder.Count.parse(line));
                    }
                });
        HolderProcess holder = new HolderProcess(child, responses);
        try {
            holder.send(address == null ? Holder.MEMORY : address.text());
        } catch (IOException e) {
            child.close();
            throw e;
        }
        return holder;
    }

    /** Queries the holder's counters. */
    Holder.Count count() throws ElectionException, InterruptedException {
        try {
            send(Holder.COUNT);
        } catch (IOException e) {
            throw new ElectionException(child + " has ended" + child.lastWords(), e);
        }
        Holder.Count count = responses.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (count == null) {
            throw new ElectionException(child + " did not report its counters" + child.lastWords(), null);
        }
        return count;
    }

    /** The process's CPU time so far. */
    Duration processorTime() {
        return child.processorTime();
    }

    /**
     * Waits until the process holds all leases.
     *
     * @return false on a timeout
     */
    boolean awaitAll(int count, Duration longest, Duration lookEvery, TimeSource time)
            throws ElectionException, InterruptedException {
        long began = time.nanos();
        while (count().held() < count) {
            if (time.since(began).compareTo(longest) > 0) {
                return false;
            }
            Waiting.pause(time, lookEvery);
        }
        return true;
    }

    /** Kills the process without releasing its leases. */
    void kill() throws InterruptedException {
        child.kill();
    }

    /** Asks the process to release its leases and exit, and waits for that with a timeout. */
    void end() throws InterruptedException {
        try {
            send(Holder.END);
            child.awaitEnd(EXIT_TIMEOUT);
        } catch (IOException e) {
            // The process has already exited.
        }
    }

    private void send(String line) throws IOException {
        child.stdin().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        child.stdin().flush();
    }

    @Override
    public void close() {
        child.close();
    }
}
