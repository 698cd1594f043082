package dev.highlander.bench.failover;

import dev.highlander.bench.election.AtExit;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.server.JvmFlags;
import dev.highlander.guard.agent.PodAgent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the processes of pods in {@code /proc}, by their pods' uids, and signals them. */
final class Processes {
    private static final Logger LOG = LoggerFactory.getLogger(Processes.class);
    private static final String MAIN = "dev.highlander.app.Main";

    private Processes() {}

    /** The command line of {@code highlander} with this JVM's flags. */
    static List<String> highlander(List<String> arguments) {
        return Stream.of(Child.bareJvm(JvmFlags.inherited(true), System.getProperty("java.class.path"), Processes.class,
                List.of()).stream()
                .map(word -> word.equals(Processes.class.getName()) ? MAIN : word).toList(),
                arguments).flatMap(List::stream).toList();
    }

    /** The JVMs that renew the leases. */
    static List<ProcessHandle> agentsOf(Collection<String> pods) {
        return withVariable("POD_UID", pods).filter(process -> !isGate(process)
                && read(process, "cmdline").contains(PodAgent.class.getName())).toList();
    }

    /** The JVM in a pod of the Helm chart, if it runs. */
    static List<ProcessHandle> controllersOf(String podName) {
        return withVariable("HIGHLANDER_ID", List.of(podName))
                .filter(process -> read(process, "cmdline").contains(MAIN)).toList();
    }

    /** The parents of the agents. */
    static List<ProcessHandle> watchdogsOf(Collection<String> pods) {
        return withVariable("POD_UID", pods).filter(Processes::isGate).toList();
    }

    static Optional<ProcessHandle> gateOf(String pod) {
        return withVariable("WITNESS_POD", List.of(pod)).filter(Processes::isGate).findFirst();
    }

    /** The pods' gate and program processes. */
    static List<ProcessHandle> programsOf(Collection<String> pods) {
        return withVariable("WITNESS_POD", pods).toList();
    }

    /** Empty if the process has ended. */
    static Optional<Double> residentMebibytes(long pid) {
        return ProcessHandle.of(pid).stream().flatMap(process -> read(process, "status").lines())
                .filter(line -> line.startsWith("VmRSS:")).findFirst()
                .map(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0);
    }

    /** The number of open file descriptors; empty if the process has exited. */
    static Optional<Integer> descriptors(ProcessHandle process) {
        return Optional.ofNullable(Path.of("/proc", Long.toString(process.pid()), "fd").toFile().list())
                .map(names -> names.length);
    }

    /** Pauses processes with SIGSTOP until the returned action runs or this process exits. */
    static Undo freeze(List<ProcessHandle> processes) throws IOException, InterruptedException {
        Undo thaw = undoAtExit(() -> signal("CONT", processes));
        signal("STOP", processes);
        return thaw;
    }

    /** Makes sure that a fault does not outlast an interrupted run. */
    static Undo undoAtExit(Undo undo) {
        AtExit.Pending pending = AtExit.add(() -> {
            try {
                undo.run();
            } catch (IOException | InterruptedException e) {
                LOG.warn("event=fault-not-undone", e);
            }
        });
        return () -> {
            if (pending.cancel()) {
                undo.run();
            }
        };
    }

    /** Runs a command to its end, and returns its standard output. */
    static String run(List<String> line, String input) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(line.getFirst() + " failed with exit code " + process.exitValue());
        }
        return output;
    }

    /**
     * Reads a process's {@code /proc} file, replacing NULs with line breaks; empty if the process has exited or belongs
     * to another user.
     */
    static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1)
                    .replace('\0', '\n');
        } catch (IOException _) {
            return "";
        }
    }

    private static void signal(String name, List<ProcessHandle> processes) throws IOException, InterruptedException {
        run(Stream
                .concat(Stream.of("bash", "-c", "for pid; do kill -$0 $pid || [ ! -e /proc/$pid ] || exit; done", name),
                        processes.stream().filter(ProcessHandle::isAlive).map(process -> Long.toString(process.pid())))
                .toList(),
                "");
    }

    /** The gate and the watchdog are the same executable, which sets its own process name. */
    private static boolean isGate(ProcessHandle process) {
        return read(process, "comm").strip().equals("highlander-gate");
    }

    private static Stream<ProcessHandle> withVariable(String name, Collection<String> values) {
        List<String> entries = values.stream().map(value -> name + "=" + value).toList();
        return ProcessHandle.allProcesses()
                .filter(process -> read(process, "environ").lines().anyMatch(entries::contains));
    }
}
