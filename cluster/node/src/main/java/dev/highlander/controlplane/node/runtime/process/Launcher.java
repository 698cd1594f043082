package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.files.FileTree;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.reconcile.internal.HostProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Writes an attempt's directory, and starts the supervisor in it. */
final class Launcher {
    /** The start timeout, because a mount can hang on a network file system. */
    private static final int START_SECONDS = 30;
    private static final String INIT = ShellResource.read("init.sh");
    private static final String RELAY = ShellResource.read("relay.sh");
    private static final String HOST_RELAY = ShellResource.read("host-relay.sh");

    private final Machine machine;
    private final PodDirectories directories;
    private final PodNetworkNamespaces networks;
    private final TokenMountPoint tokenMountPoint = new TokenMountPoint(TokenMountPoint.PATH);
    private final Optional<HiddenDirectory> hidden;

    Launcher(Machine machine, PodDirectories directories, Optional<HiddenDirectory> hidden) {
        this.hidden = hidden;
        this.machine = machine;
        this.directories = directories;
        this.networks = new PodNetworkNamespaces(directories.folders());
    }

    /** Creates the attempt's directory under a temporary name and renames it, so that it is always complete. */
    AttemptDirectory prepare(Launch launch) throws StartRefused, IOException, InterruptedException {
        AttemptDirectory directory = directories.attempt(launch.attempt());
        Path container = directories.container(launch.attempt().pod(), launch.attempt().container());
        Files.createDirectories(container);
        Path draft = container.resolve(".draft");
        FileTree.delete(draft);
        Files.createDirectory(draft);

        Files.writeString(draft.resolve("relay"), launch.isPlainProcess() ? HOST_RELAY : RELAY);
        Files.writeString(draft.resolve("init"), INIT);
        Files.writeString(draft.resolve("streak"), launch.streak() + "\n");
        write(draft.resolve("stdout"), "");
        write(draft.resolve("stderr"), "");
        try {
            Launch resolved = new LaunchResolver(machine).resolve(launch);
            if (resolved.isPlainProcess()) {
                preparePlainProcess(resolved, draft, directory);
            } else {
                prepareContainer(resolved, draft, directory);
            }
        } catch (LaunchFailure e) {
            write(draft.resolve("launch"), LaunchScript.failing(String.valueOf(e.getMessage())));
        }
        Files.move(draft, directory.path(), StandardCopyOption.ATOMIC_MOVE);
        return directory;
    }

    private void preparePlainProcess(Launch launch, Path draft, AttemptDirectory directory)
            throws StartRefused, IOException {
        // The FIFO for the output is open to all, so that any user's program can open /dev/stdout.
        Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rwx------"));
        HostProgram.Mode mode = launch.host().orElseThrow().mode();
        Files.writeString(draft.resolve("host"), mode.name());
        List<Path> groups = List.of();
        if (mode.isRun() && launch.limits().memoryBytes() == 0 && launch.limits().cpuMillis() == 0) {
            Files.createFile(draft.resolve("unconfined"));
        } else {
            groups = machine.cgroups().create(launch.attempt(), launch.limits());
        }
        MountPlan noMounts = MountPlanner.plan(List.of(), directories.folders().pods());
        write(draft.resolve("launch"),
                LaunchScript.launch(launch, directory.path(), Isolation.NONE, groups, noMounts, ""));
        write(draft.resolve("enter"), EnterScript.of(launch, directory.path(), Isolation.NONE, machine));
    }

    private void prepareContainer(Launch launch, Path draft, AttemptDirectory directory)
            throws StartRefused, IOException {
        Isolation isolation = isolation(launch);
        List<Path> groups = machine.cgroups().create(launch.attempt(), launch.limits());
        if (isolation.mounts()) {
            tokenMountPoint.createFor(launch.mounts());
        }
        MountPlan mounts = MountPlanner.plan(isolation.mounts() ? launch.mounts() : List.of(),
                directories.folders().pods());
        if (GuardLinks.areNeeded(isolation, launch.mounts())) {
            new GuardLinks(draft).create(launch.mounts());
        }
        String hiding = isolation.mounts() && hidden.isPresent() ? hidden.get().script(directory.path(), mounts) : "";
        write(draft.resolve("launch"),
                LaunchScript.launch(launch, directory.path(), isolation, groups, mounts, hiding));
        write(draft.resolve("enter"), EnterScript.of(launch, directory.path(), isolation, machine));
        for (String name : List.of("work", "scratch", "root", "cover")) {
            Files.createDirectory(draft.resolve(name));
        }
        // Marker files for the supervisor.
        if (launch.console().input()) {
            Files.createFile(draft.resolve("reads"));
        }
        if (launch.console().terminal() && machine.tools().terminals()) {
            Files.createFile(draft.resolve("terminal"));
        }
        giveTo(launch.runAs(), draft.resolve("work"));
    }

