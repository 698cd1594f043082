package dev.highlander.server.node;

import dev.highlander.app.cli.UserError;
import dev.highlander.app.cli.data.PrivateFiles;
import dev.highlander.controlplane.node.internal.HostOptions;
import dev.highlander.controlplane.node.runtime.AddressRange;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.controlplane.node.runtime.PodFolders;
import dev.highlander.controlplane.node.runtime.docker.DockerRuntime;
import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import dev.highlander.controlplane.node.runtime.simulated.SimulatedRuntime;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's container runtime.
 *
 * <p>Containers outlive their agent and are invisible to other runtimes, so switching runtimes could run a pod twice.
 * The node's directory therefore records its runtime, and a switch first stops the old runtime's containers.
 */
public final class Runtimes {
    private static final Logger log = LoggerFactory.getLogger(Runtimes.class);
    private static final String RUNTIME_FILE = "runtime";

    private final Path directory;
    private final Map<String, String> environment;
    private final InstantSource clock;
    private final Optional<URI> apiServer;

    /**
     * Creates the factory for one node.
     *
     * @param directory the node's data directory
     * @param environment this process's environment, for {@code DOCKER_HOST}
     * @param clock wall time
     */
    public Runtimes(Path directory, Map<String, String> environment, InstantSource clock) {
        this(directory, environment, clock, Optional.empty());
    }

    /** For a node in a process of its own, which reaches the API server at this address. */
    public Runtimes(Path directory, Map<String, String> environment, InstantSource clock, Optional<URI> apiServer) {
        this.apiServer = apiServer;
        this.directory = directory;
        this.environment = environment;
        this.clock = clock;
    }

    /**
     * Opens the runtime; the caller closes it.
     *
     * @throws UserError if it is unavailable on this host
     * @throws IOException if the directory is unusable
     */
    public ContainerRuntime open(RuntimeChoice wanted) throws IOException, InterruptedException {
        Optional<RuntimeKind> before = remembered();
        RuntimeKind kind = wanted.kind() != RuntimeKind.AUTO ? wanted.kind() : before.orElseGet(this::best);
        if (before.isPresent() && !storedName(before.get()).equals(storedName(kind))) {
            end(before.get());
        }
        ContainerRuntime runtime = start(kind, wanted);
        runtime.logArchive().ifPresent(archive -> archive.start(wanted.logs()));
        Files.createDirectories(directory);
        PrivateFiles.replace(directory.resolve(RUNTIME_FILE),
                (storedName(kind) + "\n").getBytes(StandardCharsets.US_ASCII));
        return runtime;
    }

    /** Stops and removes all pods of a node that is being removed. */
    public void endAll() throws IOException, InterruptedException {
        Optional<RuntimeKind> before = remembered();
        if (before.isPresent() && !PodFolders.names(directory.resolve("pods")).isEmpty()) {
            end(before.get());
        }
    }

    private RuntimeKind best() {
        try {
            Optional<Path> engine = engine();
            if (engine.isPresent()) {
                DockerRuntime.open(directory, engine.get()).close();
                return RuntimeKind.DOCKER;
            }
        } catch (IOException e) {
            log.info("no Docker engine can be used, so pods with an image will wait: {}", e.getMessage());
        }
        return RuntimeKind.HOST;
    }

    private ContainerRuntime start(RuntimeKind kind, RuntimeChoice settings)
            throws IOException, InterruptedException {
        return switch (kind) {
            case HOST, AUTO -> processes(settings.podRange(), settings.host().refusingImages());
            case PROCESS -> processes(settings.podRange(), settings.host());
            case SIMULATED -> new SimulatedRuntime(clock);
            case DOCKER -> {
                Path engine = engine().orElseThrow(() -> new UserError(
                        "--runtime docker: there is no Docker engine on this machine; DOCKER_HOST may name its socket, as in "
                                + "unix:///var/run/docker.sock"));
                try {
                    yield DockerRuntime.open(directory, engine);
                } catch (IOException e) {
                    throw new UserError("--runtime docker: " + e.getMessage());
                }
            }
        };
    }

    private void end(RuntimeKind old) throws IOException, InterruptedException {
        if (old == RuntimeKind.DOCKER && engine().isEmpty()) {
            throw new UserError(
                    "this node's pods were run by Docker, whose engine does not respond; start it, so that they can be stopped, or delete "
                            + directory.resolve(RUNTIME_FILE)
                            + " if none of them can still run");
        }
        try (ContainerRuntime runtime = start(old, RuntimeChoice.of(old))) {
            for (ObservedPod pod : runtime.list()) {
                log.info("stopping pod {}/{}: its node no longer uses runtime {}", pod.record().namespace(),
                        pod.record().name(), storedName(old));
                runtime.remove(pod.record().uid());
            }
        }
    }

    private Optional<RuntimeKind> remembered() throws IOException {
        Path memory = directory.resolve(RUNTIME_FILE);
        if (Files.exists(memory)) {
            String name = Files.readString(memory, StandardCharsets.US_ASCII).strip();
            return Optional.of(switch (name) {
                // Only the flag of this start may ignore images.
                case "process" -> RuntimeKind.HOST;
                case "docker" -> RuntimeKind.DOCKER;
                case "simulated" -> RuntimeKind.SIMULATED;
                default ->
                    throw new UserError(memory + ": found `" + name + "`, expected the runtime that this node has"
                            + " had; write `process`, `docker` or `simulated` into that file");
            });
        }
        // Directories without that file predate the other runtimes.
        return Files.exists(directory.resolve("pods")) ? Optional.of(RuntimeKind.HOST) : Optional.empty();
    }

    private Optional<Path> engine() {
        return DockerRuntime.socket(environment.getOrDefault("DOCKER_HOST", ""));
    }

    /** The two runtimes of processes adopt each other's containers. */
    private static String storedName(RuntimeKind kind) {
        return kind.runsProcesses() ? "process" : kind.name().toLowerCase(Locale.ROOT);
    }

    private ContainerRuntime processes(Optional<AddressRange> podRange, HostOptions host)
            throws IOException, InterruptedException {
        OperatingSystem.current().requireProcessRuntime();
        SpawnHelper.pin();
        GuardProgram.install(directory, apiServer.filter(_ -> podRange.isEmpty()));
        return ProcessRuntime.open(directory, clock, podRange, dataDirectory(), host);
    }

    /** The outermost data directory that contains the node's, recognized by its lock file. */
    private Path dataDirectory() {
        Path found = directory;
        for (Path outer = directory.toAbsolutePath().getParent(); outer != null; outer = outer.getParent()) {
            if (Files.exists(outer.resolve("up.lock"))) {
                found = outer;
            }
        }
        return found;
    }
}
