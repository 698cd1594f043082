package dev.highlander.controlplane.node.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.LogContainerCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.Container;
import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.CachedImage;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.ContainerHistory;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.Image;
import dev.highlander.controlplane.node.runtime.ImageState;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodFolders;
import dev.highlander.controlplane.node.runtime.PodNetwork;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodSockets;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.controlplane.node.runtime.Stats;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs containers in the local Docker engine.
 *
 * <p>No attempt runs twice, whenever the agent crashes:
 * <ol>
 * <li>Each attempt has a unique container name, and Docker rejects duplicates.
 * <li>A container is created, then started by name. A new agent removes those that were created but never started.
 *     Docker refuses that removal if one has started meanwhile, and a late start finds no container.
 * <li>The next attempt is created only after the previous one has exited.
 * </ol>
 */
public final class DockerRuntime implements ContainerRuntime {
    private static final Logger log = LoggerFactory.getLogger(DockerRuntime.class);
    private static final int KEPT_ATTEMPTS = 2;
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final Engine socket;
    private final DockerClient engine;
    private final String owner;
    private final String version;
    private final PodFolders folders;
    private final PodNetworks networks;
    private final Optional<String> gateway;
    private final ImagePulls pulls;
    private final EngineEvents events;
    private final List<Consumer<PodUid>> listeners = new CopyOnWriteArrayList<>();

    private DockerRuntime(Path directory, Engine socket) throws IOException {
        this.socket = socket;
        this.engine = socket.client();
        this.folders = new PodFolders(directory);
        this.owner = folders.pods().toString();
        this.version = engine.versionCmd().exec().getVersion();
        this.networks = new PodNetworks(engine, owner);
        this.gateway = networks.gateway();
        this.pulls = new ImagePulls(engine, this::announce);
        this.events = new EngineEvents(engine, owner, this::announce);
    }

    /**
     * Finds the local Docker socket.
     *
     * @param host the value of {@code DOCKER_HOST}; empty for the default
     * @return empty if there is no local socket
     */
    public static Optional<Path> socket(String host) {
        return Engine.socket(host);
    }

    /**
     * Connects to Docker and adopts our running containers.
     *
     * @param directory the exclusive directory for volumes and records, which Docker must see at the same path
     * @param socket Docker's socket
     * @throws IOException if Docker does not respond, or the directory is unusable
     */
    public static DockerRuntime open(Path directory, Path socket) throws IOException {
        DockerRuntime runtime = new DockerRuntime(directory, Engine.connect(socket));
        runtime.adopt();
        runtime.events.start();
        return runtime;
    }

    private void adopt() throws IOException {
        folders.deleteDoomed();
        int adopted = 0;
        for (Container container : containers(Map.of(Labels.OWNER, owner))) {
            if ("created".equals(container.getState()) && container.getLabels().containsKey(Labels.CONTAINER)) {
                try {
                    engine.removeContainerCmd(container.getId()).exec();
                } catch (ConflictException | NotFoundException _) {
                    log.info("container {} was started concurrently", container.getId());
                }
            } else {
                adopted += "running".equals(container.getState()) ? 1 : 0;
            }
        }
        log.info("docker runtime: socket={} version={} adopted={}", socket.socket(), version, adopted);
    }

    @Override
    public String version() {
        return "docker://" + version;
    }

    @Override
    public boolean virtual() {
        return false;
    }

    @Override
    public boolean runsImages() {
        return true;
    }

    @Override
    public Optional<String> gateway() {
        return gateway;
    }

    @Override
    public Set<Lack> lacks() {
        return Set.of();
    }

    @Override
    public PodRecord open(PodRecord pod) throws IOException {
        return folders.open(pod);
    }

