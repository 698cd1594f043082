package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.host.HostSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Delivers the stop signal of one attempt. The signal descends through shells, and ends at each other program, whose children get it only
 * after its exit. So a pool behind a start script can finish its tasks. No process gets the signal twice, and what a shell starts
 * afterwards, as in a trap, is left alone while that shell lives. Thread-safe.
 *
 * <p>Only {@link HostStops} uses it.
 */
final class DescendingStop {
    private static final Set<String> SHELLS = Set.of("sh", "ash", "bash", "busybox", "dash", "ksh", "zsh");

    private final AttemptDirectory attempt;
    /** Guarded by this. The attempt's directory has a copy, for a node that restarts during the stop. */
    private final Set<AttemptDirectory.ProcessId> signalled = new HashSet<>();

    DescendingStop(AttemptDirectory attempt) {
        this.attempt = attempt;
    }

    /** Signals those of the attempt's live processes whose turn has come. Call it again as they exit. */
    synchronized void advance(Collection<ProcStat> processes) throws IOException {
        HostSignal signal = attempt.stopSignal();
        signalled.addAll(attempt.signalled());
        Set<Long> pids = processes.stream().map(ProcStat::pid).collect(Collectors.toSet());
        List<ProcStat> due = new ArrayList<>();
        for (ProcStat process : processes) {
            if (!pids.contains(process.parent())) {
                collect(process, processes, due);
            }
        }
        // Parents come first, or a shell would go on with its next command.
        due.forEach(process -> Signals.send(process.pid(), process.start(), signal));
        attempt.markSignalled(due);
    }

    private void collect(ProcStat process, Collection<ProcStat> all, List<ProcStat> due) {
        if (!signalled.add(new AttemptDirectory.ProcessId(process.pid(), process.start()))) {
            return;
        }
        String program = programOf(process);
        // tee ends with its input, and the writer still needs it.
        if (!program.equals("tee")) {
            due.add(process);
        }
        if (SHELLS.contains(program)) {
            all.stream().filter(child -> child.parent() == process.pid()).forEach(child -> collect(child, all, due));
        }
    }

    /** The executable's name, because a process that runs a script is named after the script. */
    private static String programOf(ProcStat process) {
        try {
            Path executable = Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/exe"));
            return String.valueOf(executable.getFileName()).replace(" (deleted)", "");
        } catch (IOException _) {
            return ProcStat.name(process.pid()).strip(); // gone, or another user's
        }
    }
}
