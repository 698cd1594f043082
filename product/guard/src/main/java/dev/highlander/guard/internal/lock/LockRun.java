package dev.highlander.guard.internal.lock;

import dev.highlander.guard.agent.Agent;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateFiles;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.lock.GateProcess.Exit;
import dev.highlander.guard.lease.GuardLease;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * One run of a command under a lock.
 *
 * <ol>
 * <li>It starts a gate, and steps an {@link Agent} for it until the gate has exited.
 * <li>If the lease is not granted in time, it terminates the gate, which has not started the command.
 * <li>While a process of the command cannot be killed, the lease has a TTL that outlasts an outage of the store or of this process.
 * <li>It releases the lease when no process of the command is left.
 * </ol>
 */
public final class LockRun implements Agent.Listener, AutoCloseable {
    /** The exit code when the lease is held by another process: {@code EX_TEMPFAIL}. */
    public static final int NOT_ACQUIRED = 75;
    /** The default exit code when the store fails or refuses the login: {@code EX_UNAVAILABLE}. */
    public static final int STORE_FAILED = 69;
    /** The exit code when the command succeeded, but processes that it left had to be killed. */
    public static final int LEFTOVERS_KILLED = 214;
    /** How long leftover processes may run by default. */
    public static final Duration DEFAULT_LINGER = Duration.ofSeconds(30);
    private static final int KILLED = 128 + 9;
    private static final Duration FIRST_STATUS_POLL = Duration.ofMillis(1);
    /** A process substitution usually ends just after the command, which is not worth a message. */
    private static final Duration SILENT_LINGER = Duration.ofSeconds(1);

    private final GateProcess process;
    private final Options options;
    private final TimeSource time;
    private final Messages messages;
    private final GateFiles files;
    private final LockLease lease;
    private final Agent agent;
    private Optional<GateStatus> status = Optional.empty();
    private Optional<String> waitsFor = Optional.empty();
    private boolean acquired;
    private boolean heldByAnother;
    private boolean storeFailing;
    private boolean toldUnkillable;
    private boolean toldLingering;
    private long notLingeringAt;

    /**
     * How to wait, hold and report.
     *
     * @param timeout how long to wait for another holder, or for the store; zero to give up on either at once, empty for no limit
     * @param linger how long processes may outlive the command before they are killed
     * @param storeErrorCode the exit code when the wait ends while the store fails
     * @param quiet whether to print errors only
     */
    public record Options(Duration leaseDuration, Optional<Duration> timeout, Duration holdAtLeast, Duration linger,
            boolean noNewPrivileges, int storeErrorCode, boolean quiet) {}

    /**
     * A run that has not started its gate.
     *
     * @param process closed with this run
     * @param output told what happens, a line each
     */
    public LockRun(GateProcess process, GuardLease lease, Options options, TimeSource time, Consumer<String> output) {
        this.process = process;
        this.options = options;
        this.time = time;
        this.messages = new Messages(output, options.quiet);
        this.files = new GateFiles(process.directory().resolve("grant"), process.directory().resolve("status"));
        this.lease = new LockLease(lease, options.leaseDuration, process::suspended);
        this.agent = new Agent(new ObservedGate(), this.lease, options.leaseDuration, options.holdAtLeast, time, this);
        this.notLingeringAt = time.nanos();
    }

    /** Starts the gate, which waits for the lease. */
    public void start(List<byte[]> command) throws IOException {
        List<String> words = new ArrayList<>(files.options(options.leaseDuration, Duration.ZERO));
        words.addAll(List.of("--linger", Long.toString(options.linger.toMillis() / 10)));
        if (options.noNewPrivileges) {
            words.add("--no-new-privileges");
        }
        words.add("--");
        List<byte[]> arguments = new ArrayList<>();
        words.forEach(word -> arguments.add(word.getBytes(StandardCharsets.UTF_8)));
        arguments.addAll(command);
        process.start(arguments);
    }

    /** Holds the lease until the command has ended, and returns the lock's exit code. */
    public int await() throws InterruptedException {
        long began = time.nanos();
        Optional<Integer> gaveUp = Optional.empty();
        Optional<Exit> exit = Optional.empty();
        while (exit.isEmpty()) {
            // Another request to a failing store would only delay the exit.
            Duration pause = gaveUp.isPresent() && storeFailing ? FIRST_STATUS_POLL : agent.step();
            if (gaveUp.isEmpty() && timedOut(began)) {
                gaveUp = Optional.of(storeFailing ? options.storeErrorCode : NOT_ACQUIRED);
                agent.retire();
                process.terminate();
            }
            exit = awaitExit(status.isEmpty() ? FIRST_STATUS_POLL : pause);
        }
        if (gaveUp.isPresent() && storeFailing) {
            return gaveUp.get();
        }
        int code = finish(exit.get());
        return gaveUp.orElse(code);
    }

    @Override
    public void acquired(long epoch) {
        if (!acquired && waitsFor.isPresent()) {
            messages.progress("acquired with epoch " + epoch);
        }
        acquired = true;
    }

