package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.internal.HostOptions;
import dev.highlander.controlplane.node.internal.LogArchive;
import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.logs.LogSource;
import dev.highlander.controlplane.node.logs.LogStream;
import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodNetwork;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodSockets;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.controlplane.node.runtime.Stats;
import dev.highlander.host.HostSignal;
import dev.highlander.host.ProgramLimits;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs containers as host processes.
 *
 * <p>These steps ensure that a container never runs twice, whichever process crashes when:
 * <ol>
 * <li>An attempt's directory is renamed into place with all its scripts.
 * <li>A supervisor in its own session claims the attempt by creating a link, which succeeds only once. It runs the
 *     command, waits for it and writes the exit code, independently of the agent.
 * <li>At start-up the agent puts an empty claim on each unclaimed attempt, so that a late supervisor finds it taken.
 *     Attempts with a live supervisor are adopted. The rest have exited.
 * <li>An exited attempt is finalized: all its remaining processes are killed, then its result is written.
 * <li>The next attempt starts only after the previous one has a result.
 * </ol>
 */
public final class ProcessRuntime implements ContainerRuntime {
    /** The file beside the {@link #gate} that says why it could not be installed. */
    public static final String GATE_PROBLEM = "highlander-gate.problem";

    private static final Logger log = LoggerFactory.getLogger(ProcessRuntime.class);
    /**
     * The first attach within this time of the start gets all output, because {@code kubectl run --attach} cannot
     * connect sooner.
     */
    private static final Duration REPLAY_WINDOW = Duration.ofSeconds(5);

    private final Machine machine;
    private final InstantSource clock;
    private final PodDirectories directories;
    private final HostStops hostStops;
    private final Supervision supervision;
    private final AttemptWatch watch;
    private final LogArchive archive;
    private final Launcher launcher;
    private final ProgramLimits programLimits;
    private final boolean refusesImages;
    private final CommandResolver commands;
    private final PodNetworkNamespaces networks;
    private final Optional<AddressRange> podRange;
    private final PodRecords records;
    private final List<Consumer<PodUid>> listeners = new CopyOnWriteArrayList<>();

    private ProcessRuntime(Path directory, Machine machine, InstantSource clock, Optional<AddressRange> podRange,
            Optional<Path> hidden, HostOptions host) throws IOException {
        this.machine = machine;
        this.clock = clock;
        this.directories = new PodDirectories(directory);
        this.records = new PodRecords(directories);
        this.hostStops = new HostStops(machine, records, clock, this::announce);
        this.supervision = new Supervision(machine, clock, hostStops, this::onSettled);
        this.archive = new LogArchive(directory.resolve("logs"), clock, this::openLogs, this::unfinishedLines);
        this.watch = new AttemptWatch(directories.folders().pods().getFileSystem().newWatchService(), supervision,
                archive::grew, host.printer(), this::announce);
        this.programLimits = host.limits();
        this.refusesImages = host.refusesImages();
        this.launcher = new Launcher(machine, new LaunchResolver(machine, host.inherited()), directories,
                hidden.map(path -> new HiddenDirectory(path, List.of(programs(directory)))));
        this.networks = new PodNetworkNamespaces(directories.folders());
        this.podRange = podRange;
        this.commands = new CommandResolver(programs(directory).toAbsolutePath());
    }

    /**
     * Detects the host's capabilities and adopts running containers.
     *
     * @param directory the state directory, for exclusive use
     * @param clock wall time
     * @throws IOException if the host cannot run containers as processes, or the directory is unusable
     */
    public static ProcessRuntime open(Path directory, InstantSource clock) throws IOException, InterruptedException {
        return open(directory, clock, Machine.detect());
    }

    /**
     * Like {@link #open(Path, InstantSource)}, and gives each pod without {@code hostNetwork} its own network
     * namespace.
     *
     * @param podRange the pod CIDR, which must have passed {@link #check}; nodes on one host may share it
     */
    public static ProcessRuntime open(Path directory, InstantSource clock, AddressRange podRange)
            throws IOException, InterruptedException {
        return begin(new ProcessRuntime(directory, Machine.detect(), clock, Optional.of(podRange), Optional.empty(),
                HostOptions.NONE));
    }

