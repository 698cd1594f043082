package dev.highlander.controlplane.node.runtime;

import dev.highlander.controlplane.node.logs.LogOptions;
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
 * Something that runs containers, and knows by itself what it runs.
 *
 * <p>An {@link Attempt} is started at most once, whatever dies in between: a second {@link #start} of the same attempt is refused,
 * and what {@link #list} says after a restart of the agent is the truth. Methods may block and may be called from many
 * threads, but those that change one container from one thread at a time. I/O errors come as {@link IOException}: try again.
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

    /** An address of this machine that pods reach and that exists without them; empty if there is none but loopback. */
    default Optional<String> gateway() {
        return Optional.empty();
    }

    /** What this machine lacks; empty when all that the runtime knows is there. */
    Set<Lack> lacks();

    /**
     * Remembers a pod before anything of it is started. Keeps the first record when there is one.
     *
     * @return the record that is kept
     */
    PodRecord open(PodRecord pod) throws IOException;

    /** A pod that was opened and not removed. */
    Optional<ObservedPod> observe(PodUid pod) throws IOException;

    /** All pods that were opened and not removed. */
    Collection<ObservedPod> list() throws IOException;

    /** The directory for a pod's volumes; removed with the pod. */
    Path volumes(PodUid pod);

    /** The directory with what a container has written outside of volumes, logs included; empty where nobody can tell. */
    default Optional<Path> files(PodUid pod, String container) {
        return Optional.empty();
    }

    /**
     * Makes the network of a pod that was opened, unless it is there.
     *
     * @throws IOException when that is not possible now
     */
    default void openNetwork(PodUid pod, PodNetwork network) throws IOException, InterruptedException {}

    /** The address at which a pod is reached; empty when that is its node's. */
    default Optional<String> address(PodUid pod) {
        return Optional.empty();
    }

    /**
     * Sees to it that a container's image is there, without waiting for it. To be asked again until it is ready; whoever asks hears of
     * the end by {@link #onChange}, too.
     *
     * @param attempt for which run; a policy may want the image fetched for each
     */
    default ImageState image(Attempt attempt, Image image) throws IOException {
        return new ImageState.Ready("");
    }

    /**
     * Starts a container in a pod that was opened. The previous attempt must have ended. When this returns the container runs,
     * or has run, or will never run (then it is {@link ContainerState.Exited} with reason {@code StartError}).
     *
     * @throws StartRefused when nothing was started
     */
    void start(Launch launch) throws StartRefused, IOException, InterruptedException;

    /** Changes what a running container may use; does nothing when it does not run, or where there are no limits. */
    default void limit(Attempt attempt, Limits limits) throws IOException {}

    /** Asks a container's main process to end (SIGTERM); does not wait. Nothing happens when it does not run. */
    void terminate(Attempt attempt) throws IOException;

    /** Whether a shutdown of the machine or the service signalled an exited container directly, bypassing the agent. */
    default boolean wasInterrupted(Attempt attempt) {
        return false;
    }

    /** Ends every process of a container (SIGKILL) and waits until none is left. */
    void kill(Attempt attempt) throws IOException, InterruptedException;

    /**
     * Waits for a container's end.
     *
     * @return whether it has ended
     */
    boolean awaitExit(Attempt attempt, Duration timeout) throws IOException, InterruptedException;

    /** Asks, waits for the grace, then ends by force; when it returns nothing of the container is left. */
    default void stop(Attempt attempt, Duration grace) throws IOException, InterruptedException {
        terminate(attempt);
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

    /**
     * Joins the streams of a running container's main process, from now on.
     *
     * @param console as it was launched, but without input for a visitor who only looks
     * @throws StartRefused when the container does not run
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
     * What an attempt has written.
     *
     * @param options which part; that it may be of an earlier run has been heeded by whoever chose the attempt
     * @return the log, which any thread may close; empty when nothing is kept of the attempt
     */
    Optional<InputStream> log(Attempt attempt, LogOptions options) throws IOException;

    /** What a running container uses; empty when it does not run. */
    Optional<Stats> stats(Attempt attempt) throws IOException;

    /** Ends what still runs of a pod by force and forgets it with all it wrote. Idempotent. */
    void remove(PodUid pod) throws IOException, InterruptedException;

    /** Names whom to tell when something of a pod may have changed; calls may be doubled and, rarely, missing. */
    void onChange(Consumer<PodUid> listener);

    /** Lets go of the containers; they run on where the runtime can do that. */
    @Override
    void close();
}
