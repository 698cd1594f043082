package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.reconcile.internal.HostProgram;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tracks the processes of host programs' runs.
 *
 * <p>A run's processes are its command's session and their live descendants. A daemon, which is an orphan with a
 * session of its own, is none of them: a job may restart a server, and the server stays.
 */
final class HostRuns {
    private final Consumer<PodUid> changed;
    /** For each run whose command has exited, the topmost processes that it still waits for. */
    private final Map<Attempt, List<ProcStat>> remaining = new ConcurrentHashMap<>();

    HostRuns(Consumer<PodUid> changed) {
        this.changed = changed;
    }

    /** Whether a run goes on although its command has exited: it excludes other runs, or is within its grace period. */
    boolean waitsForProcesses(AttemptDirectory run) throws IOException {
        if (hasReleasedProcesses(run)) {
            return false;
        }
        List<ProcStat> known = remaining.get(run.attempt());
        if (known != null && known.stream().allMatch(HostRuns::isStillInSession)) {
            return true;
        }
        Set<ProcStat> processes = ProcessTree.inSessions(run.sessions());
        if (processes.isEmpty()) {
            return false;
        }
        Set<Long> pids = processes.stream().map(ProcStat::pid).collect(Collectors.toSet());
        remaining.put(run.attempt(), processes.stream().filter(process -> !pids.contains(process.parent())).toList());
        changed.accept(run.attempt().pod());
        return true;
    }

    List<Long> remaining(PodUid pod) {
        return remaining.entrySet().stream().filter(run -> run.getKey().pod().equals(pod))
                .flatMap(run -> run.getValue().stream()).map(ProcStat::pid).sorted().toList();
    }

    /** Forgets a run that has ended, and returns whether it has outlasted its command. */
    boolean forget(Attempt run) {
        return remaining.remove(run) != null;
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
     * Makes host-relay.sh discard what the processes that outlive a run still write, by killing the {@code cat} below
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

    private static boolean hasReleasedProcesses(AttemptDirectory run) throws IOException {
        return run.ended()
                || (run.mode() == HostProgram.Mode.CONCURRENT_RUN && run.exitCode().isPresent() && !run.stopping());
    }

    private static boolean isStillInSession(ProcStat before) {
        ProcStat now = ProcStat.of(before.pid()).orElse(null);
        return now != null && now.alive() && now.start() == before.start() && now.session() == before.session();
    }
}
