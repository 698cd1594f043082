package dev.highlander.server.processes;

import dev.highlander.app.Main;
import dev.highlander.app.cli.Output;
import dev.highlander.app.cli.Supervised;
import dev.highlander.ownership.internal.ExponentialBackoff;
import dev.highlander.ownership.time.TimeSource;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Supervises Highlander commands as child processes, and restarts those that exit unexpectedly.
 *
 * <p>None outlives this process ({@link Supervised}). Their status lines are forwarded, and all their output goes to a
 * log file each.
 */
public final class ChildProcesses implements AutoCloseable {
    private static final String ERROR = "highlander: ";
    private static final int USAGE_ERROR = 2;
    /** A process that runs this long resets its backoff. */
    private static final Duration BACKOFF_RESET = Duration.ofSeconds(20);
    private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(30);

    private final TimeSource time;
    private final Output output;
    private final List<Member> members;
    private volatile boolean closing;

    private ChildProcesses(TimeSource time, Output output, List<Member> members) {
        this.time = time;
        this.output = output;
        this.members = members;
    }

    /**
     * A command to keep running.
     *
     * @param id its name, which also marks its status lines
     * @param place its URL or description, for the banner
     * @param arguments the command with its options
     * @param vital whether a usage error at its first start is {@link #startupError reported} instead of retried
     * @param pause the restart delay
     * @param stopTimeout the timeout for a graceful stop
     * @param environment additional environment variables
     */
    public record Part(String id, String place, List<String> arguments, boolean vital, Duration pause,
            Duration stopTimeout,
            Map<String, String> environment) {
        public Part(String id, String place, List<String> arguments, boolean vital, Duration pause,
                Duration stopTimeout) {
            this(id, place, arguments, vital, pause, stopTimeout, Map.of());
        }
    }

    /** A component and its process. */
    private static final class Member {
        final Part part;
        final PartLog log;
        // This and the following fields are guarded by this.
        private @Nullable Process process;
        private long startedAt;
        private int starts;
        private int failures;
        private String startupError = "";

        Member(Part part, PartLog log) {
            this.part = part;
            this.log = log;
        }
    }

    /**
     * Starts all processes without waiting for them.
     *
     * @param logs the directory for their logs
     * @throws IOException if a process cannot be started
     */
    public static ChildProcesses start(List<Part> parts, Path logs, TimeSource time, Output output) throws IOException {
        Files.createDirectories(logs);
        List<Member> members = new ArrayList<>();
        for (Part part : parts) {
            members.add(new Member(part, PartLog.open(logs.resolve(part.id() + ".log"))));
        }
        ChildProcesses processes = new ChildProcesses(time, output, members);
        try {
            for (Member member : members) {
                processes.start(member);
            }
        } catch (IOException e) {
            processes.close();
            throw e;
        }
        return processes;
    }

    /** One line per process: its name, PID and description. */
    public List<String> table() {
        return members.stream().map(member -> {
            synchronized (member) {
                return "%-22s process %-8s %s".formatted(member.part.id(),
                        member.process == null ? "-" : Long.toString(member.process.pid()), member.part.place());
            }
        }).toList();
    }

    /** Joins the lines of {@link #table}, indented for the banner. */
    public static String aligned(List<String> table) {
        return table.stream().collect(Collectors.joining("\n               "));
    }

    /** The usage error that kept a vital component from starting, if any. */
    public Optional<String> startupError() {
        return members.stream().map(member -> {
            synchronized (member) {
                return member.startupError;
            }
        }).filter(text -> !text.isEmpty()).findFirst();
    }

    private void start(Member member) throws IOException {
        synchronized (member) {
            if (closing) {
                return;
            }
            List<String> line = new ArrayList<>();
            line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            line.addAll(InheritedFlags.get());
            line.addAll(List.of(Supervised.OPTION, "-cp", System.getProperty("java.class.path"), Main.class.getName()));
            line.addAll(member.part.arguments());
            ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
            builder.environment().putAll(member.part.environment());
            Process process = builder.start();
            member.process = process;
            member.starts++;
            member.startedAt = time.nanos();
            // A read from a pipe would block one of the few carriers of virtual threads.
            Thread.ofPlatform().daemon().name("hear-" + member.part.id()).start(() -> forwardOutput(member, process));
        }
    }

    private void forwardOutput(Member member, Process process) {
        String id = member.part.id();
        String error = "";
        try (BufferedReader said = new BufferedReader(
                new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = said.readLine(); line != null; line = said.readLine()) {
                member.log.write(line);
                if (line.startsWith(ERROR)) {
                    error = line.substring(ERROR.length());
                } else if (line.contains("  " + id + " ")) {
                    output.line(line);
                }
            }
        } catch (IOException e) {
            member.log.write("cannot read its output: " + e);
        }
        if (!closing) {
            ended(member, process, error);
        }
    }

    private void ended(Member member, Process process, String error) {
        boolean mistaken = process.onExit().join().exitValue() == USAGE_ERROR;
        Duration pause;
        synchronized (member) {
            boolean lasted = time.since(member.startedAt).compareTo(BACKOFF_RESET) >= 0;
            member.failures = lasted ? 0 : member.failures + 1;
            if (mistaken && member.part.vital() && member.starts == 1) {
                member.startupError = error;
                return;
            }
            pause = pause(member.part.pause(), member.failures);
        }
        output.line(member.part.id() + " (process " + process.pid() + ") has ended"
                + (error.isEmpty() ? "" : ": " + error) + "; it is started again "
                + (pause.isZero() ? "at once" : "in " + pause.toSeconds() + " s"));
        time.after(pause, () -> Thread.ofVirtual().start(() -> restart(member)));
    }

    /** The restart delay: the component's own at first, then exponential backoff up to 30 seconds. */
    static Duration pause(Duration own, int failures) {
        if (failures <= 1) {
            return own;
        }
        Duration longer = ExponentialBackoff.doubling(Duration.ofSeconds(1), MAX_RESTART_DELAY).delay(failures - 1);
        Duration least = longer.compareTo(own) < 0 ? own : longer;
        return least.compareTo(MAX_RESTART_DELAY) < 0 ? least : MAX_RESTART_DELAY;
    }

    private void restart(Member member) {
        try {
            start(member);
            synchronized (member) {
                if (member.process != null && !closing) {
                    output.line(member.part.id() + " is process " + member.process.pid());
                }
            }
        } catch (IOException e) {
            output.line(member.part.id() + " can't be started again: " + e.getMessage());
        }
    }

    /** Makes the processes skip their grace periods; see {@link Supervised}. */
    public void forceStop() {
        for (Member member : members) {
            synchronized (member) {
                try {
                    if (member.process != null) {
                        member.process.getOutputStream().write('\n');
                        member.process.getOutputStream().flush();
                    }
                } catch (IOException e) {
                    member.log.write("cannot force it to stop: " + e);
                }
            }
        }
    }

    /** Stops all processes concurrently; leaders release their leases. Idempotent. */
    @Override
    public void close() {
        closing = true;
        List<Member> ending = new ArrayList<>();
        for (Member member : members) {
            synchronized (member) {
                if (member.process != null) {
                    // Process.destroy would also close its stdin, which signals that the parent has died.
                    member.process.toHandle().destroy();
                    ending.add(member);
                }
            }
        }
        for (Member member : ending) {
            end(member);
        }
    }

    private static void end(Member member) {
        Process process;
        synchronized (member) {
            process = member.process;
        }
        if (process == null) {
            return;
        }
        try {
            if (!process.waitFor(member.part.stopTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
