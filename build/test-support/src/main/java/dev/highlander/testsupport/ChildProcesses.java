package dev.highlander.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Starts the child processes of tests. Use it instead of {@link ProcessBuilder#start}.
 *
 * <ul>
 * <li>Where {@code setsid} is installed, each child gets its own session. Otherwise all tests share one process group,
 *     and the kernel sends SIGHUP to that group if it becomes orphaned while some test has stopped a process.
 * <li>The child prints system errors in English, whatever the desktop's language.
 * <li>Ctrl-C does not reach another session, so a child that still runs when the JVM exits gets SIGTERM, as do its
 *     descendants.
 * </ul>
 */
public final class ChildProcesses {
    private static final Optional<Path> SETSID = Tools.find("setsid");
    private static final Set<Process> STARTED = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(ChildProcesses::terminateAll, "child-processes-shutdown"));
    }

    private ChildProcesses() {}

    /**
     * Starts a program. The returned process is the program itself, not a wrapper, so a test can signal it.
     *
     * @throws IOException if the program does not exist
     */
    public static Process start(ProcessBuilder builder) throws IOException {
        List<String> command = builder.command();
        builder.environment().put("LANGUAGE", "C");
        try {
            Process process = builder.command(inOwnSession(builder)).start();
            STARTED.removeIf(earlier -> !earlier.isAlive());
            STARTED.add(process);
            return process;
        } finally {
            builder.command(command);
        }
    }

    private static List<String> inOwnSession(ProcessBuilder builder) throws IOException {
        List<String> command = new ArrayList<>(builder.command());
        if (SETSID.isPresent()) {
            command.set(0, executable(builder).toString());
            command.addFirst(SETSID.get().toString());
        }
        return command;
    }

    /** Finds the program first: {@code setsid} would search the child's PATH, and only exit with 127 on failure. */
    private static Path executable(ProcessBuilder builder) throws IOException {
        String program = builder.command().getFirst();
        if (!program.contains("/")) {
            return Tools.find(program).orElseThrow(() -> new IOException(program + " is not on the PATH"));
        }
        Path directory = builder.directory() == null ? Path.of("") : builder.directory().toPath();
        if (!Files.isExecutable(directory.resolve(program))) {
            throw new IOException(program + " is not an executable file");
        }
        return Path.of(program);
    }

    private static void terminateAll() {
        for (Process process : STARTED) {
            if (process.isAlive()) {
                List<ProcessHandle> descendants = process.descendants().toList();
                process.destroy();
                descendants.forEach(ProcessHandle::destroy);
            }
        }
    }
}
