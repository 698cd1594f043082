package dev.highlander.controlplane.apiserver.streams;

import dev.highlander.controlplane.apiserver.http.Duplex;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a node can stream of its pods; the way to a node on another machine implements this as well as a node in the same JVM. */
public interface NodeStreams {
    /**
     * Opens a container's log.
     *
     * @param node the node's name
     * @return the log; reading blocks while it is followed and nothing is written, closing ends that from any thread
     * @throws NoSuchLogException if the node does not have the log, with what to tell the user
     * @throws IOException if the node cannot be reached
     */
    InputStream log(String node, LogRequest request) throws IOException;

    /**
     * Runs a command in a container that runs.
     *
     * @param node the node's name
     * @param command the program and its arguments, at least one
     * @throws NotRunningException if there is nothing to run it in, with what to tell the user
     * @throws IOException if the node cannot be reached
     */
    default Session exec(String node, Target target, List<String> command, Wanted wanted) throws IOException {
        throw new IOException("the way to node " + node + " is for logs only");
    }

    /**
     * Joins the streams of a container's main process.
     *
     * @param node the node's name
     * @throws NotRunningException if it does not run, with what to tell the user
     * @throws IOException if the node cannot be reached
     */
    default Session attach(String node, Target target, Wanted wanted) throws IOException {
        throw new IOException("the way to node " + node + " is for logs only");
    }

    /**
     * Connects to a port within a pod's network, as a process of the pod would over loopback.
     *
     * @param node the node's name
     * @param port 1 to 65535
     * @throws NotRunningException if the pod does not run or nothing listens there, with what to tell the user
     * @throws IOException if the node cannot be reached
     */
    default Duplex connect(String node, String namespace, String pod, int port) throws IOException {
        throw new IOException("the way to node " + node + " is for logs only");
    }

    /**
     * What a node and its running containers use.
     *
     * @param node the node's name
     * @return the containers, and the node as a whole under empty names
     * @throws IOException if the node cannot be reached
     */
    default List<Usage> usage(String node) throws IOException {
        throw new IOException("the way to node " + node + " is for logs only");
    }

    /** Whether {@link #usage} can be asked. */
    default boolean tellsUsage() {
        return false;
    }

    /**
     * What something uses.
     *
     * @param container what; the node itself if its names are empty
     * @param at when this was read
     * @param cpuNanos processor time since it began, in nanoseconds
     * @param memoryBytes memory that it cannot do without, in bytes
     */
    record Usage(Target container, Instant at, long cpuNanos, long memoryBytes) {}

    /**
     * Which log, and which part of it.
     *
     * @param namespace the pod's namespace
     * @param pod the pod's name
     * @param container the container's name
     * @param follow whether to go on as more is written
     * @param previous whether the container's run before the present one is meant
     * @param timestamps whether each line begins with its time
     * @param sinceTime only lines from then on, or null
     * @param since only lines as young as that, or null
     * @param tailLines only so many last lines, or -1 for all
     * @param limitBytes only so many bytes, or -1 for all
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
     * Which streams somebody wants.
     *
     * @param input whether they will send something
     * @param output whether they want to see the standard output
     * @param error whether they want to see the standard error; never with a terminal, which has one output
     * @param terminal whether the command gets a terminal
     */
    record Wanted(boolean input, boolean output, boolean error, boolean terminal) {}

    /**
     * A process whose streams are at hand. These may be pipes: reading and writing then holds up a whole thread of the machine, so only
     * platform threads should do it.
     */
    interface Session extends AutoCloseable {
        /** What the process reads; closing it says that there is no more. Goes nowhere if nobody wanted to send anything. */
        OutputStream input();

        /** What the process writes; empty if nobody wanted it. */
        InputStream output();

        /** What the process writes to its standard error; empty if nobody wanted it. */
        InputStream error();

        /** Tells the terminal its size, in characters; does nothing without one. */
        void resize(int columns, int rows) throws IOException;

        /**
         * Waits for the end.
         *
         * @param timeout how long at most
         * @return the exit code (128 + n after signal n; always 0 for somebody who had only joined); empty while it goes on
         * @throws IOException if the node was lost on the way
         */
        Optional<Integer> await(Duration timeout) throws IOException, InterruptedException;

        /** Lets go: a command ends, a container's main process goes on. Idempotent, from any thread. */
        @Override
        void close();
    }

    /** The node has no such log. */
    final class NoSuchLogException extends IOException {
        private static final long serialVersionUID = 1;

        /** With what to tell the user. */
        public NoSuchLogException(String message) {
            super(message);
        }
    }

    /** What somebody wants to speak to does not run. */
    final class NotRunningException extends IOException {
        private static final long serialVersionUID = 1;

        /** With what to tell the user. */
        public NotRunningException(String message) {
            super(message);
        }
    }
}
