package dev.highlander.controlplane.node.runtime.process;

import dev.highlander.controlplane.node.internal.RootPaths;
import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.host.SharedAgent;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's side of the one process that runs the agents of all programs with {@code failover}. The node starts that
 * process when it is first needed, and stays connected to it. Its keeper restarts it, also while the node is down. Thread-safe.
 */
final class AgentProcess implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AgentProcess.class);
    /** In memory, and only root can create it. */
    private static final Path SOCKETS = Path.of("/run/highlander-agents");
    private static final Duration PING_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RECONNECT_INTERVAL = Duration.ofMillis(20);
    private static final Duration SILENCE = Duration.ofSeconds(2);
    /** After this long without a response, starts fail instead of waiting, so that other servers take them. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);
    private static final int PING = 1;
    private static final int GOODBYE = 0;

    private final Path launcher;
    private final Path socket;
    private final Path errors;
    private final LongSupplier nanos;
    private final Thread thread = Thread.ofPlatform().daemon().name("node-agent-process").unstarted(this::run);
    private volatile long heardAt;
    private volatile boolean connected;
    private volatile String startError = "";
    /** Used only by the thread. */
    private @Nullable Process keeper;

    private AgentProcess(Path launcher, Path socket, Path errors, LongSupplier nanos) {
        this.launcher = launcher;
        this.socket = socket;
        this.errors = errors;
        this.nanos = nanos;
    }

    /** Empty if this node cannot have one, so that each agent needs its own JVM. */
    static Optional<AgentProcess> open(Path nodeDirectory, Machine machine, LongSupplier nanos) throws IOException {
        Path programs = ProcessRuntime.programs(nodeDirectory).toAbsolutePath();
        Path launcher = programs.resolve(SharedAgent.AGENT);
        if (machine.lacks().contains(Lack.USERS) || !Files.isExecutable(programs.resolve(SharedAgent.INSTALLER))
                || !Files.isWritable(SOCKETS.getParent())) {
            return Optional.empty();
        }
        // The launcher differs for each node and build, so after an upgrade the old process only keeps its old pods.
        String identity = Files.readString(launcher) + Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
        Path socket = SOCKETS.resolve(UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString());
        AgentProcess process = new AgentProcess(launcher, socket, nodeDirectory.resolve("agent-errors"), nanos);
        if (Files.exists(socket)) {
            process.start(); // adopted pods use it
        }
        return Optional.of(process);
    }

    /** Starts the process if necessary. Returns whether it does not respond, but is expected to soon. */
    boolean isStarting() {
        start();
        return startError.isEmpty() && !isSilentFor(START_TIMEOUT) && (!connected || isSilentFor(SILENCE));
    }

    /** The command of a pod's watchdog and link. {@code links} is the folder with the links to the pod's volumes. */
    List<String> linkCommand(Path links) throws IOException {
        start();
        String error = startError;
        if (!error.isEmpty() || isSilentFor(START_TIMEOUT)) {
            throw new IOException(error.isEmpty() ? "the agent process does not respond; see " + errors : error);
        }
        return List.of("/bin/sh", launcher.toString(), "link", socket.toString(), links.toString());
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            boolean _ = thread.isAlive() && thread.join(SILENCE);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void start() {
        if (thread.getState() == Thread.State.NEW) {
            heardAt = nanos.getAsLong();
            thread.start();
        }
    }

    private boolean isSilentFor(Duration time) {
        return nanos.getAsLong() - heardAt > time.toNanos();
    }

    private void run() {
        try {
            while (true) {
                boolean reached = false;
                try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                    reached = true;
                    ping(channel);
                } catch (IOException e) {
                    log.debug("not connected to the agent process: {}", e.toString());
                }
                Thread.sleep(startError.isEmpty() ? RECONNECT_INTERVAL : PING_INTERVAL);
                if (connected) {
                    log.warn("the agent process has ended or was unresponsive, and is replaced; see {}", errors);
                    connected = false;
                }
                if (!reached && (keeper == null || !keeper.isAlive())) {
                    startKeeper();
                }
            }
        } catch (InterruptedException _) {
            log.debug("disconnected from the agent process");
        }
    }

    /** Returns when the process has ended. AgentServer.java has the protocol. */
    private void ping(SocketChannel channel) throws IOException {
        InputStream input = Channels.newInputStream(channel);
        OutputStream output = Channels.newOutputStream(channel);
        output.write(new byte[]{0, PING});
        while (input.read() == PING) {
            heardAt = nanos.getAsLong();
            connected = true;
            startError = "";
            try {
                Thread.sleep(PING_INTERVAL);
            } catch (InterruptedException _) {
                try {
                    output.write(GOODBYE);
                } finally {
                    Thread.currentThread().interrupt();
                }
                return;
            }
            output.write(PING);
        }
    }

    private void startKeeper() {
        if (keeper != null && keeper.exitValue() != 0) {
            startError = "the agent process has exited with code " + keeper.exitValue() + "; see " + errors;
        }
        try {
            Set<PosixFilePermission> rootOnly = PosixFilePermissions.fromString("rwx------");
            Files.createDirectories(SOCKETS, PosixFilePermissions.asFileAttribute(rootOnly));
            if (!RootPaths.onlyRootCanChange(SOCKETS)) {
                throw new IOException(SOCKETS + " can be changed by another account than root; delete it");
            }
            Files.setPosixFilePermissions(SOCKETS, rootOnly); // it may have existed with another mode
            keeper = Launcher.builder(List.of("setsid", "sh", launcher.toString(), "serve", socket.toString()))
                    .redirectInput(new File("/dev/null")).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(errors.toFile()).start();
        } catch (IOException | OutOfMemoryError e) {
            // That error means that no PID is free for a thread.
            startError = "the agent process cannot be started: " + e.getMessage();
        }
    }
}
