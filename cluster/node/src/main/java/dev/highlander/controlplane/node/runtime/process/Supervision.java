package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.host.HostProgram;
import dev.highlander.host.HostSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops attempts and finalizes those that have exited. An attempt is finalized when all its processes are dead, all its
 * output is in the log, and its result is written. Only then may the next one start. A host program's gate stops
 * and kills its processes itself.
 */
final class Supervision {
    private static final Logger log = LoggerFactory.getLogger(Supervision.class);
    /** How long a process may take to die after SIGKILL; one in uninterruptible sleep takes longer. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
    /** After this long, the node kills the processes of a gate that has not. */
    private static final Duration GATE_TIMEOUT = Duration.ofSeconds(5);
    private static final String SUPERVISOR_KILLED = "its supervisor was killed";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final Machine machine;
    private final InstantSource clock;
    private final HostStops hostStops;
    private final Consumer<Attempt> settled;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition turn = lock.newCondition();
    /** Guarded by {@code lock}: the attempts being finalized. */
    private final Set<Attempt> settling = new HashSet<>();

    Supervision(Machine machine, InstantSource clock, HostStops hostStops, Consumer<Attempt> settled) {
        this.hostStops = hostStops;
        this.machine = machine;
        this.clock = clock;
        this.settled = settled;
    }

    /** Whether the attempt's supervisor is alive or may still start. */
    boolean supervised(AttemptDirectory directory) throws IOException {
        if (!directory.claimed()) {
            return true;
        }
        Optional<AttemptDirectory.Claim> claim = directory.claim();
        return claim.isPresent() && claim.get().boot().equals(machine.boot())
                && ProcStat.alive(claim.get().pid(), claim.get().start());
    }

    /** Whether the attempt needs finalizing: its supervisor has died, or has written the exit code and nothing is left to wait for. */
    boolean over(AttemptDirectory directory) throws IOException {
        if (directory.ended()) {
            return !directory.isEndingSaved();
        }
        // In this order, because the supervisor may write the exit code and exit between the two reads.
        boolean supervised = supervised(directory);
        if (directory.exitCode().isEmpty()) {
            if (supervised && !directory.gated()) {
                hostStops.continueBeforeExit(directory);
            }
            return !supervised;
        }
        return !isBelowOldShell(directory) || !hostStops.continueAfterExit(directory);
    }

    /** Whether 0.10.0 has started it as a host program, in this boot. */
    private boolean isBelowOldShell(AttemptDirectory directory) throws IOException {
        return !directory.gated() && directory.mode().isPlainProcess()
                && directory.claim().filter(claim -> claim.boot().equals(machine.boot())).isPresent();
    }

    /** Sends the stop signal to a container's main process only, as other runtimes do. */
    void terminate(AttemptDirectory directory, Duration grace) throws IOException {
        if (directory.gated()) {
            new GateControl(directory).stop(grace);
        } else if (isBelowOldShell(directory)) {
            hostStops.terminate(directory);
        } else if (Files.isDirectory(directory.path()) && supervised(directory)) {
            directory.markStopping(List.of());
            HostSignal signal = directory.stopSignal();
            directory.mainProcess().ifPresent(main -> Signals.send(main.pid(), main.start(), signal));
        }
    }

    /** Sends SIGKILL to all processes and finalizes the attempt. */
    void kill(AttemptDirectory directory, OutputCollector output) throws IOException, InterruptedException {
        Optional<AttemptDirectory.Claim> claim = directory.claim();
        if (claim.isPresent() && claim.get().boot().equals(machine.boot()) && !isKilledByGate(directory)) {
            killAll(directory, claim.get());
        }
        settle(directory, output);
    }

    private boolean isKilledByGate(AttemptDirectory directory) throws IOException, InterruptedException {
        if (!directory.gated()) {
            return false;
        }
        new GateControl(directory).kill();
        Deadline deadline = new Deadline(GATE_TIMEOUT);
        while (supervised(directory) && directory.exitCode().isEmpty() && !deadline.passed()) {
            deadline.pause();
        }
        return directory.exitCode().isPresent();
    }

