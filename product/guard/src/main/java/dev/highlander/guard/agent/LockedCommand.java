package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.internal.lock.ChildGate;
import dev.highlander.guard.internal.lock.LockRun;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Agent and gate on one machine: this process is the agent, and the gate is its child, which outlives it and ends the command on time. */
public final class LockedCommand implements Agent.Listener, AutoCloseable {
    /** The exit code when the lease was not to be had in time: {@code EX_TEMPFAIL}. */
    public static final int NOT_ACQUIRED = LockRun.NOT_ACQUIRED;

    private final ChildGate gate;
    private final LockRun run;

    /**
     * How to wait and to hold.
     *
     * @param timeout how long to wait for another holder, or for the store; zero to give up on either at once, empty to wait for ever
     */
    public record Settings(Duration leaseDuration, Optional<Duration> timeout, Duration holdAtLeast) {}

    /**
     * Starts the gate, with this process's standard streams.
     *
     * @param messages told what happens, a line each, on another thread
     */
    public LockedCommand(GuardLease lease, List<String> command, Settings settings, TimeSource time,
            Consumer<String> messages) throws IOException {
        this.gate = ChildGate.install();
        this.run = new LockRun(gate, lease, new LockRun.Options(settings.leaseDuration, settings.timeout,
                settings.holdAtLeast, LockRun.DEFAULT_LINGER, false, NOT_ACQUIRED, false), time, messages);
        try {
            run.start(command.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)).toList());
        } catch (IOException e) {
            run.close();
            throw e;
        }
    }

    /** Returns the command's exit code, {@link #NOT_ACQUIRED}, {@link Gate#LEASE_LOST}, or 214 if it succeeded but left processes that had to be killed. */
    public int run() throws IOException, InterruptedException {
        return run.await();
    }

    /** Passes a signal on to the command, or ends the wait. Thread-safe. */
    public void signal(String name) {
        run.signal(gate, name);
    }

    @Override
    public void acquired(long epoch) {
        run.acquired(epoch);
    }

    @Override
    public void denied(GuardLease.Result.Denied denial) {
        run.denied(denial);
    }

    @Override
    public void failed(IOException failure) {
        run.failed(failure);
    }

    @Override
    public void close() throws IOException {
        run.close();
    }
}
