package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Duplex;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Access to logs, exec, attach, port forwarding and resource usage on nodes. There are implementations for in-process
 * and remote nodes.
 */
public interface NodeStreams {
    /**
     * Opens a container's log.
     *
     * @param node the node's name
     * @return the log; when following, reads block until there is output or any thread closes the stream
     * @throws NoSuchLogException with a message for the user if the node does not have the log
     * @throws IOException if the node cannot be reached
     */
    InputStream log(String node, LogRequest request) throws IOException;

    /** Lists or reads the archived logs of the host program {@code KIND:NAME}; empty on a node without an archive. Only the node interprets the query. */
    default InputStream logArchive(String node, String namespace, String workload, Map<String, String> query)
            throws IOException {
        return InputStream.nullInputStream();
    }

    /**
     * Runs a command in a running container.
     *
     * @param node the node's name
     * @param command the program and its arguments; not empty
     * @throws NotRunningException with a message for the user if the container is not running
     * @throws IOException if the node cannot be reached
     */
    default Session exec(String node, Target target, List<String> command, Wanted wanted) throws IOException {
        throw new IOException("the connection to node " + node + " supports only logs");
    }

    /**
     * Attaches to a container's main process.
     *
     * @param node the node's name
     * @throws NotRunningException with a message for the user if the container is not running
     * @throws IOException if the node cannot be reached
     */
    default Session attach(String node, Target target, Wanted wanted) throws IOException {
        throw new IOException("the connection to node " + node + " supports only logs");
    }

    /**
     * Sends a signal, such as {@code HUP}, to the command of a host program, and returns its PID.
     *
     * @throws NotRunningException with a message for the user if no signal was sent
     * @throws IOException if the node cannot be reached; the signal may have been sent
     */
    default long signal(String node, Target target, String signal) throws IOException {
        throw new NotRunningException("node " + node + " runs no host programs");
    }

    /**
     * Connects to a port on a pod's loopback interface.
     *
     * @param node the node's name
     * @param port 1 to 65535
     * @throws NotRunningException with a message for the user if the pod is not running or nothing listens on the port
     * @throws IOException if the node cannot be reached
     */
    default Duplex connect(String node, String namespace, String pod, int port) throws IOException {
        throw new IOException("the connection to node " + node + " supports only logs");
    }

    /**
     * Returns the resource usage of a node and its running containers.
     *
     * @param node the node's name
     * @return one entry per container, and one with empty names for the node
     * @throws IOException if the node cannot be reached
     */
    default List<Usage> usage(String node) throws IOException {
        throw new IOException("the connection to node " + node + " supports only logs");
    }

    /** Whether {@link #usage} is supported. */
    default boolean tellsUsage() {
        return false;
    }

    /**
     * A sample of resource usage.
     *
     * @param container the container, or empty names for the node
     * @param at the time of the sample
     * @param cpuNanos the cumulative CPU time in nanoseconds
     * @param memoryBytes the working set in bytes
     */
    record Usage(Target container, Instant at, long cpuNanos, long memoryBytes) {}

    /**
     * The options of a log request.
     *
     * @param namespace the pod's namespace
     * @param pod the pod's name
     * @param container the container's name
     * @param follow whether to keep streaming new output
     * @param previous whether to read the log of the previous container instance
     * @param timestamps whether to prefix each line with its timestamp
     * @param sinceTime the time of the oldest line to return, or null
     * @param since the maximum age of a line, or null
     * @param tailLines the number of lines from the end, or -1 for all
     * @param limitBytes the maximum number of bytes, or -1 for all
     */
    record LogRequest(String namespace, String pod, String container, boolean follow, boolean previous,
            boolean timestamps,
            @Nullable Instant sinceTime, @Nullable Duration since, long tailLines, long limitBytes) {}

    /**
     * A container of a pod.
     *
     * @param namespace the pod's namespace
     * @param pod the pod's name
     * @param container the container's name
     */
    record Target(String namespace, String pod, String container) {}

    /**
     * The stream options of an exec or attach request.
     *
     * @param input whether to connect stdin
     * @param output whether to connect stdout
     * @param error whether to connect stderr; false with a TTY, which has a single output
     * @param terminal whether to allocate a TTY
     */
    record Wanted(boolean input, boolean output, boolean error, boolean terminal) {}

    /**
     * An exec or attach session. Its streams may be OS pipes, which pin a virtual thread's carrier, so use them only
     * from platform threads.
     */
    interface Session extends AutoCloseable {
        /** The process's stdin. Closing it signals end of input. Discards data if stdin was not requested. */
        OutputStream input();

        /** The process's stdout. Empty if it was not requested. */
        InputStream output();

        /** The process's stderr. Empty if it was not requested. */
        InputStream error();

        /** Resizes the TTY, if there is one. */
        void resize(int columns, int rows) throws IOException;

        /**
         * Waits for the process to exit.
         *
         * @param timeout the maximum wait
         * @return the exit code (128 + n after signal n, always 0 for attach), or empty on timeout
         * @throws IOException if the connection to the node was lost
         */
        Optional<Integer> await(Duration timeout) throws IOException, InterruptedException;

        /**
         * Ends the session. An exec command is terminated, while an attached process keeps running. Idempotent and
         * thread-safe.
         */
        @Override
        void close();
    }

    /** The node has no such log. */
    final class NoSuchLogException extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates the exception with a message for the user. */
        public NoSuchLogException(String message) {
            super(message);
        }
    }

    /** The target pod or container is not running. */
    final class NotRunningException extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates the exception with a message for the user. */
        public NotRunningException(String message) {
            super(message);
        }
    }
}
