package dev.highlander.controlplane.node.runtime;

import dev.highlander.controlplane.node.internal.LogArchive;
import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.host.HostSignal;
import dev.highlander.host.ProgramLimits;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs containers and is the source of truth for their state, like a CRI runtime.
 *
 * <p>An {@link Attempt} is started at most once, even across crashes: a second {@link #start} is refused, and
 * {@link #list} is accurate after an agent restart. Methods may block and may be called concurrently, but only one
 * thread at a time may modify a given container. An {@link IOException} is retryable.
 */
public interface ContainerRuntime extends AutoCloseable {
    /** The scheme of container ids and the version, such as {@code process://1.0}. */
    String version();

    /** Whether containers exist in memory only: they have neither volumes nor environment, and probes always succeed. */
    boolean virtual();

    /** Whether each container has a file system of its own from its image, and each pod its own kernel parameters. */
    default boolean runsImages() {
        return false;
    }

    /** Whether a pod that names an image must wait, because its command would run on this machine, and nobody has asked for that. */
    default boolean refusesImages() {
        return false;
    }

    /** Whether it can run a container as a plain process of this machine. */
    default boolean runsHostPrograms() {
        return false;
    }

    /** How many host programs it takes, if it runs any. The result's type is no API. */
    default ProgramLimits programLimits() {
        return ProgramLimits.DEFAULT;
    }

    /** Why no host program can start here; empty if nothing is known against that. */
    default String hostProgramProblem() {
        return "";
    }

    /** The PIDs that a run of a host program still waits for, after its command has exited. */
    default List<Long> remainingProcesses(PodUid pod) {
        return List.of();
    }

    /** The PID of a host program's command, while that runs. */
    default Optional<Long> commandPid(Attempt attempt) throws IOException {
        return Optional.empty();
    }

    /**
     * Sends a signal to the command of a host program, and returns its PID.
     *
     * @throws StartRefused if it is no host program, or its command does not run
     */
    default long signal(Attempt attempt, HostSignal signal) throws StartRefused, IOException {
        throw new StartRefused("NoHostProgram", "this node runs no host programs");
    }

    /** An address of this machine that pods reach and that exists without them; empty if there is none but loopback. */
    default Optional<String> gateway() {
        return Optional.empty();
    }

    /** Returns the features that this machine does not support. */
    Set<Lack> lacks();

    /**
     * Records a pod before any of its containers starts. An existing record is kept.
     *
     * @return the stored record
     */
    PodRecord open(PodRecord pod) throws IOException;

    /** A pod that was opened and not removed. */
    Optional<ObservedPod> observe(PodUid pod) throws IOException;

    /** All pods that were opened and not removed. */
    Collection<ObservedPod> list() throws IOException;

    /** The pods of one name that were opened and not removed. */
    default Collection<ObservedPod> list(String namespace, String name) throws IOException {
        return list().stream()
                .filter(pod -> pod.record().namespace().equals(namespace) && pod.record().name().equals(name)).toList();
    }

    /** The directory for a pod's volumes; removed with the pod. */
    Path volumes(PodUid pod);

    /** Returns the directory with a container's logs and other files outside volumes; empty if unknown. */
    default Optional<Path> files(PodUid pod, String container) {
        return Optional.empty();
    }

    /**
     * Creates an opened pod's network, unless it exists.
     *
     * @throws IOException on a retryable failure
     */
    default void openNetwork(PodUid pod, PodNetwork network) throws IOException, InterruptedException {}

    /** Returns the pod IP; empty if the pod uses the node's address. */
    default Optional<String> address(PodUid pod) {
        return Optional.empty();
    }

    /**
     * Starts pulling an image if necessary, without blocking. Poll it until it is ready; {@link #onChange} also signals
     * the end of a pull.
     *
     * @param attempt the attempt, because the pull policy may require a pull for each
     */
    default ImageState image(Attempt attempt, Image image) throws IOException {
        return new ImageState.Ready("");
    }

    /** The name or ID of the user that a pulled image runs as by default; empty if the runtime does not run images. */
    default Optional<String> imageUser(Image image) throws IOException {
        return Optional.empty();
    }

    /** The images on this machine that have a name; none if the runtime does not run images. */
    default List<CachedImage> cachedImages() throws IOException {
        return List.of();
    }

    /**
     * Starts a container in a pod that was opened. The previous attempt must have ended. When this returns the container runs,
     * or has run, or will never run (then it is {@link ContainerState.Exited} with reason {@code StartError}).
     *
     * @throws StartRefused when nothing was started
     */
    void start(Launch launch) throws StartRefused, IOException, InterruptedException;

    /** The same, with the log in a folder of the {@link #logArchive}. */
    default void start(Launch launch, Optional<Path> archiveFolder)
            throws StartRefused, IOException, InterruptedException {
        start(launch);
    }

    /** Records a host program's attempt as successful without running it, because another pod has done its work. */
    default void skip(Attempt attempt, String message) throws IOException {
        throw new IOException("this node runs no host programs");
    }

    /** Where the logs of host programs outlive their pods, if it runs any. Its type is no API. */
    default Optional<LogArchive> logArchive() {
        return Optional.empty();
    }

    /** Updates a running container's limits. Does nothing if it is not running or limits are unsupported. */
    default void limit(Attempt attempt, Limits limits) throws IOException {}

    /** Sends SIGTERM to a container's main process, without waiting. Does nothing if it is not running. */
    void terminate(Attempt attempt) throws IOException;

    /** The same for a caller that will kill the container after this time. A host program's gate times its last signal by that. */
    default void terminate(Attempt attempt, Duration grace) throws IOException {
        terminate(attempt);
    }

    /** Has a host program killed at once, without waiting. It exits as after the loss of its lease. */
    default void killForLostLock(Attempt attempt) throws IOException {
        throw new IOException("this node runs no host programs");
    }

    /** Whether a host program that has exited did not end of its own accord. */
    default boolean wasStopped(Attempt attempt) throws IOException {
        return false;
    }

    /** Whether a shutdown of the machine or the service signalled an exited container directly, bypassing the agent. */
    default boolean wasInterrupted(Attempt attempt) {
        return false;
    }

    /** Sends SIGKILL to all of a container's processes, and waits until they are gone. */
    void kill(Attempt attempt) throws IOException, InterruptedException;

    /**
     * Waits for a container to exit.
     *
     * @return false on timeout
     */
    boolean awaitExit(Attempt attempt, Duration timeout) throws IOException, InterruptedException;

    /** Terminates a container, and kills it after the grace period. Returns once all its processes are gone. */
    default void stop(Attempt attempt, Duration grace) throws IOException, InterruptedException {
        terminate(attempt, grace);
        if (!awaitExit(attempt, grace)) {
            kill(attempt);
        }
    }

    /**
     * Runs a command inside a running container.
     *
     * @param terminal whether the command gets a terminal
     * @throws StartRefused when the container does not run, or there are no terminals here
     */
    Execution exec(Attempt attempt, List<String> command, boolean terminal) throws StartRefused, IOException;

    /** Runs a command inside a running container, without a terminal. */
    default Execution exec(Attempt attempt, List<String> command) throws StartRefused, IOException {
        return exec(attempt, command, false);
    }

    /** The same for an exec probe. A host program's gate kills what that leaves behind. */
    default Execution probe(Attempt attempt, List<String> command) throws StartRefused, IOException {
        return exec(attempt, command);
    }

    /**
     * Attaches to a running container's main process.
     *
     * @param console the container's settings, without input if the client does not attach stdin
     * @throws StartRefused if the container is not running
     */
    Execution attach(Attempt attempt, Console console) throws StartRefused, IOException;

    /**
     * Connects to a port within a pod's network, as its containers reach it over loopback.
     *
     * @throws IOException when nothing listens there
     */
    default Socket connect(PodUid pod, int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    /**
     * Opens an attempt's log.
     *
     * @param options the log options; the caller handles {@code previous} by choosing the attempt
     * @return the log, which any thread may close; empty if the attempt is no longer kept
     */
    Optional<InputStream> log(Attempt attempt, LogOptions options) throws IOException;

    /** Returns a container's resource usage; empty if it is not running. */
    Optional<Stats> stats(Attempt attempt) throws IOException;

    /** Kills a pod's remaining containers and deletes its state and files. Idempotent. */
    void remove(PodUid pod) throws IOException, InterruptedException;

    /** Registers a listener for pod changes. Notifications may be duplicated and, rarely, lost. */
    void onChange(Consumer<PodUid> listener);

    /** Closes the runtime. Containers keep running if it supports that. */
    @Override
    void close();
}
