package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.controlplane.node.runtime.internal.GuardContainers;
import dev.highlander.host.HostProgram;
import dev.highlander.host.SharedAgent;
import dev.highlander.host.StartFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the files from which {@code host-program.sh} starts a host program, and builds the commands that call that script.
 *
 * <p>A program with a lease runs below the guard's gate. The gate stays root, and gets nothing of the program's
 * variables or directory: the script applies those after the gate has started it, and after the change of user.
 */
record HostLauncher(Machine machine, LaunchResolver resolver) {
    private static final Logger log = LoggerFactory.getLogger(HostLauncher.class);
    private static final String SCRIPT = ShellResource.read("host-program.sh");
    /** Tells the gate's wrapper where a network probe goes. */
    private static final String POD_IP = "HIGHLANDER_POD_IP";

    /** Writes an attempt's files into {@code draft}, which the caller then renames to {@code directory}. */
    void prepare(Launch asked, AttemptDirectory draft, AttemptDirectory directory)
            throws StartRefused, IOException, InterruptedException {
        Files.setPosixFilePermissions(draft.path(), PosixFilePermissions.fromString("rwx------"));
        // The program's user opens the script through a descriptor.
        Files.setPosixFilePermissions(Files.writeString(draft.file("relay"), SCRIPT),
                PosixFilePermissions.fromString("rw-r--r--"));
        draft.create("host", asked.host().orElseThrow().mode().name());
        try {
            prepareResolved(asked, resolver.resolve(asked), draft, directory);
        } catch (LaunchFailure e) {
            draft.create("problem", String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            log.error("cannot start container {}", asked.attempt(), e);
            draft.create("problem", StartFailure.describe(e));
        }
    }

    private void prepareResolved(Launch asked, Launch launch, AttemptDirectory draft, AttemptDirectory directory)
            throws StartRefused, LaunchFailure, IOException, InterruptedException {
        HostProgram.Mode mode = asked.host().orElseThrow().mode();
        boolean isAgent = GuardContainers.isOnHost(launch, SharedAgent.AGENT);
        List<Path> cgroups = List.of();
        if (isAgent || (mode.isRun() && launch.limits().memoryBytes() == 0 && launch.limits().cpuMillis() == 0)) {
            draft.create("unconfined", "");
        } else {
            cgroups = machine.cgroups().create(launch.attempt(), launch.limits());
        }
        writeWords(draft, "cgroups", cgroups.stream().map(Path::toString).toList());

        List<String> command = launch.program().words();
        // A host program has no mounts but the guard's.
        if (!launch.mounts().isEmpty()) {
            new GuardLinks(draft.path()).create(launch.mounts(), machine.isolation());
        }
        if (!launch.mounts().isEmpty() && !isAgent) {
            int separator = command.indexOf("--");
            List<String> gate = new GuardLinks(directory.path())
                    .hostGate(command.subList(0, Math.max(0, separator)), mode);
            writeWords(draft, "gate", concat(gate, step("granted", directory)));
            draft.create("pod-ip", asked.program().environment().getOrDefault(POD_IP, ""));
            command = command.subList(separator + 1, command.size());
        }
        writeWords(draft, "command", command);
        writeWords(draft, "environment", environment(launch));
        List<String> changeUser = Privileges.drop(launch, Isolation.NONE, machine);
        if (!changeUser.isEmpty()) {
            writeWords(draft, "user", changeUser);
        }
    }

    List<String> supervisorCommand(AttemptDirectory directory) {
        return concat(machine.tools().restoreSignals(), step("supervise", directory));
    }

    /** Whether this class has prepared an attempt. A host program that 0.7.0 started has the scripts of a container. */
    static boolean hasPrepared(AttemptDirectory directory) {
        return Files.exists(directory.file("cgroups"));
    }

    /** The command line that runs a probe, a hook or a user's command as the program's user. */
    static List<String> execCommand(AttemptDirectory directory, List<String> command, boolean terminal)
            throws IOException {
        List<String> asUser = step("exec", directory);
        List<String> words = concat(asUser, command);
        if (directory.gated() && GuardLinks.isProbe(command)) {
            words = concat(List.of("env", POD_IP + "=" + Files.readString(directory.file("pod-ip"))),
                    new GuardLinks(directory.path()).hostProbe(command, asUser));
        }
        return concat(List.of("setsid", "-w"), terminal ? TerminalDevice.around(words) : words);
    }

    private List<String> environment(Launch launch) {
        Map<String, String> variables = new LinkedHashMap<>(launch.program().environment());
        variables.put(LaunchScript.MARK, launch.attempt().toString());
        List<String> words = new ArrayList<>(List.of(launch.program().workingDirectory().orElseThrow()));
        List<String> throughEnv = new ArrayList<>();
        variables.forEach(
                (name, value) -> (ShellVariables.canExport(name) ? words : throughEnv).add(name + "=" + value));
        words.add("--");
        if (!throughEnv.isEmpty()) {
            words.addAll(List.of(machine.tools().env(), "--"));
            words.addAll(throughEnv);
        }
        return words;
    }

    private static List<String> step(String name, AttemptDirectory directory) {
        return List.of("sh", directory.file("relay").toString(), name, directory.path().toString());
    }

    private static void writeWords(AttemptDirectory draft, String name, List<String> words) throws IOException {
        draft.create(name,
                words.stream().map(LaunchScript::quote).collect(Collectors.joining(" ", "set -- ", " \"$@\"\n")));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
