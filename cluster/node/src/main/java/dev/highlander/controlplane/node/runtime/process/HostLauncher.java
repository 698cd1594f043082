package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.GateOptions;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.host.HostProgram;
import dev.highlander.host.StartFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the file from which the gate starts a host program, and builds the commands that call the gate. The gate keeps the
 * node's user, and gets nothing of the program's variables or directory: its child applies those after the change of user.
 *
 * @param gate the program {@code highlander-gate}
 */
record HostLauncher(Machine machine, LaunchResolver resolver, Path gate) {
    private static final Logger log = LoggerFactory.getLogger(HostLauncher.class);

    /** A command beside the program. */
    enum Handler {
        /** A hook or a user's command. What it starts lives as long as the program. */
        HOOK,
        /** What it leaves behind is killed. */
        PROBE,
        /** A user's command with a terminal, which runs outside the gate. */
        TERMINAL
    }

    /** Writes an attempt's files into {@code draft}, which the caller then renames. */
    void prepare(Launch asked, AttemptDirectory draft) throws StartRefused, IOException, InterruptedException {
        String problem = problem();
        if (!problem.isEmpty()) {
            throw new IOException(problem);
        }
        Files.setPosixFilePermissions(draft.path(), PosixFilePermissions.fromString("rwx------"));
        draft.create("host", asked.host().orElseThrow().mode().name());
        draft.create("gated", "");
        try {
            prepareResolved(resolver.resolve(asked), draft);
        } catch (LaunchFailure e) {
            draft.create("problem", String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            log.error("cannot start container {}", asked.attempt(), e);
            draft.create("problem", StartFailure.describe(e));
        }
    }

    /** Why the gate cannot run; empty if it can. Whoever installs it leaves the cause of a failure beside it. */
    String problem() {
        if (Files.isExecutable(gate)) {
            return "";
        }
        try {
            return Files.readString(gate.resolveSibling(ProcessRuntime.GATE_PROBLEM)).strip();
        } catch (IOException _) {
            return gate + " is missing or cannot be executed; restart the server, which installs it";
        }
    }

    List<String> supervisorCommand(AttemptDirectory directory, Launch launch) {
        HostProgram host = launch.host().orElseThrow();
        GateOptions options = launch.gate();
        List<String> words = new ArrayList<>(List.of(gate.toString(), "host", directory.path().toString(),
                host.mode().name(), Long.toString(GateControl.centis(options.grace())), host.stopSignal().name()));
        if (options.stopAsGroup()) {
            words.add("--stop-as-group");
        }
        if (options.openInput()) {
            words.add("--stdin");
        }
        options.epoch().ifPresent(epoch -> words.addAll(List.of("--lease", epoch.directory().toString(),
                Long.toString(epoch.number()), Long.toString(GateControl.centis(epoch.leaseDuration())))));
        return words;
    }

    /** The command line that runs a probe, a hook or a user's command as the program's user. */
    List<String> execCommand(AttemptDirectory directory, List<String> command, Handler handler) {
        List<String> words = new ArrayList<>(directory.gated()
                ? List.of(gate.toString(), "host-exec", directory.path().toString(),
                        handler.name().toLowerCase(Locale.ROOT))
                : HostStops.execPrefix(directory));
        words.addAll(command);
        // In a session of its own, so that Ctrl-C at the node's terminal does not reach it.
        List<String> detached = new ArrayList<>(List.of("setsid", "-w"));
        detached.addAll(handler == Handler.TERMINAL ? TerminalDevice.around(words) : words);
        return detached;
    }

    /** {@code host_start.c} has the format of the file. */
    private void prepareResolved(Launch launch, AttemptDirectory draft)
            throws StartRefused, LaunchFailure, IOException {
        StringBuilder file = new StringBuilder();
        HostProgram.Mode mode = launch.host().orElseThrow().mode();
        if (mode.isRun() && launch.limits().memoryBytes() == 0 && launch.limits().cpuMillis() == 0) {
            draft.create("unconfined", "");
        } else {
            for (Path cgroup : machine.cgroups().create(launch.attempt(), launch.limits())) {
                append(file, 'g', cgroup.toString(), "its cgroup");
            }
        }
        for (String word : Privileges.drop(launch, Isolation.NONE, machine)) {
            append(file, 'u', word, "`securityContext`");
        }
        append(file, 'd', launch.program().workingDirectory().orElseThrow(), "`workingDir`");
        Map<String, String> variables = new LinkedHashMap<>(launch.program().environment());
        variables.put(LaunchScript.MARK, launch.attempt().toString());
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            append(file, 'e', variable.getKey() + "=" + variable.getValue(), "the variable " + variable.getKey());
        }
        for (String word : launch.program().words()) {
            append(file, 'c', word, "the command");
        }
        draft.create("launch", file.toString());
    }

    private static void append(StringBuilder file, char kind, String word, String source) throws LaunchFailure {
        if (word.indexOf('\0') >= 0) {
            throw new LaunchFailure(source + " has a NUL character, which no program can be given; remove it");
        }
        file.append(kind).append(word).append('\0');
    }
}