    /**
     * Like the other overloads, with options for host programs. It also hides a directory from containers, except for
     * their own files and volumes. Hiding needs mount namespaces.
     *
     * @param hidden an existing directory that is or contains {@code directory}
     */
    public static ProcessRuntime open(Path directory, InstantSource clock, Optional<AddressRange> podRange, Path hidden,
            HostOptions host) throws IOException, InterruptedException {
        return begin(
                new ProcessRuntime(directory, Machine.detect(), clock, podRange, Optional.of(hidden.toRealPath()),
                        host));
    }

    static ProcessRuntime open(Path directory, InstantSource clock, Machine machine)
            throws IOException, InterruptedException {
        return begin(
                new ProcessRuntime(directory, machine, clock, Optional.empty(), Optional.empty(), HostOptions.NONE));
    }

    /**
     * Checks that pods can have network namespaces with addresses in a range.
     *
     * @throws IOException if the range is in use or the host does not allow it
     */
    public static void check(AddressRange podRange) throws IOException, InterruptedException {
        PodNetworkNamespaces.check(podRange);
    }

    /**
     * The directory of programs that containers may use as their command although they are not on the host's
     * {@code PATH}.
     */
    public static Path programs(Path directory) {
        return directory.resolve("programs");
    }

    /** Where the caller installs the program that supervises host programs. */
    public static Path gate(Path directory) {
        return programs(directory).toAbsolutePath().resolve("highlander-gate");
    }

    private static ProcessRuntime begin(ProcessRuntime runtime) throws IOException, InterruptedException {
        runtime.adopt();
        runtime.watch.start();
        return runtime;
    }

    @Override
    public String version() {
        return "process://1.0";
    }

    @Override
    public boolean virtual() {
        return false;
    }

    @Override
    public boolean refusesImages() {
        return refusesImages;
    }

    @Override
    public boolean runsHostPrograms() {
        return true;
    }

    @Override
    public ProgramLimits programLimits() {
        return programLimits;
    }

    @Override
    public String hostProgramProblem() {
        return launcher.hostProgramProblem();
    }

    @Override
    public List<Long> remainingProcesses(PodUid pod) {
        List<Long> belowGate = watch.remaining(pod);
        return belowGate.isEmpty() ? hostStops.remaining(pod) : belowGate;
    }

    @Override
    public Optional<Long> commandPid(Attempt attempt) throws IOException {
        return directories.attempt(attempt).liveCommand().map(AttemptDirectory.ProcessId::pid);
    }

    @Override
    public long signal(Attempt attempt, HostSignal signal) throws StartRefused, IOException {
        AttemptDirectory directory = running(attempt);
        if (!directory.mode().isPlainProcess()) {
            throw new StartRefused("NoHostProgram", "it runs as a container");
        }
        AttemptDirectory.ProcessId command = directory.liveCommand()
                .orElseThrow(() -> new StartRefused("ContainerNotRunning", "its command is not running"));
        if (!Signals.deliver(command.pid(), command.start(), signal)) {
            throw new StartRefused("NotSignalled",
                    "process " + command.pid() + " has just exited, or belongs to another user");
        }
        return command.pid();
    }

    @Override
    public Set<Lack> lacks() {
        return machine.lacks();
    }

    @Override
    public PodRecord open(PodRecord pod) throws IOException {
        return records.open(pod);
    }

    @Override
    public Optional<ObservedPod> observe(PodUid pod) throws IOException {
        return records.observe(pod);
    }

    @Override
    public Collection<ObservedPod> list() throws IOException {
        return records.list();
    }

    @Override
    public Collection<ObservedPod> list(String namespace, String name) throws IOException {
        return records.list(namespace, name);
    }

    @Override
    public Path volumes(PodUid pod) {
        return directories.folders().volumes(pod);
    }

    @Override
    public Optional<Path> files(PodUid pod, String container) {
        return Optional.of(directories.container(pod, container));
    }

