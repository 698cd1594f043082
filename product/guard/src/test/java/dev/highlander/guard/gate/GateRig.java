package dev.highlander.guard.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** The folders of a guarded pod, with a real gate in them. The test is the agent. */
final class GateRig implements AutoCloseable {
    static final long HOUR = 360_000;
    static final Duration LEASE = Duration.ofSeconds(3);

    final Path folder;
    final GateTools tools;
    final GateFiles files;
    private final List<ProcessHandle> started = new ArrayList<>();
    private final List<Runnable> closeActions = new ArrayList<>();

    GateRig(Path folder) throws IOException {
        this.folder = folder;
        this.tools = new GateTools(Files.createDirectory(folder.resolve("bin")));
        this.files = new GateFiles(Files.createDirectory(folder.resolve("agent")).resolve("grant"),
                Files.createDirectory(folder.resolve("gate")).resolve("status"));
        Files.createFile(folder.resolve("agent/started"));
        tools.install();
        tools.installSubreaper();
    }

    void use(Path otherBuild) throws IOException {
        Files.copy(otherBuild, tools.program(), StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES);
    }

    /** The command of a container whose program is a shell script. */
    List<String> container(String script) {
        return words(List.of(tools.program().toString(), "run", "--container"),
                files.options(LEASE, Duration.ofMinutes(1)), List.of("--", "sh", "-c", script));
    }

    /** Starts a container and grants it an hour. Returns when the script has created the file {@code started}. */
    Process running(String script) throws IOException {
        Process gate = start(container(script));
        grant(1, HOUR);
        awaitFile("started");
        return gate;
    }

    Process probe(String kind, String... action) throws IOException {
        return start(words(List.of(tools.program().toString(), "probe", files.statusFile().toString(), kind, "0", "30"),
                List.of(action)));
    }

    Process watchdog(String agent) throws IOException {
        return watchdog(Map.of(), agent);
    }

    Process watchdog(Map<String, String> environment, String agent) throws IOException {
        return start(environment,
                List.of(tools.program().toString(), "watchdog", "--grant", files.grantFile().toString(),
                        "--status", files.statusFile().toString(), "--", "sh", "-c", agent));
    }

    Process start(List<String> command) throws IOException {
        return start(Map.of(), command);
    }

    private Process start(Map<String, String> environment, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()));
        builder.environment().putAll(environment);
        // The gate keeps what it allocates until it exits.
        builder.environment().put("ASAN_OPTIONS", "detect_leaks=0:log_path=" + folder.resolve("sanitizer"));
        builder.environment().put("UBSAN_OPTIONS", "log_path=" + folder.resolve("sanitizer"));
        Process process = ChildProcesses.start(builder);
        started.add(process.toHandle());
        return process;
    }

    /** Grants the present gate so many hundredths of a second from its last report. Returns the deadline. */
    long grant(long epoch, long hundredths) throws IOException {
        GateStatus status = status(present -> present.liveness() == GateStatus.Liveness.ALIVE);
        files.grant(new Grant(status.id(), epoch, status.clock() + hundredths, false));
        return status.clock() + hundredths;
    }

    /** Renews for three seconds at a time until a file exists. Returns the last deadline. */
    long holdUntil(String file) {
        long[] deadline = {0};
        eventually().until(() -> {
            deadline[0] = grant(1, 300);
            return Files.exists(folder.resolve(file));
        });
        return deadline[0];
    }

    GateStatus status(State state) {
        return status(status -> status.state() == state);
    }

    GateStatus status(Predicate<GateStatus> condition) {
        return eventually().until(files::status, status -> status.filter(condition).isPresent()).orElseThrow();
    }

    /** Waits until the gate has gone through its loop for this many hundredths of a second, and returns its report. */
    GateStatus statusAfter(long hundredths) {
        long from = status(_ -> true).clock();
        return status(later -> later.clock() > from + hundredths);
    }

    void awaitFile(String name) {
        eventually().until(() -> Files.exists(folder.resolve(name)));
    }

    String read(String name) throws IOException {
        return Files.readString(folder.resolve(name)).strip();
    }

    /** Whether the process whose id is in a file has ended. It may be a zombie. */
    boolean hasEnded(String pidFile) throws IOException {
        Path stat = Path.of("/proc", read(pidFile), "stat");
        try {
            return Files.readString(stat).contains(") Z ");
        } catch (IOException e) {
            return !Files.exists(stat);
        }
    }

    void onClose(Runnable action) {
        closeActions.add(action);
    }

    @Override
    public void close() {
        closeActions.forEach(Runnable::run);
        started.stream().flatMap(process -> Stream.concat(process.descendants(), Stream.of(process))).toList()
                .forEach(ProcessHandle::destroyForcibly);
        ProcessHandle.allProcesses().filter(this::worksInFolder).forEach(ProcessHandle::destroyForcibly);
        assertThat(folder).isDirectoryNotContaining("glob:**/sanitizer*");
    }

    /** Finds the orphans that a broken gate has left. */
    private boolean worksInFolder(ProcessHandle process) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")).equals(folder);
        } catch (IOException _) {
            return false; // it has ended, or is another user's
        }
    }

    static void signal(long pid, String name) throws IOException, InterruptedException {
        assertThat(ChildProcesses.start(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)).waitFor())
                .isZero();
    }

    @SafeVarargs
    static List<String> words(List<String>... parts) {
        List<String> words = new ArrayList<>();
        for (List<String> part : parts) {
            words.addAll(part);
        }
        return words;
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1)).pollInSameThread().pollInterval(Duration.ofMillis(10));
    }
}
