package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.internal.HostOptions;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.host.HostProgram;
import dev.highlander.host.HostSignal;
import dev.highlander.io.FileTree;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes an attempt's directory, and starts the supervisor in it. Not final, so that a test can lose the supervisor's report. */
class Launcher {
    private static final Logger log = LoggerFactory.getLogger(Launcher.class);
    /** The start timeout, because a mount can hang on a network file system. */
    private static final int START_SECONDS = 30;

    /** What a supervisor has told the node. Its child writes "ok" just before it becomes the command. */
    enum Report {
        OK,
        /** It has exited without "ok". */
        EXITED,
        /** It may still start the command. */
        NONE
    }

    private final PodDirectories directories;
    private final HostLauncher hostPrograms;
    private final ContainerLauncher containers;

    Launcher(Machine machine, PodDirectories directories, Optional<HiddenDirectory> hidden) {
        this(machine, new LaunchResolver(machine, HostOptions.NONE.inherited()), directories, hidden);
    }

    Launcher(Machine machine, LaunchResolver resolver, PodDirectories directories, Optional<HiddenDirectory> hidden) {
        this.directories = directories;
        this.hostPrograms = new HostLauncher(machine, resolver, directories.gate());
        this.containers = new ContainerLauncher(machine, resolver, directories, hidden);
    }

    /** Creates the attempt's directory under a temporary name and renames it, so that it is always complete. */
    AttemptDirectory prepare(Launch launch) throws StartRefused, IOException, InterruptedException {
        AttemptDirectory directory = directories.attempt(launch.attempt());
        AttemptDirectory draft = createDraft(directory);
        try {
            draft.create("streak", launch.streak() + "\n");
            draft.create("stdout", "");
            draft.create("stderr", "");
            draft.reserveExitCode();
            HostSignal stopSignal = launch.host().map(HostProgram::stopSignal).orElse(HostSignal.TERM);
            if (stopSignal != HostSignal.TERM && !launch.isPlainProcess()) {
                draft.create("stop-signal", stopSignal.name());
            }
            if (launch.isPlainProcess()) {
                hostPrograms.prepare(launch, draft);
            } else {
                containers.prepare(launch, draft, directory);
            }
            Files.move(draft.path(), directory.path(), StandardCopyOption.ATOMIC_MOVE);
        } catch (StartRefused | IOException | RuntimeException e) {
            draft.deleteSecrets();
            throw e;
        }
        return directory;
    }

    /** Records a successful attempt without a process. */
    void skip(Attempt attempt, String message, Instant now) throws IOException {
        AttemptDirectory directory = directories.attempt(attempt);
        AttemptDirectory draft = createDraft(directory);
        draft.end(new AttemptDirectory.Ending("", now.toEpochMilli(), now.toEpochMilli(), 0, "Completed", message));
        Files.move(draft.path(), directory.path(), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Why no host program can start; empty if nothing is known against that. */
    String hostProgramProblem() {
        return hostPrograms.problem();
    }

    private AttemptDirectory createDraft(AttemptDirectory directory) throws IOException {
        AttemptDirectory draft = new AttemptDirectory(directory.attempt(), directory.path().resolveSibling(".draft"));
        directories.deleteIfDiscarded(directory.attempt());
        FileTree.delete(draft.path());
        Files.createDirectories(draft.path());
        return draft;
    }

    /**
     * Starts the supervisor and waits until it has started the command.
     *
     * @throws IOException only if no supervisor was started
     */
    Report spawn(AttemptDirectory directory, Launch launch)
            throws StartRefused, IOException, InterruptedException {
        // The supervisor is a direct child that outlives us. With setsid -f its "ok" would be lost, because Java stops
        // reading a process's output when it exits, even if others still hold the pipe.
        List<String> words = new ArrayList<>();
        if (launch.isPlainProcess()) {
            words.addAll(hostPrograms.supervisorCommand(directory, launch));
        } else {
            words.add("setsid");
            words.addAll(containers.supervisorCommand(directory, launch));
        }
        ProcessBuilder builder = builder(words);
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.redirectError(directory.file("supervisor").toFile());
        CompletableFuture<Report> report = new CompletableFuture<>();
        try {
            Process process = builder.start();
            // A read from a pipe would block one of the few carriers of virtual threads.
            Thread.ofPlatform().daemon().name("node-start-" + directory.attempt())
                    .start(() -> report.complete(read(process)));
            return report.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException | OutOfMemoryError e) {
            // Without a free PID for the thread that waits for a new process, Java throws that error after the fork.
            log.warn("the supervisor of container {} has not reported: {}", directory.attempt(), e.toString());
            return Report.NONE;
        }
    }

    /** Why a supervisor has not started its command. A full disk leaves no message. */
    String supervisorError(AttemptDirectory directory, Report report) throws IOException {
        Path file = directory.file("supervisor");
        String message = (directory.problem() + " " + (Files.exists(file) ? Files.readString(file) : "")).strip();
        if (!message.isEmpty()) {
            return message;
        }
        return report == Report.NONE
                ? "it did not answer within " + START_SECONDS + " s"
                : "it could not fork, or write to " + directory.path();
    }

    /** Runs a command in a running container's namespaces, cgroups, directory and environment. */
    Execution exec(AttemptDirectory directory, List<String> command, HostLauncher.Handler handler)
            throws StartRefused, IOException {
        boolean terminal = handler == HostLauncher.Handler.TERMINAL;
        long pid = directory.mainProcess().orElseThrow(
                () -> new StartRefused("ContainerNotRunning", "container " + directory.attempt() + " is not running"))
                .pid();
        List<String> words = directory.gated() || HostStops.hasShellSupervisor(directory)
                ? hostPrograms.execCommand(directory, command, handler)
                : containers.execCommand(directory, pid, command, terminal);
        ProcessBuilder builder = builder(words);
        if (terminal) {
            builder.environment().put("TERM", "xterm");
        }
        return new ProcessExecution(builder.start(), terminal);
    }

    static ProcessBuilder builder(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.directory(Path.of("/").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", Machine.PATH);
        return builder;
    }

    private static Report read(Process process) {
        try (InputStream output = process.getInputStream();
                BufferedReader reader = new BufferedReader(new InputStreamReader(output, StandardCharsets.US_ASCII))) {
            return switch (reader.readLine()) {
                case "ok" -> Report.OK;
                case null -> Report.EXITED;
                default -> Report.NONE;
            };
        } catch (IOException _) {
            return Report.NONE;
        }
    }
}