    @Override
    public void openNetwork(PodUid pod, PodNetwork network) throws IOException {
        try {
            networks.open(pod, network);
        } catch (StartRefused | DockerException e) {
            throw new IOException("the pod's network cannot be made: " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<String> address(PodUid pod) {
        return networks.address(pod);
    }

    @Override
    public ImageState image(Attempt attempt, Image image) {
        return pulls.state(attempt, image);
    }

    @Override
    public Optional<String> imageUser(Image image) throws IOException {
        try {
            return Optional.of(userOf(image));
        } catch (DockerException e) {
            throw new IOException("cannot inspect image " + image.reference() + ": " + e.getMessage(), e);
        }
    }

    /** The image's {@code USER}, without its group. */
    private String userOf(Image image) {
        var config = engine.inspectImageCmd(image.reference()).exec().getConfig();
        String user = config == null || config.getUser() == null ? "" : config.getUser().split(":", -1)[0];
        return user.isEmpty() ? "0" : user;
    }

    @Override
    public List<CachedImage> cachedImages() throws IOException {
        return pulls.cached();
    }

    @Override
    public Optional<ObservedPod> observe(PodUid pod) throws IOException {
        Optional<PodRecord> record = folders.record(pod);
        if (record.isEmpty()) {
            return Optional.empty();
        }
        Map<String, ContainerHistory> histories = new TreeMap<>();
        attempts(pod).forEach((name, states) -> {
            Optional<ContainerState.Exited> previous = states.size() > 1
                    && states.get(states.size() - 2) instanceof ContainerState.Exited exited
                            ? Optional.of(exited)
                            : Optional.empty();
            histories.put(name, new ContainerHistory(states.getLast(), previous));
        });
        return Optional.of(new ObservedPod(record.get(), histories));
    }

    @Override
    public Collection<ObservedPod> list() throws IOException {
        List<ObservedPod> pods = new ArrayList<>();
        for (PodUid uid : folders.list()) {
            observe(uid).ifPresent(pods::add);
        }
        return pods;
    }

    @Override
    public Path volumes(PodUid pod) {
        return folders.volumes(pod);
    }

    @Override
    public void start(Launch launch) throws StartRefused, IOException, InterruptedException {
        Attempt attempt = launch.attempt();
        openNetwork(attempt.pod(), new PodNetwork(launch.podName(), false, List.of(), List.of(), List.of()));
        List<ContainerState> before = attempts(attempt.pod()).getOrDefault(attempt.container(), List.of());
        for (ContainerState earlier : before) {
            if (earlier.attempt().number() >= attempt.number() || !(earlier instanceof ContainerState.Exited)) {
                throw new StartRefused("AlreadyStarted", "container " + attempt + " cannot be started: "
                        + earlier.attempt() + (earlier instanceof ContainerState.Exited
                                ? " was started before"
                                : " has not ended"));
            }
        }
        create(launch);
        for (ContainerState earlier : before) {
            if (earlier.attempt().number() <= attempt.number() - KEPT_ATTEMPTS) {
                engine.removeContainerCmd(Labels.name(earlier.attempt())).exec();
            }
        }
        try {
            engine.startContainerCmd(Labels.name(attempt)).exec();
        } catch (NotModifiedException _) {
            log.debug("container {} runs already", attempt);
        } catch (DockerException e) {
            // Docker records a failed start in the container's state. Otherwise the request itself was lost.
            if (!(state(attempt) instanceof ContainerState.Exited)) {
                throw new IOException("container " + attempt + " was not started: " + e.getMessage(), e);
            }
            log.info("container {} cannot be started: {}", attempt, e.getMessage());
        }
    }

    private void create(Launch launch) throws StartRefused {
        String companion = launch.sharing().companion().map(Labels::name).orElse("");
        try (CreateContainerCmd command = engine.createContainerCmd(launch.program().image().reference())) {
            ContainerRequest.fill(command, launch, owner, companion, networks.ipcMode(launch.attempt().pod()),
                    userOf(launch.program().image()));
            command.exec();
        } catch (ConflictException e) {
            throw new StartRefused("AlreadyStarted", "container " + launch.attempt() + " was started before", e);
        } catch (DockerException e) {
            throw new StartRefused("CreateContainerError", String.valueOf(e.getMessage()).strip(), e);
        }
    }

    @Override
    public void limit(Attempt attempt, Limits limits) {
        try {
            engine.updateContainerCmd(Labels.name(attempt)).withMemory(limits.memoryBytes())
                    .withMemorySwap(limits.memoryBytes()).withCpuPeriod(ContainerRequest.CPU_PERIOD_MICROS)
                    .withCpuQuota(ContainerRequest.quota(limits)).withCpuShares(ContainerRequest.shares(limits)).exec();
        } catch (NotFoundException _) {
            log.debug("container {} is gone", attempt);
        }
    }

    @Override
    public void terminate(Attempt attempt) {
        // The image may set a StopSignal, for which docker-java has no accessor.
        Object signal = inspect(attempt).map(found -> found.getConfig().getRawValues().get("StopSignal")).orElse(null);
        signal(attempt, signal instanceof String name && !name.isEmpty() ? name : "SIGTERM");
    }

    @Override
    public void kill(Attempt attempt) throws IOException, InterruptedException {
        signal(attempt, "SIGKILL");
        if (!awaitExit(attempt, KILL_TIMEOUT)) {
            throw new IOException("container " + attempt + " does not end, although SIGKILL was sent");
        }
    }

    private void signal(Attempt attempt, String signal) {
        try {
            engine.killContainerCmd(Labels.name(attempt)).withSignal(signal).exec();
        } catch (NotFoundException | ConflictException e) {
            log.debug("container {} does not run", attempt, e);
        }
    }

    @Override
    public boolean awaitExit(Attempt attempt, Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            long seen = events.count();
            ContainerState state = state(attempt);
            if (!(state instanceof ContainerState.Running || state instanceof ContainerState.Creating)) {
                return true;
            }
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            // The timeout covers a lost event.
            events.await(seen, Duration.ofNanos(Math.min(left, Duration.ofSeconds(1).toNanos())));
        }
    }

    @Override
    public Execution exec(Attempt attempt, List<String> command, boolean terminal) throws StartRefused, IOException {
        requireRunning(attempt);
        try {
            String id = engine.execCreateCmd(Labels.name(attempt)).withCmd(command.toArray(String[]::new))
                    .withAttachStdin(true).withAttachStdout(true).withAttachStderr(true).withTty(terminal)
                    .withEnv(terminal ? List.of("TERM=xterm") : List.of()).exec().getId();
            return new DockerExecution(engine, id, EngineStream.open(socket.socket(), "/exec/" + id + "/start",
                    "{\"Detach\":false,\"Tty\":" + terminal + "}", terminal));
        } catch (DockerException e) {
            throw new IOException("the command cannot be run: " + e.getMessage(), e);
        }
    }

    @Override
    public Execution attach(Attempt attempt, Console console) throws StartRefused, IOException {
        requireRunning(attempt);
        String path = "/containers/" + Labels.name(attempt) + "/attach?stream=1&stdout=1&stderr=1&stdin="
                + (console.input() ? 1 : 0);
        return new DockerAttachment(this, attempt, console,
                EngineStream.open(socket.socket(), path, "", console.terminal()));
    }

    void resize(Attempt attempt, int columns, int rows) {
        engine.resizeContainerCmd(Labels.name(attempt)).withSize(rows, columns).exec();
    }

    @Override
    public Socket connect(PodUid pod, int port) throws IOException {
        Optional<Long> holder = networks.holder(pod);
        if (holder.isEmpty()) {
            throw new IOException("pod " + pod + " has no network");
        }
        return PodSockets.connect(Path.of("/proc/" + holder.get() + "/ns/net"), port);
    }

    @Override
    public Optional<InputStream> log(Attempt attempt, LogOptions options) {
        Optional<InspectContainerResponse> container = inspect(attempt);
        if (container.isEmpty()) {
            return Optional.empty();
        }
        EngineLog text = new EngineLog(options.limitBytes().orElse(Long.MAX_VALUE));
        LogContainerCmd command = engine.logContainerCmd(container.get().getId()).withStdOut(true).withStdErr(true)
                .withFollowStream(options.follow()).withTimestamps(options.timestamps());
        options.tail().ifPresent(lines -> command.withTail((int) Math.min(lines, Integer.MAX_VALUE)));
        options.since().ifPresent(since -> command.withSince((int) since.getEpochSecond()));
        command.exec(text);
        return Optional.of(text);
    }

    @Override
    public Optional<Stats> stats(Attempt attempt) throws IOException {
        return state(attempt) instanceof ContainerState.Running
                ? ContainerStats.read(socket.socket(), Labels.name(attempt))
                : Optional.empty();
    }

    @Override
    public void remove(PodUid pod) throws IOException {
        for (Container container : containers(Map.of(Labels.OWNER, owner, Labels.POD, pod.value()))) {
            try {
                engine.removeContainerCmd(container.getId()).withForce(true).withRemoveVolumes(true).exec();
            } catch (NotFoundException | ConflictException e) {
                log.debug("container {} is already being removed", container.getId(), e);
            }
        }
        networks.forget(pod);
        pulls.forget(pod);
        folders.delete(pod);
    }

    @Override
    public void onChange(Consumer<PodUid> listener) {
        listeners.add(listener);
    }

    @Override
    public void close() {
        events.close();
        try {
            socket.close();
        } catch (IOException e) {
            log.warn("the connection to the engine did not close cleanly: {}", e.toString());
        }
    }

    private void announce(PodUid pod) {
        listeners.forEach(listener -> listener.accept(pod));
    }

    private void requireRunning(Attempt attempt) throws StartRefused {
        if (!(state(attempt) instanceof ContainerState.Running)) {
            throw new StartRefused("ContainerNotRunning", "container " + attempt + " is not running");
        }
    }

    private List<Container> containers(Map<String, String> labels) {
        return engine.listContainersCmd().withShowAll(true).withLabelFilter(labels).exec();
    }

    /** The runs of a pod's containers, oldest first. */
    private Map<String, List<ContainerState>> attempts(PodUid pod) {
        Map<String, List<ContainerState>> found = new HashMap<>();
        for (Container container : containers(Map.of(Labels.OWNER, owner, Labels.POD, pod.value()))) {
            if (container.getLabels().containsKey(Labels.CONTAINER)) {
                inspect(Labels.attempt(container.getLabels())).map(States::of).ifPresent(
                        state -> found.computeIfAbsent(state.attempt().container(), _ -> new ArrayList<>()).add(state));
            }
        }
        found.values().forEach(states -> states.sort(Comparator.comparingInt(state -> state.attempt().number())));
        return found;
    }

    private @Nullable ContainerState state(Attempt attempt) {
        return inspect(attempt).map(States::of).orElse(null);
    }

    private Optional<InspectContainerResponse> inspect(Attempt attempt) {
        try {
            return Optional.of(engine.inspectContainerCmd(Labels.name(attempt)).exec());
        } catch (NotFoundException _) {
            return Optional.empty();
        }
    }
}