    @Override
    public void denied(GuardLease.Result.Denied denial) {
        String holder = denial.holder();
        storeFailing = false;
        heldByAnother |= !holder.isEmpty();
        if (!acquired && !waitsFor.equals(Optional.of(holder)) && (!holder.isEmpty() || denial.retry().isPositive())) {
            waitsFor = Optional.of(holder);
            messages.progress(holder.isEmpty()
                    ? "the lease is new or was not released; waiting up to "
                            + Math.ceilDiv(denial.retry().toMillis(), 1000)
                            + " s until no earlier holder can be running"
                    : "held by " + holder);
        }
    }

    @Override
    public void failed(IOException failure) {
        storeFailing = true;
        messages.error("cannot reach the lease: " + failure.getMessage());
    }

    /** Passes a signal on to this run's gate, where no supervisor does. Thread-safe. */
    public void signal(ChildGate gate, String name) {
        try {
            gate.signal(name);
        } catch (IOException e) {
            messages.error("cannot pass on SIG" + name + ": " + e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        try (process) {
            messages.close();
        }
    }

    private boolean timedOut(long began) {
        // After a restart of this JVM, the command may run although this agent has acquired nothing.
        return !acquired && status.filter(last -> last.epoch() == 0).isPresent() && options.timeout
                .filter(limit -> limit.isZero()
                        ? heldByAnother || storeFailing
                        : time.since(began).compareTo(limit) >= 0)
                .isPresent();
    }

    private Optional<Exit> awaitExit(Duration timeout) throws InterruptedException {
        try {
            return Optional.of(process.exit().get(timeout.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot wait for the gate's exit", e);
        }
    }

    private int finish(Exit exit) throws InterruptedException {
        Duration pause = agent.step();
        while (exit instanceof Exit.Unsupervised ? !agent.idle() || mustRelease() : mustRelease()) {
            Thread.sleep(pause);
            pause = agent.step();
        }
        return switch (exit) {
            case Exit.Exited(int code) -> exited(code);
            case Exit.Killed(int code) -> {
                messages.error("the gate was killed, and so was the command");
                yield code;
            }
            case Exit.Unsupervised() -> KILLED;
        };
    }

    /** An ordinary lease may be left to expire, but an extended one would block the name for a day. */
    private boolean mustRelease() {
        return lease.blocksOthers() && status.filter(GateStatus::ended).isPresent();
    }

    private int exited(int code) {
        if (status.isEmpty() || status.get().epoch() == 0) {
            return code;
        }
        GateStatus last = status.get();
        if (!last.ended() && process instanceof ChildGate child) {
            child.killOrphans();
            messages.error("the gate was killed, and so was the command; the lease expires by itself");
        } else if (code != Gate.LEASE_LOST && last.flags().contains(Flag.LEFTOVERS)) {
            messages.error("killed processes that outlived the command, so their output may be incomplete;"
                    + " let the command wait for them, or raise --linger");
            return code == 0 ? LEFTOVERS_KILLED : code;
        }
        return code;
    }

    private void observe(GateStatus now) {
        status = Optional.of(now);
        boolean unkillable = !now.ended() && (now.flags().contains(Flag.UNKILLABLE) || process.hasUnkillableOrphans());
        lease.extend(unkillable);
        if (unkillable && !toldUnkillable) {
            toldUnkillable = true;
            messages.progress("a process of the command runs as another user and cannot be killed; until it ends, the"
                    + " lease is kept with a TTL of " + LockLease.EXTENDED_TTL.toHours() + " h");
        }
        if (now.ended() || !now.flags().contains(Flag.LINGERING)) {
            notLingeringAt = time.nanos();
        } else if (!toldLingering && time.since(notLingeringAt).compareTo(SILENT_LINGER) >= 0) {
            toldLingering = true;
            messages.progress("the command has exited; waiting up to " + options.linger.toSeconds()
                    + " s for the processes that it left");
        }
    }

    /** Lets the run see each status before the agent acts on it, and reports for a gate that was killed. */
    private final class ObservedGate implements Gate {
        @Override
        public Optional<GateStatus> status() throws IOException {
            Optional<GateStatus> now = files.status();
            if (process.exit().getNow(null) instanceof Exit.Killed) {
                now = now.or(() -> status)
                        .map(last -> new GateStatus(last.id(), State.DONE, last.epoch(), last.clock()));
            } else if (process.hasUnkillableOrphans()) {
                // A status that changes keeps the agent renewing. No gate reads the grants any more.
                now = (status.isPresent() ? status : now).map(last -> new GateStatus(last.id(), State.STOPPING,
                        last.epoch(), last.clock() + 1));
            } else {
                now = now.map(ObservedGate::withoutCrash);
            }
            now.ifPresent(LockRun.this::observe);
            return now;
        }

        @Override
        public void grant(Grant grant) throws IOException {
            files.grant(grant);
        }

        @Override
        public void kill(String id, long epoch) throws IOException {
            files.kill(id, epoch);
        }

        /** The agent releases the lease of a gate that has died. But outside a container its newest descendants survive it, so it counts as silent. */
        private static GateStatus withoutCrash(GateStatus status) {
            return status.liveness() == Liveness.DEAD && !status.ended()
                    ? new GateStatus(status.id(), status.state(), status.epoch(), status.clock(), status.flags(),
                            Liveness.UNKNOWN)
                    : status;
        }
    }
}
