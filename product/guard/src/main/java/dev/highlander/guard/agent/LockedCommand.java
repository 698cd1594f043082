package dev.highlander.guard.agent;

import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateFiles;
import dev.highlander.guard.gate.GateTools;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Agent and gate on one machine: this process is the agent, and the gate is its child, which outlives it and ends the command on time. */
public final class LockedCommand implements Agent.Listener, AutoCloseable {
    /** The exit code when the lease was not to be had in time: {@code EX_TEMPFAIL}. */
    public static final int NOT_ACQUIRED = 75;
    /** With it the kernel kills the command if the gate is killed. */
    private static final Path SETPRIV = Path.of("/usr/bin/setpriv");

    private final Settings settings;
    private final TimeSource time;
    private final Consumer<String> messages;
    private final Path folder;
    private final GateFiles files;
    private final Process gate;
    private final Agent agent;
    private boolean acquired;
    private boolean unavailable;
    private String waitsFor = "?";

    /**
     * How to wait and to hold.
     *
     * @param timeout how long to wait for another holder, or for the store; zero to give up on either at once, empty to wait for ever
     */
    public record Settings(Duration leaseDuration, Optional<Duration> timeout, Duration holdAtLeast) {}

    /**
     * Starts the gate, with this process's standard streams.
     *
     * @param messages told what happens, a line each
     */
    public LockedCommand(GuardLease lease, List<String> command, Settings settings, TimeSource time,
            Consumer<String> messages) throws IOException {
        this.settings = settings;
        this.time = time;
        this.messages = messages;
        // In memory if possible: a disk that hangs must not hold up the gate.
        Path memory = Path.of("/dev/shm");
        this.folder = Files.isWritable(memory)
                ? Files.createTempDirectory(memory, "highlander-lock")
                : Files.createTempDirectory("highlander-lock");
        this.files = new GateFiles(folder.resolve("grant"), folder.resolve("status"));
        GateTools tools = new GateTools(folder);
        tools.install();
        List<String> line = new ArrayList<>(tools.localGate());
        line.addAll(files.arguments(settings.leaseDuration, Duration.ZERO));
        if (Files.isExecutable(SETPRIV)) {
            line.addAll(List.of(SETPRIV.toString(), "--pdeathsig", "KILL", "--"));
        }
        line.addAll(command);
        this.gate = new ProcessBuilder(line).inheritIO().start();
        this.agent = new Agent(files, lease, settings.leaseDuration, settings.holdAtLeast, time, this);
    }

    /** Returns the command's exit code, {@link #NOT_ACQUIRED} or {@link Gate#LEASE_LOST}. */
    public int run() throws IOException, InterruptedException {
        long began = time.nanos();
        boolean givenUp = false;
        while (!gate.waitFor(agent.step().toNanos(), TimeUnit.NANOSECONDS)) {
            if (!acquired && !givenUp
                    && settings.timeout
                            .filter(limit -> limit.isZero() ? unavailable : time.since(began).compareTo(limit) >= 0)
                            .isPresent()) {
                givenUp = true;
                agent.retire();
                gate.toHandle().destroy();
            }
        }
        if (files.status().filter(status -> !status.ended() && status.epoch() > 0).isPresent()) {
            killOrphans();
            messages.accept("the gate was killed, and so was the command; the lease expires by itself");
        }
        Duration _ = agent.step();
        return givenUp ? NOT_ACQUIRED : gate.exitValue();
    }

    /** Passes a signal on to the command, or ends the wait. Thread-safe. */
    public void signal(String name) {
        try {
            Process _ = new ProcessBuilder(GateTools.BASH.toString(), "-c", "kill -" + name + " " + gate.pid())
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        } catch (IOException e) {
            messages.accept("cannot pass on SIG" + name + ": " + e.getMessage());
        }
    }

    @Override
    public void acquired(long epoch) {
        if (!acquired && !waitsFor.equals("?")) {
            messages.accept("acquired with epoch " + epoch);
        }
        acquired = true;
    }

    @Override
    public void denied(GuardLease.Result.Denied denial) {
        unavailable |= !denial.holder().isEmpty();
        if (!acquired && !denial.holder().equals(waitsFor)
                && (!denial.holder().isEmpty() || denial.retry().isPositive())) {
            waitsFor = denial.holder();
            messages.accept(waitsFor.isEmpty()
                    ? "the lease is new or was not released; waiting up to "
                            + Math.ceilDiv(denial.retry().toMillis(), 1000)
                            + " s until no earlier holder can be running"
                    : "held by " + waitsFor);
        }
    }

    @Override
    public void failed(IOException failure) {
        unavailable = true;
        messages.accept("cannot reach the lease: " + failure.getMessage());
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> left = Files.list(folder)) {
            for (Path file : left.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }

    /** This process is a subreaper too, so what the gate has left is among its descendants. Twice, for what was forked meanwhile. */
    private static void killOrphans() {
        for (int i = 0; i < 2; i++) {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        }
    }
}
