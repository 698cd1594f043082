package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.PodLogs.Unavailable;
import dev.highlander.controlplane.node.runtime.Execution;
import java.io.IOException;
import java.net.Socket;
import java.util.List;

/** The way into the running containers of a node: the subresources {@code exec}, {@code attach} and {@code portforward} of its pods. */
public interface PodStreams {
    /**
     * Runs a command in a container; the caller closes it.
     *
     * @param command  the program and its arguments
     * @param terminal whether it gets a terminal
     * @throws Unavailable when the container does not run, with what a client should see
     */
    Execution exec(String namespace, String pod, String container, List<String> command, boolean terminal)
            throws Unavailable, IOException;

    /**
     * Joins the streams of a container's main process; the caller closes it.
     *
     * @param input whether the caller has something to say
     * @throws Unavailable when the container does not run, with what a client should see
     */
    Execution attach(String namespace, String pod, String container, boolean input) throws Unavailable, IOException;

    /**
     * Connects to a port within a pod's network; the caller closes it.
     *
     * @throws Unavailable when the pod does not run, with what a client should see
     * @throws IOException when nothing listens there
     */
    Socket connect(String namespace, String pod, int port) throws Unavailable, IOException;
}
