package dev.highlander.controlplane.node.runtime.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds all processes of an attempt: by the supervisor's or command's session, the cgroup, a marker in the environment,
 * or descent from such a process. A process must evade all four to be missed; in a PID namespace the kernel kills even
 * that one with the supervisor.
 */
final class ProcessTree {
    private ProcessTree() {}

    /** The live processes of an attempt, including the supervisor. */
    static Collection<ProcStat> find(AttemptDirectory directory, AttemptDirectory.Claim claim, Collection<Long> grouped)
            throws IOException {
        List<ProcStat> all = ProcStat.all().stream().filter(ProcStat::alive).toList();
        Map<Long, List<ProcStat>> children = all.stream().collect(Collectors.groupingBy(ProcStat::parent));
        byte[] mark = (LaunchScript.MARK + "=" + directory.attempt()).getBytes(StandardCharsets.UTF_8);
        // If the command's PID has been reused, the session with that ID is not ours.
        long commandSession = directory.mainProcess()
                .filter(main -> all.stream()
                        .noneMatch(process -> process.pid() == main.pid() && process.start() != main.start()))
                .map(AttemptDirectory.ProcessId::pid).orElse(claim.session());
        Set<ProcStat> found = new HashSet<>();
        for (ProcStat process : all) {
            // Of the processes that began before the supervisor, only the relay belongs to the attempt.
            boolean ours = process.session() == claim.session()
                    || (process.start() >= claim.start() - 1 && (process.session() == commandSession
                            || grouped.contains(process.pid()) || marked(process.pid(), mark)));
            if (ours) {
                addWithChildren(process, children, found);
            }
        }
        found.removeIf(process -> process.pid() == ProcessHandle.current().pid());
        return found;
    }

    /** The live processes of an attempt, without the supervisor and its relay. */
    static List<ProcStat> ofProgram(AttemptDirectory directory, Cgroups cgroups) throws IOException {
        AttemptDirectory.Claim claim = directory.claim().orElse(null);
        if (claim == null) {
            return List.of();
        }
        return find(directory, claim, cgroups.processes(directory.attempt())).stream()
                .filter(directory.supervising(claim).negate()).toList();
    }

    /** The live processes of sessions, with their live descendants. */
    static Set<ProcStat> inSessions(Collection<AttemptDirectory.Session> sessions) throws IOException {
        if (Sessions.areEmpty(sessions.stream().map(AttemptDirectory.Session::id).collect(Collectors.toSet()))) {
            return new HashSet<>();
        }
        List<ProcStat> all = ProcStat.all();
        Map<Long, List<ProcStat>> children = all.stream().collect(Collectors.groupingBy(ProcStat::parent));
        Set<ProcStat> found = new HashSet<>();
        for (AttemptDirectory.Session session : sessions) {
            boolean reused = all.stream()
                    .anyMatch(process -> process.pid() == session.id() && process.start() != session.start());
            for (ProcStat process : all) {
                if (!reused && process.session() == session.id()) {
                    addWithChildren(process, children, found);
                }
            }
        }
        found.removeIf(process -> !process.alive());
        return found;
    }

    /** Sends SIGKILL, unless the PID has been reused. */
    static void kill(ProcStat process) {
        ProcessHandle.of(process.pid()).filter(_ -> ProcStat.alive(process.pid(), process.start()))
                .ifPresent(ProcessHandle::destroyForcibly);
    }

    private static void addWithChildren(ProcStat process, Map<Long, List<ProcStat>> children, Set<ProcStat> found) {
        if (found.add(process)) {
            children.getOrDefault(process.pid(), List.of()).forEach(child -> addWithChildren(child, children, found));
        }
    }

    private static boolean marked(long pid, byte[] mark) {
        byte[] environment;
        try {
            environment = Files.readAllBytes(Path.of("/proc", Long.toString(pid), "environ"));
        } catch (IOException _) {
            return false; // gone, or another user's: not one of ours
        }
        for (int from = 0; from < environment.length;) {
            int to = from;
            while (to < environment.length && environment[to] != 0) {
                to++;
            }
            if (java.util.Arrays.equals(environment, from, to, mark, 0, mark.length)) {
                return true;
            }
            from = to + 1;
        }
        return false;
    }
}