    @Override
    public void openNetwork(PodUid pod, PodNetwork network) throws IOException, InterruptedException {
        // A pod adopted on the host network stays there, so that its containers can reach each other.
        if (podRange.isPresent() && !network.ofMachine() && isIdle(pod)) {
            networks.open(pod, podRange.get());
        }
    }

    @Override
    public Optional<String> address(PodUid pod) {
        return networks.address(pod);
    }

    @Override
    public Socket connect(PodUid pod, int port) throws IOException {
        Optional<NetworkNamespace> own = networks.of(pod);
        return own.isPresent() ? PodSockets.connect(own.get().file(), port) : ContainerRuntime.super.connect(pod, port);
    }

    @Override
    public Optional<LogArchive> logArchive() {
        return Optional.of(archive);
    }

    @Override
    public void start(Launch asked) throws StartRefused, IOException, InterruptedException {
        start(asked, Optional.empty());
    }

    @Override
    public void start(Launch asked, Optional<Path> archiveFolder)
            throws StartRefused, IOException, InterruptedException {
        new AttemptStarter(directories, launcher, watch, supervision).start(commands.resolve(asked), archiveFolder);
    }

    @Override
    public void skip(Attempt attempt, String message) throws IOException {
        launcher.skip(attempt, message, clock.instant());
    }

    @Override
    public void limit(Attempt attempt, Limits limits) throws IOException {
        AttemptDirectory directory = directories.attempt(attempt);
        if (Files.exists(directory.path()) && !directory.ended()) {
            machine.cgroupsOf(directory).limit(attempt, limits);
        }
    }

    @Override
    public void terminate(Attempt attempt) throws IOException {
        terminate(attempt, records.grace(attempt.pod()));
    }

    @Override
    public void terminate(Attempt attempt, Duration grace) throws IOException {
        supervision.terminate(directories.attempt(attempt), grace);
    }

    @Override
    public void killForLostLock(Attempt attempt) throws IOException {
        new GateControl(directories.attempt(attempt)).killForLostLock();
    }

    @Override
    public boolean wasStopped(Attempt attempt) throws IOException {
        AttemptDirectory directory = directories.attempt(attempt);
        return directory.interrupted() || directory.exit().filter(exit -> exit.has(GateExit.Flag.STOPPED)).isPresent();
    }

    @Override
    public boolean wasInterrupted(Attempt attempt) {
        return directories.attempt(attempt).interrupted();
    }

    @Override
    public void kill(Attempt attempt) throws IOException, InterruptedException {
        AttemptDirectory directory = directories.attempt(attempt);
        if (Files.exists(directory.path()) && !directory.ended()) {
            supervision.kill(directory, watch.watch(directory));
        }
    }

