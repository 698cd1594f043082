package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.host.HostProgram;
import dev.highlander.host.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the scripts that start a container in its namespaces, and builds the commands that call them. */
final class ContainerLauncher {
    private static final Logger log = LoggerFactory.getLogger(ContainerLauncher.class);
    private static final String INIT = ShellResource.read("init.sh");
    private static final String RELAY = ShellResource.read("relay.sh");

    private final Machine machine;
    private final LaunchResolver resolver;
    private final PodDirectories directories;
    private final PodNetworkNamespaces networks;
    private final AtomicBoolean warnedOfMounts = new AtomicBoolean();
    private final TokenMountPoint tokenMountPoint = new TokenMountPoint(TokenMountPoint.PATH);
    private final Optional<HiddenDirectory> hidden;

    ContainerLauncher(Machine machine, LaunchResolver resolver, PodDirectories directories,
            Optional<HiddenDirectory> hidden) {
        this.hidden = hidden;
        this.machine = machine;
        this.resolver = resolver;
        this.directories = directories;
        this.networks = new PodNetworkNamespaces(directories.folders());
    }

    /** Writes an attempt's files into {@code draft}, which the caller then renames to {@code directory}. */
    void prepare(Launch launch, AttemptDirectory draft, AttemptDirectory directory)
            throws StartRefused, IOException, InterruptedException {
        draft.create("relay", RELAY);
        draft.create("init", INIT);
        try {
            prepareResolved(resolver.resolve(launch), draft, directory);
        } catch (LaunchFailure e) {
            draft.create("launch", LaunchScript.failing(String.valueOf(e.getMessage())));
        }
    }

    List<String> supervisorCommand(AttemptDirectory directory, Launch launch) throws StartRefused, IOException {
        List<String> words = new ArrayList<>(
                List.of("sh", directory.file("relay").toString(), directory.path().toString()));
        words.addAll(networks.nsenterPrefix(launch.attempt().pod()));
        words.addAll(isolation(launch).unshare());
        words.addAll(List.of("sh", directory.file("init").toString(), directory.path().toString()));
        return words;
    }

    /** The command line that runs a command in the namespaces of the container's main process, {@code pid}. */
    List<String> execCommand(AttemptDirectory directory, long pid, List<String> command, boolean terminal)
            throws IOException {
        StringBuilder script = new StringBuilder("cd \"$0\" || exit 126\nexec 9<./enter 8>&2 3>/dev/null\n");
        for (Path group : machine.cgroupsOf(directory).files(directory.attempt())) {
            script.append("echo 0 > ").append(ShellWords.quote(group.toString())).append(" || exit 126\n");
        }
        script.append("exec setsid -w \"$@\"");
        List<String> words = new ArrayList<>(List.of("sh", "-c", script.toString(), directory.path().toString()));
        // A host program that 0.7.0 started has these scripts too, but no namespaces.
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
        return words;
    }

    private void prepareResolved(Launch launch, AttemptDirectory draft, AttemptDirectory directory)
            throws StartRefused, LaunchFailure, IOException {
        Isolation isolation = isolation(launch);
        List<Path> groups = machine.cgroups().create(launch.attempt(), launch.limits());
        if (isolation.mounts()) {
            tokenMountPoint.createFor(launch.mounts());
        } else if (!launch.mounts().isEmpty() && warnedOfMounts.compareAndSet(false, true)) {
            log.warn("pods run, but their volumes are not mounted (see $HIGHLANDER_MOUNT_<VOLUME>): that needs {}",
                    machine.missingForMounts());
        }
        MountPlan mounts = MountPlanner.plan(isolation.mounts() ? launch.mounts() : List.of(),
                directories.folders().pods());
        if (GuardLinks.areNeeded(isolation, launch.mounts())) {
            new GuardLinks(draft.path()).create(launch.mounts(), isolation);
        }
        String hiding = isolation.mounts() && hidden.isPresent() ? hidden.get().script(directory.path(), mounts) : "";
        draft.create("launch",
                LaunchScript.launch(launch, directory.path(), isolation, groups, mounts, hiding));
        draft.create("enter", EnterScript.of(launch, directory.path(), isolation, machine));
        for (String name : List.of("work", "scratch", "root", "cover")) {
            Files.createDirectory(draft.file(name));
        }
        // Marker files for the supervisor.
        if (launch.console().input()) {
            Files.createFile(draft.file("reads"));
        }
        if (launch.console().terminal() && machine.tools().terminals()) {
            Files.createFile(draft.file("terminal"));
        }
        giveTo(launch.runAs(), draft.file("work"));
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
}