    /**
     * Finalizes an exited attempt. Idempotent and thread-safe.
     *
     * @throws IOException if a process cannot be killed; no result is written then
     */
    void settle(AttemptDirectory directory, OutputCollector output) throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            while (settling.contains(directory.attempt())) {
                turn.await();
            }
            settling.add(directory.attempt());
        } finally {
            lock.unlock();
        }
        try {
            // It may have been finalized, or even removed with its pod, while we waited.
            if (Files.isDirectory(directory.path()) && !directory.ended()) {
                finalizeAttempt(directory, output);
            } else {
                retrySave(directory, output);
            }
        } finally {
            lock.lock();
            try {
                settling.remove(directory.attempt());
                turn.signalAll();
            } finally {
                lock.unlock();
            }
        }
        output.announce();
        settled.accept(directory.attempt());
    }

    private void finalizeAttempt(AttemptDirectory directory, OutputCollector output)
            throws IOException, InterruptedException {
        Attempt attempt = directory.attempt();
        Optional<AttemptDirectory.Claim> claim = directory.claim();
        boolean sameBoot = claim.isPresent() && claim.get().boot().equals(machine.boot());
        boolean wentToBackground = sameBoot && wentToBackground(directory);
        if (sameBoot) {
            endProcesses(directory, claim.get());
        }
        Cgroups cgroups = machine.cgroupsOf(directory);
        long memoryKills = sameBoot ? cgroups.memoryKills(attempt) : 0;
        cgroups.remove(attempt);
        AttemptDirectory.Ending ending = ending(directory, sameBoot, memoryKills, wentToBackground);
        try {
            save(directory, output, ending);
        } catch (IOException e) {
            // The exit is reported all the same, or this server would hold up the program's next start elsewhere.
            directory.unsaved().put(attempt, ending);
            log.warn("cannot save the exit of container {} yet: {}", attempt, e.toString());
        }
        log.info("container {} ended: exitCode={} reason={}", attempt, ending.exitCode(), ending.reason());
    }

    /** Whether a host process has exited with 0 at its start and left others behind, as a daemon does. */
    private boolean wentToBackground(AttemptDirectory directory) throws IOException, InterruptedException {
        Instant now = clock.instant();
        if (directory.mode() != HostProgram.Mode.PROCESS || directory.unconfined() || directory.stopping()
                || directory.interrupted() || directory.exitCode().orElse(-1) != 0
                || !directory.timeOf("exit", now).isBefore(startOf(directory, now).plus(HostProgram.STARTED_AFTER))) {
            return false;
        }
        if (directory.gated()) {
            return directory.exit().orElseThrow().has(GateExit.Flag.LEFTOVERS);
        }
        // A logger at the end of a pipe needs a moment to exit.
        Deadline deadline = new Deadline(Duration.ofMillis(200));
        while (hasLeftovers(directory)) {
            if (deadline.passed()) {
                return true;
            }
            deadline.pause();
        }
        return false;
    }

    /** A probe or hook in progress is none. It has the session of a child of this process, unless that is PID 1 and inherits daemons. */
    private boolean hasLeftovers(AttemptDirectory directory) throws IOException {
        List<ProcStat> processes = ProcessTree.ofProgram(directory, machine.cgroups());
        long self = ProcessHandle.current().pid();
        Set<Long> ownSessions = new HashSet<>();
        for (ProcStat process : processes) {
            if (process.parent() == self && self != 1) {
                ownSessions.add(process.session());
            }
        }
        return processes.stream().anyMatch(process -> !ownSessions.contains(process.session()));
    }

    /** What is left of a run whose command has exited stays. A run that has lost its supervisor is stopped. */
    private void endProcesses(AttemptDirectory directory, AttemptDirectory.Claim claim)
            throws IOException, InterruptedException {
        if (directory.gated()) {
            // The gate spares a run's daemons, and does not know a user's terminal.
            boolean mayHaveLeftSome = !directory.unconfined()
                    && (directory.mode().isRun() || !machine.cgroups().processes(directory.attempt()).isEmpty());
            if (mayHaveLeftSome || directory.exitCode().isEmpty()) {
                killAll(directory, claim);
            }
            return;
        }
        // The supervisor of a confined plain process stays until the last holder of its output has been killed.
        if (directory.unconfined() || !directory.mode().isPlainProcess()) {
            awaitSupervisor(directory, claim);
        }
        if (!directory.unconfined() || directory.exitCode().isEmpty()) {
            killAll(directory, claim);
        }
    }

    private void retrySave(AttemptDirectory directory, OutputCollector output) throws IOException {
        AttemptDirectory.Ending ending = directory.unsaved().get(directory.attempt());
        if (ending != null) {
            save(directory, output, ending);
        }
    }

    private void save(AttemptDirectory directory, OutputCollector output, AttemptDirectory.Ending ending)
            throws IOException {
        directory.deleteSecrets();
        output.finish();
        if (directory.unconfined() && isBelowOldShell(directory)) {
            AttemptDirectory.Claim claim = directory.claim().orElseThrow();
            if (directory.exitCode().isEmpty() || ProcStat.alive(claim.pid(), claim.start())) {
                HostStops.discardFurtherOutput(claim);
            }
        }
        directory.end(ending);
    }

    /** After writing the exit code the supervisor needs a moment to exit, and the kernel to tear down the namespace. */
    private static void awaitSupervisor(AttemptDirectory directory, AttemptDirectory.Claim claim)
            throws IOException, InterruptedException {
        Deadline deadline = new Deadline(Duration.ofSeconds(2));
        while (ProcStat.alive(claim.pid(), claim.start()) && !deadline.passed()
                && directory.unwrittenExit().isEmpty()) {
            deadline.pause();
        }
    }

    /** The supervisor and the relay get a moment to exit by themselves, after recording the exit code and the last output. */
    private void killAll(AttemptDirectory directory, AttemptDirectory.Claim claim)
            throws IOException, InterruptedException {
        Attempt attempt = directory.attempt();
        Deadline deadline = new Deadline(KILL_TIMEOUT);
        Deadline spared = new Deadline(Duration.ofSeconds(2));
        Predicate<ProcStat> supervising = directory.supervising(claim);
        while (true) {
            Collection<ProcStat> found = directory.unconfined() && !directory.gated()
                    ? HostStops.processesToStop(directory)
                    : ProcessTree.find(directory, claim, machine.cgroups().processes(attempt));
            if (directory.unwrittenExit().isPresent()) {
                // Only the supervisor knows the exit code, and would tell it to a restarted node.
                found = found.stream().filter(supervising.negate()).toList();
            }
            if (found.isEmpty()) {
                return;
            }
            boolean spare = !spared.passed() && found.stream().anyMatch(process -> process.pid() == claim.session());
            found.stream().filter(process -> !spare || !supervising.test(process)).forEach(ProcessTree::kill);
            if (deadline.passed()) {
                throw new IOException(
                        "processes " + found.stream().map(ProcStat::pid).sorted().toList() + " of container " + attempt
                                + " are still running after SIGKILL; they may hang in the kernel");
            }
            deadline.pause();
        }
    }

    private AttemptDirectory.Ending ending(AttemptDirectory directory, boolean sameBoot, long memoryKills,
            boolean wentToBackground)
            throws IOException {
        Instant now = clock.instant();
        Instant started = startOf(directory, now);
        boolean outlastedCommand = hostStops.forget(directory.attempt()) || Files.exists(directory.file("signalled"));
        Instant finished = outlastedCommand || directory.writtenExit().isEmpty()
                ? now
                : directory.timeOf("exit", now);
        GateExit exit = directory.exit().orElse(new GateExit(137, 0));
        int code = exit.code();
        String problem = directory.problem();
        String reason = "Error";
        String message = describeStop(exit);
        if (directory.exitCode().isEmpty()) {
            reason = sameBoot ? "Error" : "ContainerStatusUnknown";
            message = sameBoot ? SUPERVISOR_KILLED : "the machine was restarted while it ran";
        } else if (code == 0) {
            reason = "Completed";
            message = wentToBackground ? HostProgram.WENT_TO_BACKGROUND : message;
        } else if (code == 128 && !problem.isEmpty()) {
            reason = "StartError";
            message = problem;
        } else if (memoryKills > 0) {
            reason = "OOMKilled";
        }
        return new AttemptDirectory.Ending(directory.id(), started.toEpochMilli(), finished.toEpochMilli(), code,
                reason, message);
    }

    private static String describeStop(GateExit exit) {
        if (exit.has(GateExit.Flag.LEASE_LOST)) {
            return "the program was stopped because its lease was lost";
        }
        if (exit.has(GateExit.Flag.GATE_DIED)) {
            return SUPERVISOR_KILLED;
        }
        return exit.has(GateExit.Flag.KILLED) ? HostProgram.KILLED : "";
    }

    private static Instant startOf(AttemptDirectory directory, Instant now) throws IOException {
        return directory.timeOf("pid", directory.timeOf("claim", now));
    }

    /** A deadline for polling; processes that are not our children cannot be waited for. */
    private static final class Deadline {
        private final long end;

        Deadline(Duration bound) {
            end = System.nanoTime() + bound.toNanos();
        }

        boolean passed() {
            return System.nanoTime() - end >= 0;
        }

        void pause() throws InterruptedException {
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }
}