    @Override
    public boolean awaitExit(Attempt attempt, Duration timeout) throws IOException, InterruptedException {
        AttemptDirectory directory = directories.attempt(attempt);
        long end = System.nanoTime() + timeout.toNanos();
        while (Files.exists(directory.path()) && !directory.ended()) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            OutputCollector output = watch.watch(directory);
            // Output also wakes us. The timeout covers an attempt that was finalized just before the wait.
            output.await(output.await(-1, Duration.ZERO),
                    Duration.ofNanos(Math.min(left, Duration.ofMillis(100).toNanos())));
        }
        return true;
    }

    @Override
    public Execution exec(Attempt attempt, List<String> command, boolean terminal) throws StartRefused, IOException {
        if (terminal && !machine.tools().terminals()) {
            throw new StartRefused("NoTerminal",
                    "this node cannot allocate a terminal: the program script (util-linux) is missing");
        }
        return launcher.exec(running(attempt), command,
                terminal ? HostLauncher.Handler.TERMINAL : HostLauncher.Handler.HOOK);
    }

    @Override
    public Execution probe(Attempt attempt, List<String> command) throws StartRefused, IOException {
        return launcher.exec(running(attempt), command, HostLauncher.Handler.PROBE);
    }

    @Override
    public Execution attach(Attempt attempt, Console console) throws StartRefused, IOException {
        AttemptDirectory directory = running(attempt);
        boolean terminal = Files.exists(directory.file("terminal"));
        OutputCollector output = watch.watch(directory);
        boolean young = clock.instant().isBefore(directory.timeOf("pid", Instant.EPOCH).plus(REPLAY_WINDOW));
        boolean fromBeginning = output.isFirstAttach() && young;
        return new AttachedProcess(directory, new Console(console.input(), console.once(), terminal),
                output, fromBeginning);
    }

    private AttemptDirectory running(Attempt attempt) throws StartRefused, IOException {
        AttemptDirectory directory = directories.attempt(attempt);
        if (!(Files.exists(directory.path()) && directory.state() instanceof ContainerState.Running)
                || !supervision.supervised(directory)) {
            throw new StartRefused("ContainerNotRunning", "container " + attempt + " is not running");
        }
        return directory;
    }

    @Override
    public Optional<InputStream> log(Attempt attempt, LogOptions options) throws IOException {
        Optional<LogSource> source = logs(attempt);
        return source.isEmpty() ? Optional.empty() : Optional.of(new LogStream(source.get(), options));
    }

    private Map<Path, byte[]> unfinishedLines() {
        return watch.unfinishedLines();
    }

    /** The attempt's log files; empty if its directory is gone. */
    Optional<LogSource> logs(Attempt attempt) throws IOException {
        AttemptDirectory directory = directories.attempt(attempt);
        if (!Files.exists(directory.path())) {
            return Optional.empty();
        }
        OutputCollector running = watch.collector(attempt).orElse(null);
        return Optional.of(running != null ? running : new OutputCollector(directory, archive::grew, Optional.empty()));
    }

    @Override
    public Optional<Stats> stats(Attempt attempt) throws IOException {
        AttemptDirectory directory = directories.attempt(attempt);
        if (directory.claim().isEmpty() || directory.ended() || !supervision.supervised(directory)) {
            return Optional.empty();
        }
        return Optional.of(ProcessStats.of(directory, machine.cgroups()));
    }

    @Override
    public void remove(PodUid pod) throws IOException, InterruptedException {
        List<AttemptDirectory> attempts = directories.attempts(pod).values().stream().flatMap(List::stream).toList();
        for (AttemptDirectory directory : attempts) {
            if (!directory.ended() && !directory.voidClaim()) {
                supervision.kill(directory, watch.watch(directory));
            }
        }
        machine.cgroups().removeAll(pod);
        networks.release(pod);
        records.delete(pod);
        for (AttemptDirectory directory : attempts) {
            watch.forget(directory.attempt());
            directory.unsaved().remove(directory.attempt());
        }
    }

    @Override
    public void onChange(Consumer<PodUid> listener) {
        listeners.add(listener);
    }

    @Override
    public void close() {
        archive.close();
        try {
            watch.close();
            for (PodUid pod : directories.folders().list()) {
                if (isIdle(pod)) {
                    networks.release(pod);
                }
            }
        } catch (IOException e) {
            log.warn("the process runtime did not close cleanly: {}", e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Set<Path> openLogs() {
        return watch.logDirectories();
    }

    private boolean isIdle(PodUid pod) throws IOException {
        return directories.attempts(pod).values().stream().allMatch(attempts -> attempts.getLast().ended());
    }

    private void onSettled(Attempt attempt) {
        // The watch retries a save that has failed.
        if (directories.attempt(attempt).unsaved().get(attempt) == null) {
            watch.forget(attempt);
        }
        announce(attempt.pod());
    }

    private void announce(PodUid pod) {
        listeners.forEach(listener -> listener.accept(pod));
    }

    private void adopt() throws IOException, InterruptedException {
        directories.folders().deleteDoomed();
        Adoption adoption = new Adoption(machine, directories, supervision, watch);
        for (PodUid uid : directories.folders().list()) {
            boolean recorded = records.load(uid);
            int adopted = adoption.adopt(uid);
            if (!recorded) {
                remove(uid); // no record was written, so nothing was started
            } else if (adopted > 0) {
                log.info("adopted pod {}: containers={}", uid, adopted);
            }
        }
    }
}
