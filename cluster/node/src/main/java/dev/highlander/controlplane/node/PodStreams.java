package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.PodLogs.Unavailable;
import dev.highlander.controlplane.node.runtime.Execution;
import java.io.IOException;
import java.net.Socket;
import java.util.List;

/** Serves the {@code exec}, {@code attach} and {@code portforward} subresources of a node's pods. */
public interface PodStreams {
    /**
     * Runs a command in a container. The caller closes the result.
     *
     * @param command the program and its arguments
     * @param terminal whether to allocate a TTY
     * @throws Unavailable if the container is not running
     */
    Execution exec(String namespace, String pod, String container, List<String> command, boolean terminal)
            throws Unavailable, IOException;

    /**
     * Attaches to a container's main process. The caller closes the result.
     *
     * @param input whether to attach stdin
     * @throws Unavailable if the container is not running
     */
    Execution attach(String namespace, String pod, String container, boolean input) throws Unavailable, IOException;

    /**
     * Sends a signal, such as {@code HUP}, to the command of a host program, and returns its PID.
     *
     * @throws Unavailable if no signal was sent
     */
    default long signal(String namespace, String pod, String container, String signal) throws Unavailable, IOException {
        throw new IOException("this node cannot send signals");
    }

    /**
     * Connects to a port in a pod's network. The caller closes the socket.
     *
     * @throws Unavailable if the pod is not running
     * @throws IOException if nothing listens on the port
     */
    Socket connect(String namespace, String pod, int port) throws Unavailable, IOException;
}