    /**
     * Starts the supervisor and waits until it has started the command.
     *
     * @return whether the command was started; false says nothing about why
     */
    boolean spawn(AttemptDirectory directory, Launch launch)
            throws StartRefused, IOException, InterruptedException {
        // The supervisor is a direct child that outlives us. With setsid -f its "ok" would be lost, because Java stops
        // reading a process's output when it exits, even if others still hold the pipe.
        List<String> words = new ArrayList<>(
                List.of("setsid", "sh", directory.file("relay").toString(), directory.path().toString()));
        if (!launch.isPlainProcess()) {
            words.addAll(networks.nsenterPrefix(launch.attempt().pod()));
            words.addAll(isolation(launch).unshare());
            words.addAll(List.of("sh", directory.file("init").toString(), directory.path().toString()));
        }
        ProcessBuilder builder = builder(words);
        builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.redirectError(directory.file("supervisor").toFile());
        Process process = builder.start();
        CompletableFuture<Boolean> said = new CompletableFuture<>();
        Thread.ofVirtual().name("node-start-" + directory.attempt()).start(() -> said.complete(saysOk(process)));
        try {
            return said.get(START_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException("cannot read from the supervisor of " + directory.attempt(), e);
        }
    }

    /** Returns the supervisor's stderr, or a timeout message if it is empty. */
    String supervisorError(AttemptDirectory directory) throws IOException {
        Path file = directory.file("supervisor");
        String words = Files.exists(file) ? Files.readString(file).strip() : "";
        return words.isEmpty() ? "it did not answer within " + START_SECONDS + " s" : words;
    }

    /** Runs a command in a running container's namespaces, cgroups, directory and environment. */
    Execution exec(AttemptDirectory directory, List<String> command, boolean terminal)
            throws StartRefused, IOException {
        long pid = directory.mainProcess().orElseThrow(
                () -> new StartRefused("ContainerNotRunning", "container " + directory.attempt() + " is not running"))
                .pid();
        StringBuilder script = new StringBuilder("cd \"$0\" || exit 126\nexec 9<./enter 8>&2 3>/dev/null\n");
        for (Path group : machine.cgroupsOf(directory).files(directory.attempt())) {
            script.append("echo 0 > ").append(LaunchScript.quote(group.toString())).append(" || exit 126\n");
        }
        script.append("exec setsid -w \"$@\"");
        List<String> words = new ArrayList<>(List.of("sh", "-c", script.toString(), directory.path().toString()));
        if (directory.mode() == HostProgram.Mode.CONTAINER) {
            words.addAll(networks.nsenterPrefix(directory.attempt().pod()));
            words.addAll(privateProcesses(directory)
                    ? machine.isolation().enter(pid)
                    : machine.isolation().sharingProcesses().enter(pid));
        }
        List<String> beginning = new ArrayList<>(List.of("sh", "/proc/self/fd/9"));
        GuardLinks links = new GuardLinks(directory.path());
        beginning.addAll(links.exist() ? links.relocate(command) : command);
        // Create the terminal inside the namespaces, because shells must see the PIDs that share it.
        words.addAll(terminal ? TerminalDevice.around(beginning) : beginning);
        ProcessBuilder builder = builder(words);
        if (terminal) {
            builder.environment().put("TERM", "xterm");
        }
        return new ProcessExecution(builder.start(), terminal);
    }

    private static boolean privateProcesses(AttemptDirectory directory) throws IOException {
        return Files.readString(directory.file("launch")).contains("\nmount -t proc proc /proc ");
    }

    private Isolation isolation(Launch launch) throws StartRefused, IOException {
        if (launch.sharing().companion().isPresent() && machine.isolation().processes()) {
            AttemptDirectory companion = directories.attempt(launch.sharing().companion().get());
            long pid = companion.mainProcess().filter(main -> ProcStat.alive(main.pid(), main.start()))
                    .orElseThrow(() -> new StartRefused("CreateContainerError",
                            "the container " + companion.attempt()
                                    + ", whose PID namespace it targets, is not running"))
                    .pid();
            return privateProcesses(companion)
                    ? machine.isolation().joining(pid)
                    : machine.isolation().sharingProcesses();
        }
        return launch.sharing().hostProcesses() ? machine.isolation().sharingProcesses() : machine.isolation();
    }

    private static void giveTo(RunAs runAs, Path file) throws IOException {
        if (runAs.uid().isPresent()) {
            Files.setAttribute(file, "unix:uid", (int) runAs.uid().getAsLong());
        }
        if (runAs.gid().isPresent()) {
            Files.setAttribute(file, "unix:gid", (int) runAs.gid().getAsLong());
        }
    }

    /** Writes a file that only its owner can read, because the scripts contain secrets. */
    private static void write(Path file, String text) throws IOException {
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, text);
    }

    private static ProcessBuilder builder(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.directory(Path.of("/").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", Machine.PATH);
        return builder;
    }

    private static boolean saysOk(Process process) {
        try (InputStream output = process.getInputStream();
                BufferedReader reader = new BufferedReader(new InputStreamReader(output, StandardCharsets.US_ASCII))) {
            return "ok".equals(reader.readLine());
        } catch (IOException _) {
            return false;
        }
    }
}
