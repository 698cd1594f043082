package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.HostProgram;
import dev.highlander.host.HostSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stops the host programs that 0.10.0 has started below a shell, and that have run on through the upgrade. It applies the
 * rules that {@code host_stop.c} has for all others. Only that upgrade needs this class, {@link DescendingStop} and
 * {@link Sessions}.
 */
final class HostStops {
    private final Machine machine;
    private final PodRecords records;
    private final InstantSource clock;
    private final Consumer<PodUid> changed;
    /** For each run whose command has exited, the topmost processes that it still waits for. */
    private final Map<Attempt, List<ProcStat>> remaining = new ConcurrentHashMap<>();
    private final Map<Attempt, DescendingStop> stops = new ConcurrentHashMap<>();

    HostStops(Machine machine, PodRecords records, InstantSource clock, Consumer<PodUid> changed) {
        this.machine = machine;
        this.records = records;
        this.clock = clock;
        this.changed = changed;
    }

    static boolean hasShellSupervisor(AttemptDirectory attempt) {
        return Files.exists(attempt.file("cgroups"));
    }

    /** What runs a command as the user of such a program. Its directory has the script. */
    static List<String> execPrefix(AttemptDirectory attempt) {
        return List.of("sh", attempt.file("relay").toString(), "exec", attempt.path().toString());
    }

    /** Begins the orderly stop of an attempt of this boot. */
    void terminate(AttemptDirectory attempt) throws IOException {
        if (descendsAtOnce(attempt)) {
            attempt.markStopping(List.of());
            continueDescent(attempt);
        } else if (attempt.mode().isRun()) {
            terminateAll(processesToStop(attempt));
        } else {
            attempt.markStopping(List.of());
            attempt.mainProcess().ifPresent(main -> Signals.send(main.pid(), main.start(), HostSignal.TERM));
        }
    }

    /** Takes the next step for an attempt whose command has exited, and returns whether the attempt goes on. */
    boolean continueAfterExit(AttemptDirectory attempt) throws IOException {
        if (attempt.mode().isRun()) {
            continueDescent(attempt);
            return !hasReleasedProcesses(attempt) && trackRemaining(attempt, attempt.sessions());
        }
        return (attempt.stopping() || attempt.interrupted()) && stopRestOfProcess(attempt);
    }

    /** Takes the next step for an attempt whose command still runs. */
    void continueBeforeExit(AttemptDirectory attempt) throws IOException {
        continueDescent(attempt);
    }

    List<Long> remaining(PodUid pod) {
        return remaining.entrySet().stream().filter(run -> run.getKey().pod().equals(pod))
                .flatMap(run -> run.getValue().stream()).map(ProcStat::pid).sorted().toList();
    }

    /** Forgets an attempt that has ended, and returns whether it is a run that has outlasted its command. */
    boolean forget(Attempt attempt) {
        stops.remove(attempt);
        return remaining.remove(attempt) != null;
    }

    /**
     * Marks a run as stopping, and returns the processes to signal. A descendant with its own session, such as the
     * command of {@code su}, looks like a daemon once its parent has ended, so its session is noted first.
     */
    static Set<ProcStat> processesToStop(AttemptDirectory run) throws IOException {
        if (hasReleasedProcesses(run)) {
            return Set.of();
        }
        // Before the PID is read: a command that has not recorded its PID yet finds the mark, and does not start.
        run.markStopping(List.of());
        Set<AttemptDirectory.Session> known = run.sessions();
        Set<ProcStat> processes = ProcessTree.inSessions(known);
        run.markStopping(processes.stream().filter(process -> process.pid() == process.session())
                .map(leader -> new AttemptDirectory.Session(leader.pid(), leader.start()))
                .filter(session -> !known.contains(session)).toList());
        return processes;
    }

    /**
     * Makes the shell discard what the processes that outlive a run still write, by killing the {@code cat} below
     * its subshell. The file of the output must have been deleted.
     */
    static void discardFurtherOutput(AttemptDirectory.Claim claim) throws IOException {
        Set<ProcStat> relay = ProcessTree.inSessions(List.of(new AttemptDirectory.Session(claim.pid(), claim.start())));
        for (ProcStat process : relay) {
            if (process.parent() != claim.pid() && relay.stream().anyMatch(other -> other.pid() == process.parent())) {
                ProcessTree.kill(process);
            }
        }
    }

    /** Returns whether any process of these sessions is left. */
    private boolean trackRemaining(AttemptDirectory run, Set<AttemptDirectory.Session> sessions) throws IOException {
        List<ProcStat> known = remaining.get(run.attempt());
        if (known != null && known.stream().allMatch(HostStops::isStillInSession)) {
            return true;
        }
        Set<ProcStat> processes = ProcessTree.inSessions(sessions);
        if (processes.isEmpty()) {
            return false;
        }
        Set<Long> pids = processes.stream().map(ProcStat::pid).collect(Collectors.toSet());
        remaining.put(run.attempt(), processes.stream().filter(process -> !pids.contains(process.parent())).toList());
        changed.accept(run.attempt().pod());
        return true;
    }

    /**
     * Signals what is left of a stopped process, and returns whether to wait for it. Whoever has begun the stop kills
     * at the end of the grace period. The limit here is for a stop that a restart of the node has abandoned.
     */
    private boolean stopRestOfProcess(AttemptDirectory process) throws IOException {
        Instant now = clock.instant();
        Instant limit = process.timeOf("exit", now).plus(records.grace(process.attempt().pod()));
        List<ProcStat> rest = ProcessTree.ofProgram(process, machine.cgroups());
        if (rest.isEmpty() || now.isAfter(limit)) {
            return false;
        }
        // A shutdown of the machine signals every process itself, but a stop of the node's unit reaches only the supervisor.
        if (process.stopping()) {
            descend(process, rest);
        }
        return true;
    }

    private static boolean descendsAtOnce(AttemptDirectory attempt) throws IOException {
        return attempt.mode().isPlainProcess() && attempt.stopSignal() != HostSignal.TERM;
    }

    private void continueDescent(AttemptDirectory attempt) throws IOException {
        // A command that has not recorded its PID yet finds the mark of the stop, and does not start.
        if (attempt.stopping() && descendsAtOnce(attempt) && attempt.mainProcess().isPresent()) {
            descend(attempt, attempt.mode().isRun()
                    ? processesToStop(attempt)
                    : ProcessTree.ofProgram(attempt, machine.cgroups()));
        }
    }

    private void descend(AttemptDirectory attempt, Collection<ProcStat> processes) throws IOException {
        if (!processes.isEmpty()) {
            stops.computeIfAbsent(attempt.attempt(), _ -> new DescendingStop(attempt)).advance(processes);
        }
    }

    /** Parents first, or a shell would go on with its next command. */
    private static void terminateAll(Collection<ProcStat> processes) {
        processes.stream().sorted(Comparator.comparingLong(ProcStat::start).thenComparingLong(ProcStat::pid))
                .forEach(process -> Signals.send(process.pid(), process.start(), HostSignal.TERM));
    }

    private static boolean hasReleasedProcesses(AttemptDirectory run) throws IOException {
        return run.ended()
                || (run.mode() == HostProgram.Mode.CONCURRENT_RUN && run.exitCode().isPresent() && !run.stopping());
    }

    private static boolean isStillInSession(ProcStat before) {
        ProcStat now = ProcStat.of(before.pid()).orElse(null);
        return now != null && now.alive() && now.start() == before.start() && now.session() == before.session();
    }
}
